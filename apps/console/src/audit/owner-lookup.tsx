import { useQuery } from '@tanstack/react-query'
import { Link } from '@tanstack/react-router'
import { Printer } from 'lucide-react'
import { useState } from 'react'
import { withBasePath, apiClient } from '../api/client.js'
import { useHasScope } from '../api/session.js'
import { useFilters } from '../components/filters.js'
import { Form, type FieldReader } from '../components/form.js'
import { DownloadLink, Notice, QueryResult, Section } from '../components/page.js'
import { IdField, TimeField } from '../components/pickers.js'
import { Avatar, DescriptionItem, RoomLink } from '../components/inline.js'
import { parseTime } from '../preferences/time-input.js'
import { parseTypedTime } from '../preferences/typed-time.js'
import { usePreferences, useTimeFormat, useUiStrings, useTimeZoneName } from '../preferences/preferences.js'
import { OwnersTable } from '../room/owner-trail.js'
import { TimeOrRange } from '../room/shared.js'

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
  /** The ID of the previous lookup. Its result is hidden once the user starts entering a new one. */
  const [hiddenQueryId, setHiddenQueryId] = useState<string>()
  const find = (read: FieldReader) => {
    const next = { room: read('roomId'), at: parseTypedTime(read('at'), zone) }
    setFilters({ ...otherFilters, ...next })
    setHiddenQueryId(`${next.room} ${next.at}` === queryId ? undefined : queryId)
  }
  return (
    <Section title={texts.ownerLookup} description={texts.timeZoneHint(zoneName)} isCard>
      <Form className="fields" onSubmit={find} onInput={() => setHiddenQueryId(queryId)}>
        <IdField suggest="rooms" label={rooms.room} name="roomId" value={roomId} required />
        <TimeField label={texts.dateAndTime} name="at" value={at} required />
        <button type="submit">{texts.find}</button>
      </Form>
      {hiddenQueryId !== queryId && roomId && at && <LookupResult roomId={roomId} at={at} />}
    </Section>
  )
}

/** Finds a room from the user's input, which can be a room ID or a unique room name. */
const findRoom = async (text: string) => {
  const { data } = await apiClient.GET('/v1/search', { params: { query: { q: text } } })
  const rooms = data?.rooms ?? []
  const named = rooms.filter(({ roomName }) => roomName?.toLowerCase() === text.toLowerCase())
  return rooms.find(({ roomId }) => roomId === text) ?? (named.length === 1 ? named[0] : undefined)
}

const fetchOwner = async ({ roomId: roomText, at }: OwnerQuery, zone: string, language: string, canReadRooms: boolean) => {
  const room = canReadRooms ? await findRoom(roomText) : undefined
  const roomId = room?.roomId ?? roomText
  const params = { query: { roomId, at, zone }, header: { 'Accept-Language': language } }
  const { data, error } = await apiClient.GET('/v1/audit/owner', { params })
  if (!data) {
    throw error
  }
  // If the ledger does not know the room, there is no owner trail to fetch.
  const trail =
    canReadRooms && data.evidence.length > 0
      ? await apiClient.GET('/v1/rooms/{roomId}/owners', { params: { path: { roomId }, query: { limit: 500 } } })
      : undefined
  return {
    ...data,
    owners: trail?.data?.items.filter(({ eventId }) => data.evidence.includes(eventId)) ?? [],
    roomName: room?.roomName,
  }
}

type Lookup = Awaited<ReturnType<typeof fetchOwner>>

const LookupResult = ({ roomId, at }: OwnerQuery) => {
  const { language } = usePreferences()
  const zone = useTimeZoneName()
  const canReadRooms = useHasScope()('rooms:read')
  const query = useQuery({
    queryKey: ['owned', roomId, at, zone, language],
    queryFn: () => fetchOwner({ roomId, at }, zone, language, canReadRooms),
  })
  return (
    <QueryResult query={query}>
      {(lookup) => (
        <>
          <Answer lookup={lookup} />
          {lookup.evidence.length > 0 && <Evidence lookup={lookup} />}
        </>
      )}
    </QueryResult>
  )
}

/** Shows the owner and the period of ownership, followed by the summary sentence that the API and the printable report also use. */
const Answer = ({ lookup }: { readonly lookup: Lookup }) => {
  const { audit: texts, trail } = useUiStrings()
  const formatTime = useTimeFormat()
  const { owner, candidates, roomId, roomName, at, since, sinceWithin, until, untilWithin, sentence } = lookup
  return (
    <div role="status" className="stack divided">
      <div className="lead">
        {owner !== null && <Avatar account={owner} />}
        <div>
          <h3 className="answer">{owner ?? (candidates ? texts.ownerUnknown : texts.noOwner)}</h3>
          <p className="quiet">
            {roomName ? <RoomLink roomId={roomId}>{roomName}</RoomLink> : roomId} {texts.ownerOn(formatTime(at))}
          </p>
        </div>
      </div>
      <dl className="pairs">
        {owner !== null && (
          <>
            <DescriptionItem name={texts.ownerFrom} value={<TimeOrRange at={since} within={sinceWithin} />} />
            <DescriptionItem name={texts.ownerUntil} value={<TimeOrRange at={until} within={untilWithin} openLabel={trail.ongoing} />} />
          </>
        )}
        <DescriptionItem name={texts.candidates} value={candidates?.join(', ')} />
      </dl>
      <p className="quiet small">{sentence}</p>
    </div>
  )
}

/** Matches the timestamps in the API's summary sentence. Each timestamp is in UTC or has a UTC offset. */
const sentenceTimePattern = /\d{4}-\d\d-\d\d[T\s][\d:.]+(Z|\s(GMT|[+−-]\d\d?(:\d\d)?))/g

/** Shows the supporting events, and what the ledger knew at the time, which can differ if a callback arrived late. */
const Evidence = ({ lookup: { roomId, at, owner, knownThen, owners } }: { readonly lookup: Lookup }) => {
  const texts = useUiStrings().audit
  const zone = useTimeZoneName()
  const canReadRooms = useHasScope()('rooms:read')
  const formatTime = useTimeFormat()
  const formatSentenceTime = (text: string): string => {
    const instant = parseTypedTime(text, 'utc')
    return instant ? formatTime(instant) : text
  }
  return (
    <>
      {owners.length > 0 && <OwnersTable owners={owners} />}
      <Notice title={texts.knownThen} tone={knownThen.owner && knownThen.owner !== owner ? 'warn' : 'info'}>
        {knownThen.sentence.replace(sentenceTimePattern, formatSentenceTime)} {owner && !knownThen.owner && texts.recordedLater}
      </Notice>
      <p className="row">
        {canReadRooms && (
          <Link className="button" to="/rooms/$roomId" params={{ roomId }}>
            {texts.viewRoom}
          </Link>
        )}
        <a
          className="button"
          href={withBasePath(`/v1/audit/report?${new URLSearchParams({ roomId, at, zone })}`)}
          target="_blank"
          rel="noreferrer"
        >
          <Printer />
          {texts.printableReport}
        </a>
        <DownloadLink
          label={texts.exportWithProof}
          href={withBasePath(`/v1/audit/export?${new URLSearchParams({ roomId })}`)}
          fileName={`${roomId}.ndjson`}
        />
      </p>
    </>
  )
}
