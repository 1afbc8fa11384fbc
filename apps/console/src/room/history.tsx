import { useCallback, useMemo, useState } from 'react'
import { api } from '../api/client.js'
import { getLivePaginationOptions, flattenPages, useIsScrolledDown, useLoadEveryPage, useLoadMore } from '../api/pagination.js'
import { useFilters } from '../components/filters.js'
import { Select } from '../components/form.js'
import { Button, QueryResult, Section } from '../components/page.js'
import { Badge, isEmptyValue, FieldValue } from '../components/inline.js'
import { Table, type TableColumn } from '../components/table.js'
import { toSearchText } from '../components/table-search.js'
import { Time, useUiStrings } from '../preferences/preferences.js'
import { getFieldLabel } from '../texts/format.js'
import { TimeOrRange, wasRecordedLate, ActorLabel, ImportedBadge } from '../components/provenance.js'
import { usePointInTimeParams } from './url-selection.js'
import type { HistoryEntry, RoomSectionProps, ScopedListProps } from './section-types.js'
import { useOwnerTrail } from './owner-trail.js'
import { HistoryEntryDetails } from './evidence.js'
import { isPlainCheck, listShownChanges, type LoadedHistory, type ShownChange } from './late-changes.js'

const pageSize = 200

interface RoomHistoryProps extends RoomSectionProps, ScopedListProps {
  /** Whether each row says which broadcast it belongs to. */
  readonly namesBroadcasts: boolean
}

/** Lists a room's events, by default the last recorded first, with old and new values. Each command is grouped with its outcome. */
export const RoomHistory = ({ roomId, position, scope, description, namesBroadcasts }: RoomHistoryProps) => {
  const texts = useUiStrings().history
  const [search, setFilters] = useFilters()
  const order = search['order'] === 'asc' ? 'asc' : 'desc'
  const isScrolledDown = useIsScrolledDown()
  const [shownPosition, setShownPosition] = useState(position)
  const asOf = usePointInTimeParams()
  const query = {
    limit: pageSize,
    order,
    include: 'operations',
    minPosition: shownPosition,
    ...scope?.range,
    ...asOf,
  } as const
  const options = getLivePaginationOptions({ roomId, life: scope?.life, order, ...asOf })
  const history = api.useInfiniteQuery('get', '/v1/rooms/{roomId}/history', { params: { path: { roomId }, query } }, options)
  const isFrozen = isScrolledDown && (history.data?.pages.length ?? 0) > 1
  if (shownPosition !== position && !isFrozen) {
    setShownPosition(position)
  }
  const entries = useMemo(() => {
    const loadedEntries = history.data ? flattenPages<HistoryEntry>(history.data as never) : []
    return scope ? scope.selectEntries(loadedEntries) : loadedEntries
  }, [history.data, scope])
  // A page can consist of a neighboring broadcast's entries.
  useLoadEveryPage({ ...history, hasNextPage: history.hasNextPage && entries.length < pageSize / 2 })
  const loadMore = useLoadMore(history)
  const trail = useOwnerTrail({ roomId, position }).data
  const inferredOwners = useMemo(
    () => new Map((trail ? flattenPages(trail) : []).filter(({ link }) => link === 'inferred').map(({ eventId, to }) => [eventId, to])),
    [trail],
  )
  return (
    <Section
      title={texts.title}
      description={description}
      actions={
        <Select
          aria-label={texts.order}
          value={order}
          options={{ desc: texts.newestFirst, asc: texts.oldestFirst }}
          onChange={({ target }) => setFilters({ ...search, order: target.value })}
        />
      }
    >
      <QueryResult query={history}>
        {() => (
          <HistoryTable
            entries={entries}
            namesBroadcasts={namesBroadcasts}
            inferredOwners={inferredOwners}
            order={order}
            onEnd={loadMore}
            hasMore={history.hasNextPage}
          />
        )}
      </QueryResult>
      {shownPosition !== position && <Button className="main floating" label={texts.refresh} onClick={() => setShownPosition(position)} />}
    </Section>
  )
}

const getShownType = (entry: HistoryEntry): string => (isPlainCheck(entry) ? 'RoomObserved' : entry.type)

const isVendorOk = (entry: HistoryEntry): boolean =>
  entry.life === null && entry.type === 'RequestAccepted' && (entry.data['vendor'] as { readonly errorCode?: number }).errorCode === 0

/** If the callback of a create was lost, the check that found the room stands for it. Without an OK, the room may have existed before. */
const getGroupType = (group: Group): string => {
  const { main } = summarizeGroup(group)
  const isAcceptedCreate = group.entries.some(({ type }) => type === 'RoomCreationRequested') && group.entries.some(isVendorOk)
  return isAcceptedCreate && main.type === 'RoomObserved' && main.changes.length > 0 ? 'RoomCreated' : getShownType(main)
}

