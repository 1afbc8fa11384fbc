import { useCallback, useMemo, useState } from 'react'
import { api } from '../api/client.js'
import { followed, itemsOf, useIsFurtherDown, useReadOn } from '../api/pages.js'
import { useFilters } from '../parts/filters.js'
import { Select } from '../parts/form.js'
import { Loaded, Section } from '../parts/page.js'
import { Badge, fieldName, isNothing, Value } from '../parts/small.js'
import { Table, textOf, type Column } from '../parts/table.js'
import { Time, useTexts } from '../preferences/preferences.js'
import { Bound, isLater, useAsOf, Who, type Entry, type PartProps } from './parts.js'
import { Evidence } from './evidence.js'

/** What happened to the room, newest first, each change with what it replaced. A command stands with what came of it. */
export const History = ({ roomId, position }: PartProps) => {
  const texts = useTexts().history
  const [search, change] = useFilters()
  const order = search['order'] === 'asc' ? 'asc' : 'desc'
  const isFurtherDown = useIsFurtherDown()
  const [shown, follow] = useState(position)
  const query = { limit: 200, order, include: 'operations', minPosition: shown, ...useAsOf() } as const
  const history = api.useInfiniteQuery('get', '/v1/rooms/{roomId}/history', { params: { path: { roomId }, query } }, followed)
  const isHeld = isFurtherDown && (history.data?.pages.length ?? 0) > 1
  if (shown !== position && !isHeld) {
    follow(position)
  }
  const readOn = useReadOn(history)
  return (
    <Section
      title={texts.title}
      actions={
        <Select
          aria-label={texts.order}
          value={order}
          options={{ desc: texts.newestFirst, asc: texts.oldestFirst }}
          onChange={({ target }) => change({ ...search, order: target.value })}
        />
      }
    >
      <Loaded query={history}>{(data) => <Entries entries={itemsOf<Entry>(data as never)} onEnd={readOn} />}</Loaded>
    </Section>
  )
}

const keyOf = ({ key }: Group): string => key

const Entries = ({ entries, onEnd }: { readonly entries: readonly Entry[]; readonly onEnd: () => void }) => {
  const { history: texts, types } = useTexts()
  const groups = useMemo(() => groupsOf(entries), [entries])
  const columns: readonly Column<Group>[] = [
    { title: texts.when, className: 'when', cell: (group) => <When entry={tellingOf(group).main} /> },
    { title: texts.what, cell: (group) => <What group={group} /> },
    { title: texts.who, cell: (group) => <Who {...tellingOf(group).main} /> },
  ]
  const wordsOf = useCallback(
    ({ entries }: Group) => textOf([entries, entries.map(({ type }) => types[type as keyof typeof types])]),
    [types],
  )
  return <Table label={texts.title} columns={columns} rows={groups} keyOf={keyOf} onEnd={onEnd} rowHeight={85} wordsOf={wordsOf} />
}

const What = ({ group }: { readonly group: Group }) => {
  const { types, rooms, history, fields } = useTexts()
  const { main, outcome } = tellingOf(group)
  const changes = main.life === null ? [] : main.changes.filter(({ before, after }) => !isNothing(before) || !isNothing(after))
  return (
    <>
      <span className="row">
        <strong>{types[main.type as keyof typeof types] ?? main.type}</strong>
        {outcome && <Badge>{types[outcome.type as keyof typeof types]}</Badge>}
        {main.late && <Badge tone="warn">{rooms.flags.late}</Badge>}
        {main.afterDestroy && <Badge tone="warn">{history.afterDestroy}</Badge>}
      </span>
      <ul>
        {changes.map(({ field, before, after, applied }) => (
          <li key={field}>
            <span className="quiet">{fieldName(fields, field)}:</span>{' '}
            {before !== null && (
              <>
                <del>
                  <Value value={before} />
                </del>{' '}
                <span aria-hidden="true">→</span>{' '}
              </>
            )}
            <Value value={after} /> {!applied && <span className="quiet">{history.notApplied}</span>}
          </li>
        ))}
      </ul>
      <Details entries={group.entries} />
    </>
  )
}

/** When it happened, or between which times; when it was written down, if that was noticeably later. */
const When = ({ entry }: { readonly entry: Entry }) => {
  const texts = useTexts().trail
  const { type, occurredAt, recordedAt, late } = entry
  if ('occurredAfter' in entry && entry.occurredAfter !== undefined && type !== 'RoomObserved') {
    return <Bound at={null} within={{ after: entry.occurredAfter, by: occurredAt }} />
  }
  return (
    <>
      <Time at={occurredAt} />
      {(late || isLater(occurredAt, recordedAt)) && (
        <span className="line quiet">
          {texts.recorded} <Time at={recordedAt} />
        </span>
      )}
    </>
  )
}

/** Read when somebody opens it: every record as it was written, the callback's body and its sender with it. */
const Details = ({ entries }: { readonly entries: readonly Entry[] }) => {
  const [isOpen, setOpen] = useState(false)
  return (
    <details onToggle={({ currentTarget }) => setOpen(currentTarget.open)}>
      <summary>{useTexts().history.records(entries.length)}</summary>
      {isOpen && entries.map((entry) => <Evidence key={entry.eventId} entry={entry} />)}
    </details>
  )
}

/** What belongs together in a history: the entries of one operation, or one entry alone. */
interface Group {
  readonly key: string
  readonly entries: readonly Entry[]
}

const isFact = ({ type }: Entry): boolean => !type.includes('Request')

/** Of several facts the one that says most: a callback may say less than the look at the vendor after it. */
const tellingFact = (entries: readonly Entry[]): Entry | undefined =>
  entries.filter(isFact).toSorted((a, b) => b.changes.length - a.changes.length)[0]

/** @param entries in any order; a group stands where its first entry stands */
const groupsOf = (entries: readonly Entry[]): readonly Group[] =>
  [...Map.groupBy(entries, ({ operationId, eventId }) => operationId ?? eventId)].map(([key, entries]) => ({ key, entries }))

/** What a group is shown as: the fact if there is one, else the request; and what became of a request that changed nothing, so far. */
const tellingOf = ({ entries }: Group): { readonly main: Entry; readonly outcome: Entry | undefined } => {
  const fact = tellingFact(entries)
  if (fact) {
    return { main: fact, outcome: undefined }
  }
  const outcomes = entries.filter(({ type }) => type.startsWith('Request')).toSorted((one, other) => other.revision - one.revision)
  return { main: entries.find(({ type }) => type.endsWith('Requested')) ?? entries[0]!, outcome: outcomes[0] }
}
