import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { addressOf, client } from '../api/client.js'
import { useCan } from '../api/session.js'
import { useFilters } from '../parts/filters.js'
import { Form, type Read } from '../parts/form.js'
import { Loaded, Section } from '../parts/page.js'
import { IdField, MomentField } from '../parts/pickers.js'
import { RoomLink } from '../parts/small.js'
import { momentIn } from '../preferences/moment.js'
import { usePreferences, useTexts, useZoneName } from '../preferences/preferences.js'
import { Owners } from '../room/owner-trail.js'

interface Question {
  readonly roomId: string
  /** RFC 3339. */
  readonly at: string
}

/** The question that auditors come with: whose room was it then? It stands in the address, so that it can be shared. */
export const WhoOwned = () => {
  const { audit: texts, rooms } = useTexts()
  const { zone } = usePreferences()
  const zoneName = useZoneName()
  const [{ room: roomId = '', at: atText = '', ...others }, ask] = useFilters()
  const at = momentIn(atText, zone)
  const question = `${roomId} ${at}`
  /** The question whose answer is gone, since another one is being asked. */
  const [left, leave] = useState<string>()
  const find = (read: Read) => {
    const next = { room: read('roomId'), at: momentIn(read('at'), zone) }
    ask({ ...others, ...next })
    leave(`${next.room} ${next.at}` === question ? undefined : question)
  }
  return (
    <Section title={texts.whoOwned}>
      <Form className="fields" onSend={find} onInput={() => leave(question)}>
        <IdField of="rooms" label={rooms.room} name="roomId" value={roomId} required />
        <MomentField label={texts.dateAndTime} name="at" value={at} required />
        <button type="submit">{texts.find}</button>
        <span className="quiet">{texts.inZone(zoneName)}</span>
      </Form>
      {left !== question && roomId && at && <Answer roomId={roomId} at={at} />}
    </Section>
  )
}

const read = async ({ roomId, at }: Question, zone: string, language: string, mayReadRooms: boolean) => {
  const params = { query: { roomId, at, zone }, header: { 'Accept-Language': language } }
  const { data, error } = await client.GET('/v1/audit/owner', { params })
  if (!data) {
    throw error
  }
  // Of a room that is not known there is nothing to read.
  if (!mayReadRooms || data.evidence.length === 0) {
    return { ...data, owners: [], roomName: undefined }
  }
  const [trail, found] = await Promise.all([
    client.GET('/v1/rooms/{roomId}/owners', { params: { path: { roomId }, query: { limit: 500 } } }),
    client.GET('/v1/search', { params: { query: { q: roomId } } }),
  ])
  return {
    ...data,
    owners: trail.data?.items.filter(({ eventId }) => data.evidence.includes(eventId)) ?? [],
    roomName: found.data?.rooms.find((room) => room.roomId === roomId)?.roomName,
  }
}

/** As a sentence; what it rests on; and what the ledger would have answered at that very moment, which may be something else. */
const Answer = ({ roomId, at }: Question) => {
  const texts = useTexts().audit
  const { language } = usePreferences()
  const zone = useZoneName()
  const mayReadRooms = useCan()('rooms:read')
  const answer = useQuery({
    queryKey: ['owned', roomId, at, zone, language],
    queryFn: () => read({ roomId, at }, zone, language, mayReadRooms),
  })
  const report = new URLSearchParams({ roomId, at, zone })
  return (
    <Loaded query={answer}>
      {({ sentence, knownThen, owners, roomName }) => (
        <>
          {roomName && (
            <h3>
              <RoomLink roomId={roomId}>{roomName}</RoomLink> <span className="quiet">{roomId}</span>
            </h3>
          )}
          <p className="answer" role="status">
            {sentence}
          </p>
          <p>{knownThen.sentence}</p>
          {owners.length > 0 && <Owners owners={owners} />}
          <p className="row">
            {mayReadRooms && <RoomLink roomId={roomId}>{texts.wholeRoom}</RoomLink>}
            <a href={addressOf(`/v1/audit/report?${report}`)} target="_blank" rel="noreferrer">
              {texts.print}
            </a>
            <a href={addressOf(`/v1/audit/export?${new URLSearchParams({ roomId })}`)} download={`${roomId}.ndjson`}>
              {texts.proof}
            </a>
          </p>
        </>
      )}
    </Loaded>
  )
}
