import { keepPreviousData, useQuery } from '@tanstack/react-query'
import { Link } from '@tanstack/react-router'
import { useState, type ReactNode } from 'react'
import { api, type Schemas } from '../api/client.js'
import { useHasScope } from '../api/session.js'
import { fetchMostSeriousAnomalies } from '../anomalies/anomalies-by-severity.js'
import { AnomalyRoomLink } from '../anomalies/anomaly-room-link.js'
import { getAnomalyKey, useAnomalySummary, useOpenAnomalyCount } from '../anomalies/open-anomalies.js'
import { HealthSummary } from '../health/health-summary.js'
import { SigningStoppedAlert } from '../health/signing-stopped.js'
import { useHealth } from '../health/use-health.js'
import { AccountWithAvatar, EventLink, OperationLink, RoomLink } from '../components/inline.js'
import { EmptyState, Notice, Page, QueryResult, Section } from '../components/page.js'
import { markName, Sentence } from '../components/sentence.js'
import { EventSummary } from '../events/event-summary.js'
import { Time, useFormat, useUiStrings } from '../preferences/preferences.js'
import { TimeOrRange } from '../components/provenance.js'
import { AnomaliesStat, CallbacksStat, Stat, ViewAll } from './stats.js'
import { OpenRoomsChart } from './open-rooms.js'
import { TopHosts } from './top-hosts.js'
import { getExactTotal } from '../api/completeness.js'

const rowsPerList = 5
const hourMs = 3_600_000
const weekMs = 7 * 24 * hourMs
/** The newest few items do not depend on whether old records have expired. */
const newestItemsMeta = { skipsNotices: true }
const polling = { refetchInterval: 5_000 }

const formatCount = (page: unknown): string | undefined => getExactTotal(page)?.toLocaleString('en')

/** The home page. It shows live rooms, recent changes, and items that need attention, limited to what the user's scopes allow. */
export const OverviewPage = () => {
  const { overview: texts, layout, broadcasts } = useUiStrings()
  const hasScope = useHasScope()
  const { problems } = useHealth()
  const [openedAt] = useState(Date.now)
  const [chartPeriod, setChartPeriod] = useState('7d')
  const live = api.useQuery('get', '/v1/broadcasts', { params: { query: { status: 'live', limit: rowsPerList, count: true } } }, polling)
  // The week moves forward once an hour on a page that stays open.
  const hoursOpen = Math.max(0, Math.floor((live.dataUpdatedAt - openedAt) / hourMs))
  const failureFilter = { status: 'rejected', since: new Date(openedAt + hoursOpen * hourMs - weekMs).toISOString() } as const
  const failures = api.useQuery(
    'get',
    '/v1/operations',
    { params: { query: { ...failureFilter, retried: false, limit: rowsPerList, count: true } } },
    polling,
  )
  const today = useFormat({ dateStyle: 'short' }).format(live.dataUpdatedAt || openedAt)
  const liveLink = { to: '/rooms', search: { status: 'active' } } as const
  const failuresLink = { to: '/operations', search: { ...failureFilter, retried: 'false' } } as const
  return (
    <Page title={layout.overview} description={texts.description}>
      <SigningStoppedAlert />
      {hasScope('audit:read') && <OutsideActionNotice />}
      {problems.length > 0 && <HealthSummary problems={problems} />}
      <ul className="stats">
        <Stat {...liveLink} label={texts.liveNow} value={formatCount(live.data)} detail={texts.liveDetail} />
        {hasScope('audit:read') && <AnomaliesStat />}
        <Stat
          {...failuresLink}
          label={texts.failedOperations}
          value={formatCount(failures.data)}
          detail={broadcasts.last7Days}
          tone={failures.data?.items.length ? 'bad' : undefined}
        />
        {hasScope('admin') && <CallbacksStat />}
      </ul>
      {/* The key moves the periods forward on a page that stays open past midnight. */}
      <div key={today} className="columns uneven">
        <OpenRoomsChart periodName={chartPeriod} onPeriodChange={setChartPeriod} />
        <TopHosts />
      </div>
      <div className="columns">
        <Section title={texts.liveNow} actions={<ViewAll {...liveLink} />}>
          <QueryResult query={live}>{({ items }) => <LiveRooms broadcasts={items as readonly Schemas['Broadcast'][]} />}</QueryResult>
        </Section>
        <OwnerChanges />
        {hasScope('audit:read') && <OpenAnomalies />}
        <Section title={texts.failedOperations} actions={<ViewAll {...failuresLink} />}>
          <QueryResult query={failures}>{({ items }) => <FailedOperations operations={items} />}</QueryResult>
        </Section>
      </div>
    </Page>
  )
}

interface Row {
  readonly key: string
  readonly title: ReactNode
  readonly detail: ReactNode
  readonly aside: ReactNode
}

const ShortList = ({ rows, emptyText }: { readonly rows: readonly Row[]; readonly emptyText: string }) =>
  rows.length === 0 ? (
    <EmptyState title={emptyText} />
  ) : (
    <ul className="items">
      {rows.slice(0, rowsPerList).map(({ key, title, detail, aside }) => (
        <li key={key}>
          <div>
            {title}
            <span className="line quiet">{detail}</span>
          </div>
          {aside}
        </li>
      ))}
    </ul>
  )