const keyOf = ({ key }: Group): string => key

interface HistoryTableProps extends Pick<RoomHistoryProps, 'namesBroadcasts'> {
  readonly entries: readonly HistoryEntry[]
  /** Maps an event's ID to the previous owner named in that event. It includes only the owners that are not known from any other event. */
  readonly inferredOwners: ReadonlyMap<string, string>
  readonly order: LoadedHistory['order']
  readonly hasMore: boolean
  readonly onEnd: () => void
}

const HistoryTable = ({ entries, inferredOwners, order, namesBroadcasts, ...paging }: HistoryTableProps) => {
  const { history: texts, trail, eventTypes, fields } = useUiStrings()
  const groups = useMemo(() => groupByOperation(entries), [entries])
  const { at } = usePointInTimeParams()
  const loaded = { entries, order, hasMore: paging.hasMore, at }
  const columns: readonly TableColumn<Group>[] = [
    {
      title: texts.time,
      className: 'when',
      cell: (group) => {
        const { main } = summarizeGroup(group)
        return (
          <>
            <TimeCell entry={main} />
            {namesBroadcasts && main.life !== null && <span className="line quiet">{trail.broadcastNumber(main.life)}</span>}
          </>
        )
      },
    },
    { title: texts.event, className: 'wide', cell: (group) => <EventCell group={group} loaded={loaded} inferredOwners={inferredOwners} /> },
    { title: texts.actor, className: 'text inline', cell: (group) => <ActorCell entry={summarizeGroup(group).main} /> },
  ]
  const wordsOf = useCallback(
    ({ key, entries }: Group) =>
      toSearchText([
        entries,
        getFieldLabel(eventTypes, getGroupType({ key, entries })),
        entries.map((entry) => getFieldLabel(eventTypes, getShownType(entry))),
        entries.map((entry) => (entry.life === null ? [] : entry.changes.map(({ field }) => getFieldLabel(fields, field)))),
      ]),
    [eventTypes, fields],
  )
  return <Table label={texts.title} columns={columns} rows={groups} keyOf={keyOf} {...paging} rowHeight={56} getSearchText={wordsOf} />
}

const ActorCell = ({ entry }: { readonly entry: HistoryEntry }) => {
  const { sources } = useUiStrings()
  return isPlainCheck(entry) && !entry.requestedBy ? <span className="quiet">{sources.reconciliation}</span> : <ActorLabel {...entry} />
}

interface EventCellProps extends Pick<HistoryTableProps, 'inferredOwners'> {
  readonly group: Group
  readonly loaded: LoadedHistory
}

/** A destroy lists the room's final settings. A setting that no earlier event mentioned is only news to the ledger, not a change. */
const isInformative = ({ type }: HistoryEntry, { field, before, beforeErased, after }: ShownChange): boolean => {
  const isFirstMention = type === 'RoomDestroyed' && before === null && !beforeErased && field !== 'owner' && field !== 'roomName'
  return !isFirstMention && (!isEmptyValue(before) || !isEmptyValue(after))
}

const EventCell = ({ group, loaded, inferredOwners }: EventCellProps) => {
  const { eventTypes, rooms, history, trail, fields } = useUiStrings()
  const { main, outcome } = summarizeGroup(group)
  const isCheck = isPlainCheck(main)
  // The vendor sends one callback for each kind of field, and a check can repeat what a callback has reported.
  const facts = [...new Set([main, ...group.entries.filter(isFact)])]
  const allChanges = facts.flatMap((fact) => listShownChanges(fact, loaded).filter((change) => isInformative(fact, change)))
  const changes = [...Map.groupBy(allChanges, ({ field }) => field).values()].map(([first]) => first!)
  const isPossible = facts.some((fact) => 'possible' in fact && fact.possible)
  const isAlreadyRecorded = changes.length > 0 && changes.every(({ lateness }) => lateness === 'already-recorded')
  const erasedFields = [...new Set(facts.flatMap((fact) => (fact.life !== null && fact.erasedFields) || []))]
  const hadKnownOwner = changes.some(({ field, before }) => field === 'owner' && before !== null)
  const unreportedOwner = hadKnownOwner ? inferredOwners.get(main.eventId) : undefined
  return (
    <>
      <span className="row">
        <strong>{getFieldLabel(eventTypes, getGroupType(group))}</strong>
        {outcome && <Badge>{eventTypes[outcome.type as keyof typeof eventTypes]}</Badge>}
        {isPossible && <Badge tone="warn">{trail.possible}</Badge>}
        {unreportedOwner && <Badge tone="warn">{rooms.flags.gap}</Badge>}
        {'imported' in main && main.imported && <ImportedBadge />}
        {main.late && !isCheck && <Badge tone="warn">{rooms.flags.late}</Badge>}
        {main.afterDestroy && !isCheck && <Badge tone="warn">{history.afterDestroy}</Badge>}
      </span>
      <ul className="changes">
        {changes.map(({ field, before, beforeErased, after, lateness }) => (
          <li key={field}>
            <span className="quiet">{getFieldLabel(fields, field)}:</span>{' '}
            {!isEmptyValue(before) && (
              <>
                <del>
                  <FieldValue field={field} value={before} />
                </del>{' '}
                <span aria-hidden="true">→</span>{' '}
              </>
            )}
            {after === null ? <span className="quiet">{history.deleted}</span> : <FieldValue field={field} value={after} />}{' '}
            {lateness === 'superseded' && <span className="quiet">{history.superseded}</span>}
            {lateness === 'unknown' && <span className="quiet">{history.recordedAfterNewer}</span>}
            {beforeErased && <span className="quiet">{history.beforeErased}</span>}
          </li>
        ))}
        {erasedFields.length > 0 && (
          <li className="quiet">{history.erasedFields(erasedFields.map((field) => getFieldLabel(fields, field)))}</li>
        )}
      </ul>
      {isPossible && <span className="line unsure small">{trail.possibleDetail}</span>}
      {isAlreadyRecorded && <span className="line quiet small">{history.alreadyRecorded}</span>}
      {unreportedOwner && <span className="line unsure small">{history.unreportedOwner(unreportedOwner)}</span>}
      <Details entries={group.entries} />
    </>
  )
}

