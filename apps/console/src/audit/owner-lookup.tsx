import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { withBasePath, apiClient } from '../api/client.js'
import { useHasScope } from '../api/session.js'
import { useFilters } from '../components/filters.js'
import { Form, type FieldReader } from '../components/form.js'
import { QueryResult, Section } from '../components/page.js'
import { IdField, TimeField } from '../components/pickers.js'
import { RoomLink } from '../components/inline.js'
import { parseTime } from '../preferences/time-input.js'
import { usePreferences, useUiStrings, useTimeZoneName } from '../preferences/preferences.js'
import { OwnersTable } from '../room/owner-trail.js'

interface OwnerQuery {
  readonly roomId: string
  /** An RFC 3339 timestamp. */
  readonly at: string
}

/** Looks up who owned a room at a given time. The inputs are stored in the URL so that the lookup can be shared. */
export const OwnerLookup = () => {
  const { audit: texts, rooms } = useUiStrings()
  const { zone } = usePreferences()
  const zoneName = useTimeZoneName()
  const [{ room: roomId = '', at: atText = '', ...otherFilters }, setFilters] = useFilters()
  const at = parseTime(atText, zone)
  const queryId = `${roomId} ${at}`
  /** The ID of the lookup whose result is hidden because the user has started entering a new lookup. */
  const [hiddenQueryId, setHiddenQueryId] = useState<string>()
  const find = (read: FieldReader) => {
    const next = { room: read('roomId'), at: parseTime(read('at'), zone) }
    setFilters({ ...otherFilters, ...next })
    setHiddenQueryId(`${next.room} ${next.at}` === queryId ? undefined : queryId)
  }
  return (
    <Section title={texts.ownerLookup}>
      <Form className="fields" onSubmit={find} onInput={() => setHiddenQueryId(queryId)}>
        <IdField suggest="rooms" label={rooms.room} name="roomId" value={roomId} required />
        <TimeField label={texts.dateAndTime} name="at" value={at} required />
        <button type="submit">{texts.find}</button>
        <span className="quiet">{texts.timeZoneHint(zoneName)}</span>
      </Form>
      {hiddenQueryId !== queryId && roomId && at && <LookupResult roomId={roomId} at={at} />}
    </Section>
  )
}

const fetchOwner = async ({ roomId, at }: OwnerQuery, zone: string, language: string, canReadRooms: boolean) => {
  const params = { query: { roomId, at, zone }, header: { 'Accept-Language': language } }
  const { data, error } = await apiClient.GET('/v1/audit/owner', { params })
  if (!data) {
    throw error
  }
  // If the ledger does not know the room, there is no owner trail to fetch.
  if (!canReadRooms || data.evidence.length === 0) {
    return { ...data, owners: [], roomName: undefined }
  }
  const [trail, searchResults] = await Promise.all([
    apiClient.GET('/v1/rooms/{roomId}/owners', { params: { path: { roomId }, query: { limit: 500 } } }),
    apiClient.GET('/v1/search', { params: { query: { q: roomId } } }),
  ])
  return {
    ...data,
    owners: trail.data?.items.filter(({ eventId }) => data.evidence.includes(eventId)) ?? [],
    roomName: searchResults.data?.rooms.find((room) => room.roomId === roomId)?.roomName,
  }
}

/**
 * Shows who owned the room at the given time, with the supporting events. Also shows the owner according to the events that had been
 * received by then, which can differ if a callback arrived late.
 */
const LookupResult = ({ roomId, at }: OwnerQuery) => {
  const texts = useUiStrings().audit
  const { language } = usePreferences()
  const zone = useTimeZoneName()
  const canReadRooms = useHasScope()('rooms:read')
  const lookup = useQuery({
    queryKey: ['owned', roomId, at, zone, language],
    queryFn: () => fetchOwner({ roomId, at }, zone, language, canReadRooms),
  })
  const report = new URLSearchParams({ roomId, at, zone })
  return (
    <QueryResult query={lookup}>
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
          {owners.length > 0 && <OwnersTable owners={owners} />}
          <p className="row">
            {canReadRooms && <RoomLink roomId={roomId}>{texts.viewRoom}</RoomLink>}
            <a href={withBasePath(`/v1/audit/report?${report}`)} target="_blank" rel="noreferrer">
              {texts.printableReport}
            </a>
            <a href={withBasePath(`/v1/audit/export?${new URLSearchParams({ roomId })}`)} download={`${roomId}.ndjson`}>
              {texts.exportWithProof}
            </a>
          </p>
        </>
      )}
    </QueryResult>
  )
}
