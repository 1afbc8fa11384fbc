import { useQuery } from '@tanstack/react-query'
import { Link } from '@tanstack/react-router'
import { DoorOpen, Printer } from 'lucide-react'
import { useState } from 'react'
import { withBasePath, apiClient } from '../api/client.js'
import { useHasScope } from '../api/session.js'
import { useFilters } from '../components/filters.js'
import { Form, type FieldReader } from '../components/form.js'
import { CopyButton, Notice, QueryResult, Section } from '../components/page.js'
import { IdField, TimeField } from '../components/pickers.js'
import { Avatar, DescriptionItem } from '../components/inline.js'
import { markName, Sentence } from '../components/sentence.js'
import { CoverageLines } from '../coverage/coverage-lines.js'
import { parseTime } from '../preferences/time-input.js'
import { parseTypedTime } from '../preferences/typed-time.js'
import { usePreferences, useTimeFormat, useUiStrings, useTimeZoneName } from '../preferences/preferences.js'
import { OwnersTable } from '../room/owner-trail.js'
import { TimeOrRange } from '../room/shared.js'
import { EvidencePageLink } from './evidence-link.js'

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
      ? await apiClient.GET('/v1/rooms/{roomId}/owners', { params: { path: { roomId } } })
      : undefined
  return {
    ...data,
    owners: trail?.data?.items.filter(({ eventId }) => data.evidence.includes(eventId)) ?? [],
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
          <Result lookup={lookup} />
          {lookup.owners.length > 0 ? <OwnersTable owners={lookup.owners} /> : <OwnershipPeriod lookup={lookup} />}
          <CoverageLines data={lookup} />
          <EarlierKnowledge lookup={lookup} />
        </>
      )}
    </QueryResult>
  )
}

interface LookupProps {
  readonly lookup: Lookup
}

/** Names the owner, followed by the statement that the API and the printable report also use. */
const Result = ({ lookup }: LookupProps) => {
  const texts = useUiStrings().audit
  const formatTime = useTimeFormat()
  const { owner, candidates, roomId, roomName, at, sentence, evidence, imported } = lookup
  const [room, time] = [markName(roomName || roomId), formatTime(at)]
  const withoutOwner = candidates ? texts.ownerUnknown(room, time) : texts.noOwner(room, time)
  return (
    <div className="stack divided">
      <div role="status" className="lead">
        {owner !== null && <Avatar account={owner} />}
        <div>
          <h3 className="result">
            <Sentence text={owner === null ? withoutOwner : texts.ownedRoom(markName(owner), room, time)} />
          </h3>
          <p className="quiet small">{sentence}</p>
          {imported && <p className="unsure small">{texts.importedEvidence}</p>}
        </div>
      </div>
      {evidence.length > 0 && <ResultActions lookup={lookup} />}
    </div>
  )
}

const ResultActions = ({ lookup: { roomId, at, sentence } }: LookupProps) => {
  const texts = useUiStrings().audit
  const zone = useTimeZoneName()
  const canReadRooms = useHasScope()('rooms:read')
  return (
    <p className="row">
      <a
        className="button"
        href={withBasePath(`/v1/audit/report?${new URLSearchParams({ roomId, at, zone })}`)}
        target="_blank"
        rel="noreferrer"
      >
        <Printer />
        {texts.printableReport}
      </a>
      <EvidencePageLink search={{ roomId }} />
      <CopyButton text={sentence} label={texts.copyStatement} />
      {canReadRooms && (
        <Link className="button plain" to="/rooms/$roomId" params={{ roomId }}>
          <DoorOpen />
          {texts.viewRoom}
        </Link>
      )}
    </p>
  )
}

/** Shows the period of ownership if the owner trail is not available, as for a user without the `rooms:read` scope. */
const OwnershipPeriod = ({ lookup: { owner, since, sinceWithin, until, untilWithin } }: LookupProps) => {
  const texts = useUiStrings().trail
  if (owner === null) {
    return null
  }
  return (
    <dl className="pairs">
      <DescriptionItem name={texts.start} value={<TimeOrRange at={since} within={sinceWithin} />} />
      <DescriptionItem name={texts.end} value={<TimeOrRange at={until} within={untilWithin} openLabel={texts.ongoing} />} />
    </dl>
  )
}

/** Explains what the ledger knew at the selected time, if events that were recorded later have changed the result. */
const EarlierKnowledge = ({ lookup: { owner, knownThen } }: LookupProps) => {
  const texts = useUiStrings().audit
  if (knownThen.owner === owner) {
    return null
  }
  if (knownThen.owner === null) {
    return <p className="quiet small">{texts.recordedLater}</p>
  }
  return (
    <Notice tone="warn" title={texts.changedLater}>
      <Sentence text={texts.ownerKnownThen(markName(knownThen.owner))} />
    </Notice>
  )
}