const TimeAgo = ({ at, prefix }: { readonly at: string; readonly prefix?: string | undefined }) => (
  <span className="quiet">
    {prefix} <Time at={at} isRelative />
  </span>
)

const LiveRooms = ({ broadcasts }: { readonly broadcasts: readonly Schemas['Broadcast'][] }) => {
  const texts = useUiStrings().overview
  const rows = broadcasts.map(({ roomId, roomName, owners, startedAt, startedWithin }) => ({
    key: roomId,
    title: <RoomLink roomId={roomId} name={roomName} />,
    detail: (
      <>
        {texts.liveSince} <TimeOrRange at={startedAt} within={startedWithin} isRelative />
      </>
    ),
    aside: <AccountWithAvatar account={owners.at(-1)?.account} />,
  }))
  return <ShortList rows={rows} emptyText={texts.noneLive} />
}

const OwnerChanges = () => {
  const texts = useUiStrings().overview
  const canAudit = useHasScope()('audit:read')
  const query = api.useQuery(
    'get',
    '/v1/owner-changes',
    { params: { query: { limit: rowsPerList } } },
    { ...polling, meta: newestItemsMeta },
  )
  const rows = (query.data?.items ?? []).map((change) => {
    const { eventId, roomId, roomName, life, at, from, to, since, actor, source, requestedBy, attribution } = change
    const event = { type: 'OwnerChanged', data: { from: from ?? undefined, to, requestedBy }, actor, source, attribution }
    const describeUnreported = change.possible ? texts.possibleChange : texts.unreportedChange
    const summary = since === null ? <Sentence text={describeUnreported(markName(to))} /> : <EventSummary event={event} />
    return {
      key: `${eventId} ${change.link}`,
      title: <EventLink eventId={eventId}>{summary}</EventLink>,
      detail: (
        <RoomLink roomId={roomId} life={life}>
          {roomName || roomId}
        </RoomLink>
      ),
      aside: <TimeAgo at={at} prefix={since === null ? texts.found : undefined} />,
    }
  })
  return (
    <Section title={texts.ownerChanges} actions={canAudit && <ViewAll to="/audit/owner-changes" />}>
      <QueryResult query={query}>{() => <ShortList rows={rows} emptyText={texts.noOwnerChanges} />}</QueryResult>
    </Section>
  )
}

const useOpenAnomalies = () => {
  const count = useOpenAnomalyCount()
  // Listing anomalies adds an access log entry, so the list is fetched again only when their number changes.
  return useQuery({
    queryKey: ['get', '/v1/audit/anomalies', 'overview', count],
    queryFn: () => fetchMostSeriousAnomalies({ reviewed: false, routine: false, limit: 100 }),
    enabled: count !== undefined,
    placeholderData: keepPreviousData,
    refetchOnWindowFocus: false,
    meta: newestItemsMeta,
  })
}

/** An outside action can be a hijacked room, so it does not wait in a list. */
const OutsideActionNotice = () => {
  const texts = useUiStrings().overview
  const count = useOpenAnomalies().data?.total?.['outside-action'] ?? 0
  return (
    count > 0 && (
      <Notice tone="bad" title={texts.outsideActions(count)}>
        {texts.outsideActionDetail}{' '}
        <Link to="/audit/anomalies" search={{ kind: 'outside-action' }}>
          {texts.respond}
        </Link>
      </Notice>
    )
  )
}

const OpenAnomalies = () => {
  const { overview: texts, auditLinks } = useUiStrings()
  const summarize = useAnomalySummary()
  const query = useOpenAnomalies()
  const toRow = (anomaly: Schemas['AnomaliesItem']): Row => ({
    key: getAnomalyKey(anomaly),
    title: (
      <Link to="/audit/anomalies" search={{ roomId: anomaly.roomId }}>
        <Sentence text={summarize(anomaly)} />
      </Link>
    ),
    detail: <AnomalyRoomLink anomaly={anomaly} />,
    aside: <TimeAgo at={anomaly.occurredAt} />,
  })
  return (
    <Section title={texts.openAnomalies} actions={<ViewAll to="/audit/anomalies" />}>
      <QueryResult query={query}>{({ items }) => <ShortList rows={items.map(toRow)} emptyText={auditLinks.noAnomalies} />}</QueryResult>
    </Section>
  )
}

const FailedOperations = ({ operations }: { readonly operations: readonly Schemas['Operation'][] }) => {
  const { overview, operations: texts, problems } = useUiStrings()
  const rows = operations.map(({ operationId, roomId, kind, cause, vendor, requestedAt }) => ({
    key: operationId,
    title: <OperationLink operationId={operationId}>{texts.kinds[kind]}</OperationLink>,
    detail: (
      <>
        <RoomLink roomId={roomId} broadcastOf={{ operationId }} /> ·{' '}
        {texts.causes[cause ?? ''] ?? (problems.vendorError(vendor ?? {}) || (cause && texts.unclearResponse) || texts.statuses.rejected)}
      </>
    ),
    aside: <TimeAgo at={requestedAt} />,
  }))
  return <ShortList rows={rows} emptyText={overview.noFailures} />
}
