import { getKnownOnAirInterval, sumOnAirTime, wasOwnerAt } from '#room'
import { api, type Schemas } from '../api/client.js'
import { flattenPages, getLivePaginationOptions, useLoadEveryPage } from '../api/pagination.js'
import { Duration } from '../components/duration.js'
import { AccountLink, AccountWithAvatar } from '../components/inline.js'
import { ErrorNotice, Section } from '../components/page.js'
import { Table, type TableColumn } from '../components/table.js'
import { Timeline, type TimelineLane, type TimelineSpan } from '../components/timeline.js'
import { useTimeFormat, useUiStrings } from '../preferences/preferences.js'
import { useOwnerTrail } from './owner-trail.js'
import { TimeOrRange } from '../components/provenance.js'
import { usePointInTimeParams } from './url-selection.js'
import type { RoomSectionProps } from './section-types.js'

type OnAirPeriod = Schemas['OnAirPeriod']
type Owner = Schemas['OwnersItem']

/** How often to poll for who is on air during a live broadcast. Seat changes do not trigger a refetch of the room, so polling is needed. */
const pollIntervalMs = 10_000

interface OnAirSectionProps extends RoomSectionProps {
  readonly life: number
  readonly namesBroadcast: boolean
  readonly isLive: boolean
}

/** Shows who was on air during one broadcast. Renders nothing if the broadcast has no on-air data. */
export const OnAirSection = ({ roomId, position, life, namesBroadcast, isLive }: OnAirSectionProps) => {
  const { onAir: texts, trail: trailTexts, showAsTable } = useUiStrings()
  const { at } = usePointInTimeParams()
  const trail = useOwnerTrail({ roomId, position }).data
  const owners = trail ? flattenPages(trail) : []
  // The endpoint cannot filter by broadcast, so use a time range that excludes the room's earlier and later broadcasts.
  const from = owners.findLast((owner) => owner.life < life && owner.since)?.since ?? undefined
  const to = owners.find((owner) => owner.life > life && owner.since && owner.since !== from)?.since ?? undefined
  const query = api.useInfiniteQuery(
    'get',
    '/v1/rooms/{roomId}/on-air',
    { params: { path: { roomId }, query: { from, to, limit: 500, minPosition: position } } },
    { ...getLivePaginationOptions({ roomId, life }), enabled: trail !== undefined, refetchInterval: isLive && pollIntervalMs },
  )
  useLoadEveryPage(query)
  const periods = query.data ? flattenPages(query.data).filter((period) => period.life === life) : []
  if (periods.length === 0 && !query.error) {
    return null
  }
  return (
    <Section
      title={texts.title}
      description={namesBroadcast ? `${trailTexts.broadcastNumber(life)} · ${texts.description}` : texts.description}
    >
      <ErrorNotice error={query.error} onRetry={query.refetch} />
      {periods.length > 0 && (
        <>
          {at && <OnAirAt periods={periods} at={at} />}
          <OnAirTimeline periods={periods} owners={owners.filter((owner) => owner.life === life)} fetchedAt={query.dataUpdatedAt} />
          <details>
            <summary>{showAsTable}</summary>
            <OnAirTable periods={periods} />
          </details>
        </>
      )}
    </Section>
  )
}

/** Lists the accounts that were on air, or may have been, at the selected time. */
const OnAirAt = ({ periods, at }: { readonly periods: readonly OnAirPeriod[]; readonly at: string }) => {
  const texts = useUiStrings().onAir
  const formatTime = useTimeFormat()
  const selectAccounts = (verdict: 'yes' | 'maybe') =>
    new Set(periods.filter((period) => wasOwnerAt(period, at) === verdict).map(({ account }) => account))
  const certainAccounts = selectAccounts('yes')
  const possibleAccounts = [...selectAccounts('maybe')].filter((account) => !certainAccounts.has(account))
  return (
    <p className="row">
      {texts.atTime(formatTime(at))}
      {[...certainAccounts].map((account) => (
        <AccountWithAvatar key={account} account={account} />
      ))}
      {possibleAccounts.map((account) => (
        <span key={account} className="unsure">
          {texts.possibly(account)}
        </span>
      ))}
      {certainAccounts.size + possibleAccounts.length === 0 && <span className="quiet">{texts.nobody}</span>}
    </p>
  )
}