/** Shows when an event occurred, as an exact time or a range. Also shows when it was stored, if that was noticeably later. */
const TimeCell = ({ entry }: { readonly entry: HistoryEntry }) => {
  const texts = useUiStrings().trail
  const { occurredAt, recordedAt, late } = entry
  if ('occurredAfter' in entry && entry.occurredAfter !== undefined && !isPlainCheck(entry)) {
    return <TimeOrRange at={null} within={{ after: entry.occurredAfter, by: occurredAt }} />
  }
  return (
    <>
      <Time at={occurredAt} />
      {(late || wasRecordedLate(occurredAt, entry)) && (
        <span className="line quiet">
          {texts.recorded} <Time at={recordedAt} />
        </span>
      )}
    </>
  )
}

/** Loads the stored events, including each callback's body and sender, when the user expands the row. */
const Details = ({ entries }: { readonly entries: readonly HistoryEntry[] }) => {
  const [isOpen, setOpen] = useState(false)
  return (
    <details className="row-details" onToggle={({ currentTarget }) => setOpen(currentTarget.open)}>
      <summary>{useUiStrings().history.eventCount(entries.length)}</summary>
      {isOpen && entries.map((entry) => <HistoryEntryDetails key={entry.eventId} entry={entry} />)}
    </details>
  )
}

/** One row of the history. It contains either all entries of one operation or check, or a single standalone entry. */
interface Group {
  readonly key: string
  readonly entries: readonly HistoryEntry[]
}

const isFact = ({ type }: HistoryEntry): boolean => !type.includes('Request')

/**
 * Returns the room event that says most: a change before a mere check, and then the one with the most fields. An operation can have several
 * events, because a later reconciliation check can report more detail than the callback did.
 */
const findMainFact = (entries: readonly HistoryEntry[]): HistoryEntry | undefined =>
  entries
    .filter(isFact)
    .toSorted(
      (a, b) => Number(isPlainCheck(a)) - Number(isPlainCheck(b)) || b.changes.length - a.changes.length || a.revision - b.revision,
    )[0]

/** One check can record several events, which have the same time. */
const getGroupKey = (entry: HistoryEntry): string => entry.operationId ?? (isPlainCheck(entry) ? entry.occurredAt : entry.eventId)

/** Groups entries by operation or check. The entries can be in any order, and each group takes the position of its first entry. */
const groupByOperation = (entries: readonly HistoryEntry[]): readonly Group[] =>
  [...Map.groupBy(entries, getGroupKey)].map(([key, entries]) => ({ key, entries }))

/**
 * Picks the entry to display for a group. This is the group's room event if there is one. Otherwise, it is the command request, which is
 * returned together with its latest outcome.
 */
const summarizeGroup = ({ entries }: Group): { readonly main: HistoryEntry; readonly outcome: HistoryEntry | undefined } => {
  const fact = findMainFact(entries)
  if (fact) {
    return { main: fact, outcome: undefined }
  }
  const outcomes = entries.filter(({ type }) => type.startsWith('Request')).toSorted((a, b) => b.revision - a.revision)
  return { main: entries.find(({ type }) => type.endsWith('Requested')) ?? entries[0]!, outcome: outcomes[0] }
}
