import { api, type Schemas } from '../api/client.js'
import { getLivePaginationOptions, flattenPages, useLoadEveryPage } from '../api/pagination.js'
import { useHasScope } from '../api/session.js'
import { EvidencePageLink } from '../components/evidence-link.js'
import { useFilters } from '../components/filters.js'
import { Notice, QueryResult, Section } from '../components/page.js'
import { AccountWithAvatar, Badge, EventLink } from '../components/inline.js'
import { Table, type TableColumn } from '../components/table.js'
import { CoverageLines } from '../coverage/coverage-lines.js'
import { Time, useUiStrings } from '../preferences/preferences.js'
import { TimeOrRange, wasRecordedLate, ChangedBy, ImportedBadge } from '../components/provenance.js'
import { usePointInTimeParams, useSelectedLife } from './url-selection.js'
import type { RoomSectionProps } from './section-types.js'
import { BroadcastPicker } from './broadcast-picker.js'
import { OwnerTimeline } from './owner-timeline.js'

type Owner = Schemas['OwnersItem']

/** Fetches a room's full owner trail. The `at` filter is not applied, so that past owners still show their end times. */
export const useOwnerTrail = ({ roomId, position }: RoomSectionProps) => {
  const { knownAt } = usePointInTimeParams()
  const params = { path: { roomId }, query: { limit: 500, minPosition: position, ...(knownAt && { knownAt }) } }
  const query = api.useInfiniteQuery('get', '/v1/rooms/{roomId}/owners', { params }, getLivePaginationOptions({ roomId, knownAt }))
  useLoadEveryPage(query)
  return query
}

/** Returns the owners of one broadcast or of all. If `at` is given, accounts that became the owner after that time are excluded. */
export const selectBroadcastOwners = (
  data: Parameters<typeof flattenPages<Owner>>[0],
  life: number | 'all',
  at: string | undefined,
): readonly Owner[] =>
  flattenPages(data).filter(
    (owner) => (life === 'all' || owner.life === life) && (at === undefined || (owner.since ?? owner.sinceWithin?.after ?? '') <= at),
  )

/** Shows who owned the room and when, including the periods in which the owner is unknown. */
export const OwnerTrail = ({ roomId, position, life: latestLife }: RoomSectionProps & { readonly life: number }) => {
  const texts = useUiStrings().trail
  const asOf = usePointInTimeParams()
  const { at } = asOf
  const life = useSelectedLife(latestLife)
  const query = useOwnerTrail({ roomId, position })
  // The full trail has the gaps of all time. This response has those up to the selected time.
  const params = { path: { roomId }, query: { ...asOf, limit: 1 } }
  const trailUntilThen = api.useQuery('get', '/v1/rooms/{roomId}/owners', { params }, { enabled: at !== undefined })
  const allOwners = query.data ? flattenPages(query.data) : []
  const [search] = useFilters()
  const isOfOneBroadcast = life !== 'all' && (latestLife > 1 || search['life'] !== undefined)
  const canAudit = useHasScope()('audit:read')
  return (
    <Section
      title={texts.title}
      actions={
        <>
          {canAudit && <EvidencePageLink selection={{ roomId, life: isOfOneBroadcast ? String(life) : undefined }} />}
          {latestLife > 1 && <BroadcastPicker owners={allOwners} latestLife={latestLife} />}
        </>
      }
    >
      <QueryResult query={query}>
        {(data) => {
          const owners = selectBroadcastOwners(data, life, at)
          const events = new Set(owners.map(({ eventId }) => eventId))
          const gaps = data.pages[0]!.gaps.filter((gap) => events.has(gap.eventId))
          return (
            <>
              {gaps.length > 0 && <Notice tone="warn" title={texts.gaps(gaps.length)} />}
              {life !== 'all' && <OwnerTimeline owners={owners} fetchedAt={query.dataUpdatedAt} />}
              <OwnersTable owners={owners.toReversed()} />
            </>
          )
        }}
      </QueryResult>
      <CoverageLines data={at === undefined ? query.data : trailUntilThen.data} mentionsResolved />
    </Section>
  )
}

/** A table of owners. Each row shows the ownership period, who made the change, and the event that reported it. */
export const OwnersTable = ({ owners }: { readonly owners: readonly Owner[] }) => {
  const { rooms, trail: texts, sources, fields } = useUiStrings()
  // One event can produce two rows: an inferred owner, followed by the owner that the event reports. If that event also reveals a gap, show
  // the gap on the inferred owner's row, because the unreported change happened before that owner took over.
  const getEventIds = (link: Owner['link']) => new Set(owners.filter((owner) => owner.link === link).map(({ eventId }) => eventId))
  const [gapEventIds, inferredEventIds] = [getEventIds('gap'), getEventIds('inferred')]
  const followsGap = ({ link, eventId }: Owner): boolean =>
    link === 'inferred' ? gapEventIds.has(eventId) : link === 'gap' && !inferredEventIds.has(eventId)
  const columns: readonly TableColumn<Owner>[] = [
    { title: fields.owner, className: 'account', cell: ({ to }) => <AccountWithAvatar account={to} /> },
    { title: texts.start, className: 'when', cell: ({ since, sinceWithin }) => <TimeOrRange at={since} within={sinceWithin} /> },
    {
      title: texts.end,
      className: 'when',
      cell: ({ until, untilWithin }) => <TimeOrRange at={until} within={untilWithin} openLabel={texts.ongoing} />,
    },
    {
      title: texts.changedBy,
      cell: (owner) => <ChangedBy change={owner} />,
    },
    {
      title: texts.evidence,
      cell: (owner) => {
        const { eventId, link, late, since, recordedAt, source, timeSource, imported, possible } = owner
        return (
          <>
            <span className="row">
              {followsGap(owner) && <Badge tone="warn">{rooms.flags.gap}</Badge>}
              {link === 'inferred' && <Badge tone="warn">{texts.inferred}</Badge>}
              {possible && <Badge tone="warn">{texts.possible}</Badge>}
              {late && <Badge tone="warn">{rooms.flags.late}</Badge>}
              {imported ? (
                <EventLink eventId={eventId}>
                  <ImportedBadge />
                </EventLink>
              ) : (
                link !== 'inferred' && <EventLink eventId={eventId}>{sources[source]}</EventLink>
              )}
            </span>
            {link === 'inferred' && <span className="line quiet">{texts.inferredDetail}</span>}
            {possible && <span className="line quiet">{texts.possibleDetail}</span>}
            {wasRecordedLate(since, owner) && (
              <span className="line quiet">
                {texts.recorded} <Time at={recordedAt} />
              </span>
            )}
            {timeSource === 'received' && <span className="line quiet">{source === 'callback' ? texts.receiptTime : texts.okTime}</span>}
          </>
        )
      },
    },
  ]
  return (
    <Table
      label={texts.title}
      columns={columns}
      rows={owners}
      pageSize={10}
      keyOf={({ eventId, to, link }) => `${eventId} ${to} ${link}`}
    />
  )
}