/** Splits an on-air period into timeline spans: the time when the account was definitely on air, and any uncertain time on either side. */
const toSpans = (period: OnAirPeriod, now: number): readonly TimelineSpan[] => {
  const certain = getKnownOnAirInterval(period)
  const from = new Date(certain.from).toISOString()
  const to = new Date(Math.max(certain.from, certain.to ?? now)).toISOString()
  const spans: TimelineSpan[] = []
  if (period.sinceWithin?.after) {
    spans.push({ from: period.sinceWithin.after, to: from, isUncertain: true })
  }
  if (to > from || !(period.sinceWithin?.after || period.untilWithin)) {
    spans.push({ from, to })
  }
  if (period.untilWithin) {
    spans.push({ from: to, to: period.untilWithin.by, isUncertain: true })
  }
  return spans
}

interface OnAirTimelineProps {
  readonly periods: readonly OnAirPeriod[]
  /**
   * The broadcast's owners. The timeline includes their ownership periods, so that it shows when the room was open but nobody was on air.
   */
  readonly owners: readonly Owner[]
  /** When the periods were fetched, in Unix milliseconds. */
  readonly fetchedAt: number
}

const OnAirTimeline = ({ periods, owners, fetchedAt }: OnAirTimelineProps) => {
  const texts = useUiStrings().onAir
  const periodsByAccount = Map.groupBy(periods, ({ account }) => account)
  const lanes = sumOnAirTime(periods, fetchedAt).onAir!.map(({ account, seconds }): TimelineLane => ({
    key: account,
    label: <AccountLink account={account} />,
    account,
    note: <Duration seconds={seconds} />,
    spans: periodsByAccount.get(account)!.flatMap((period) => toSpans(period, fetchedAt)),
  }))
  const spans = lanes.flatMap((lane) => lane.spans)
  const ownerTimes = owners.flatMap(({ since, until, untilWithin }) => [
    ...(since ? [since] : []),
    until ?? untilWithin?.by ?? new Date(fetchedAt).toISOString(),
  ])
  const times = [...ownerTimes, ...spans.flatMap(({ from, to }) => [from, to])].toSorted()
  return (
    <>
      <Timeline label={texts.timeline} from={times[0]!} to={times.at(-1)!} lanes={lanes} />
      {spans.some(({ isUncertain }) => isUncertain) && <p className="quiet small">{texts.uncertainNote}</p>}
    </>
  )
}

const keyOf = ({ account, seat, since, sinceWithin }: OnAirPeriod): string => `${seat} ${since ?? sinceWithin?.by} ${account}`

const OnAirTable = ({ periods }: { readonly periods: readonly OnAirPeriod[] }) => {
  const { onAir: texts, trail } = useUiStrings()
  const columns: readonly TableColumn<OnAirPeriod>[] = [
    { title: texts.account, cell: ({ account }) => <AccountWithAvatar account={account} /> },
    { title: trail.start, className: 'when', cell: ({ since, sinceWithin }) => <TimeOrRange at={since} within={sinceWithin} /> },
    {
      title: trail.end,
      className: 'when',
      cell: ({ until, untilWithin }) => <TimeOrRange at={until} within={untilWithin} openLabel={trail.ongoing} />,
    },
    { title: texts.endedBy, cell: ({ endedBy }) => endedBy && texts.endings[endedBy] },
    { title: texts.seat, className: 'number', cell: ({ seat }) => seat },
  ]
  return <Table label={texts.title} columns={columns} rows={periods} pageSize={20} keyOf={keyOf} />
}
