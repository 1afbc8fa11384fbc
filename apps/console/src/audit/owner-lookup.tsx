import { useQuery, useQueryClient } from '@tanstack/react-query'
import { Link } from '@tanstack/react-router'
import { DoorOpen, Printer } from 'lucide-react'
import { useState } from 'react'
import { withBasePath, apiClient } from '../api/client.js'
import { useHasScope } from '../api/session.js'
import { useFilters } from '../components/filters.js'
import { Form, type FieldReader } from '../components/form.js'
import { Button, CopyButton, Notice, QueryResult, Section } from '../components/page.js'
import { IdField, TimeField } from '../components/pickers.js'
import { Avatar, EventLink } from '../components/inline.js'
import { markName, Sentence } from '../components/sentence.js'
import { CoverageLines } from '../coverage/coverage-lines.js'
import { parseTime } from '../preferences/time-input.js'
import { parseTypedTime } from '../preferences/typed-time.js'
import { usePageStrings, usePreferences, useTimeFormat, useTimeZoneName, useUiStrings } from '../preferences/preferences.js'
import { auditPageTexts } from '../texts/audit-pages.js'
import { OwnersTable } from '../room/owner-trail.js'
import { EvidencePageLink } from '../components/evidence-link.js'
import { OwnerStatement } from './owner-statement.js'

interface OwnerQuery {
  readonly roomId: string
  /** An RFC 3339 timestamp. */
  readonly at: string
}

/** Looks up who owned a room at a given time. The inputs are stored in the URL so that the lookup can be shared. */
export const OwnerLookup = () => {
  const texts = usePageStrings(auditPageTexts).audit
  const { rooms } = useUiStrings()
  const { zone } = usePreferences()
  const [{ room: roomId = '', at: atText = '', ...otherFilters }, setFilters] = useFilters()
  const at = parseTime(atText, zone)
  const queryId = `${roomId} ${at}`
  /** The ID of the previous lookup. Its result is hidden once the user starts entering a new one. */
  const [hiddenQueryId, setHiddenQueryId] = useState<string>()
  if (hiddenQueryId !== undefined && hiddenQueryId !== queryId) {
    setHiddenQueryId(undefined)
  }
  const queryClient = useQueryClient()
  const find = (read: FieldReader) => {
    const next = { room: read('roomId'), at: parseTypedTime(read('at'), zone) }
    setFilters({ ...otherFilters, ...next })
    const isRepeated = `${next.room} ${next.at}` === queryId
    setHiddenQueryId(isRepeated ? undefined : queryId)
    if (isRepeated) {
      // A late callback may have changed the result.
      void queryClient.invalidateQueries({ queryKey: ['owned', roomId, at] })
    }
  }
  return (
    <Section title={texts.ownerLookup} isCard>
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
  return data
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
          <ChangeWithinSecond lookup={lookup} />
          {lookup.owners.length > 0 && <OwnersTable owners={lookup.owners} />}
          <CoverageLines data={lookup} mentionsResolved />
          <EarlierKnowledge lookup={lookup} />
        </>
      )}
    </QueryResult>
  )
}

interface LookupProps {
  readonly lookup: Lookup
}

/** Shows the statement that the API and the printable report also use. */
const Result = ({ lookup }: LookupProps) => {
  const texts = usePageStrings(auditPageTexts).audit
  const { owner, candidates = [], roomId, roomName, sentence, evidence, owners, imported } = lookup
  const names = [roomId, ...(owner === null ? candidates : [owner])]
  return (
    <div className="stack divided">
      <div role="status" className="lead">
        {owner !== null && <Avatar account={owner} />}
        <div>
          <OwnerStatement sentence={sentence} owner={owner} names={names} />
          {roomName && <p className="quiet small">{texts.roomNameThen(roomName)}</p>}
          {evidence.length === 0 && <p className="quiet small">{texts.checkRoomId}</p>}
          {imported && <p className="unsure small">{texts.importedEvidence}</p>}
          {owners.length === 0 && evidence[0] && <EventLink eventId={evidence[0]}>{texts.viewEvent}</EventLink>}
        </div>
      </div>
      {evidence.length > 0 && <ResultActions lookup={lookup} />}
    </div>
  )
}

const ResultActions = ({ lookup: { roomId, at, sentence } }: LookupProps) => {
  const texts = usePageStrings(auditPageTexts).audit
  const { auditLinks } = useUiStrings()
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
        {auditLinks.printableReport}
      </a>
      <EvidencePageLink selection={{ roomId }} />
      <CopyButton text={sentence} label={texts.copyStatement} />
      {canReadRooms && (
        <Link className="button plain" to="/rooms/$roomId" params={{ roomId }} search={{ occurredAt: at }}>
          <DoorOpen />
          {texts.viewRoom}
        </Link>
      )}
    </p>
  )
}

/** Tables print whole seconds, so the time that a row gives for a change lies just before that change. */
const ChangeWithinSecond = ({ lookup: { at, owners } }: LookupProps) => {
  const texts = usePageStrings(auditPageTexts).audit
  const formatTime = useTimeFormat({ precise: true })
  const [filters, setFilters] = useFilters()
  const toSecond = (time: string): number => Math.floor(Date.parse(time) / 1000)
  const end = owners.find(({ until }) => until && Date.parse(until) > Date.parse(at) && toSecond(until) === toSecond(at))?.until
  return (
    end && (
      <Notice tone="warn" title={texts.endsWithinSecond(formatTime(end))}>
        <Button label={texts.lookUpMoment} onClick={() => setFilters({ ...filters, at: end })} />
      </Notice>
    )
  )
}

/** Explains what the ledger knew at the selected time, if events that were recorded later have changed the result. */
const EarlierKnowledge = ({ lookup: { owner, knownThen } }: LookupProps) => {
  const texts = usePageStrings(auditPageTexts).audit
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
