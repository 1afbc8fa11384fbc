import { keepPreviousData, useQuery } from '@tanstack/react-query'
import { Link, type LinkProps } from '@tanstack/react-router'
import { useState, type ReactNode } from 'react'
import { api, apiClient, type Schemas } from '../api/client.js'
import { useHasScope } from '../api/session.js'
import { getAnomalyKey, useAnomalySummary, useOpenAnomalyCount } from '../audit/open-anomalies.js'
import { SigningStoppedAlert } from '../audit/restores.js'
import { AccountWithAvatar, EventLink, OperationLink, RoomLink } from '../components/inline.js'
import { EmptyState, Page, QueryResult, Section } from '../components/page.js'
import { Sentence } from '../components/sentence.js'
import { fromFeedEvent } from '../events/describe-event.js'
import { EventSummary } from '../events/event-summary.js'
import { useRecentEvents } from '../events/recent-events.js'
import { Time, useUiStrings } from '../preferences/preferences.js'
import { TimeOrRange } from '../room/shared.js'
import { AnomaliesStat, CallbacksStat, Stat } from './stats.js'

const rowsPerList = 5
/**
 * The maximum count shown on the overview. Higher counts appear as "99+". This limit must differ from the page size of the paginated lists.
 * Otherwise, a count query and a list query would share a cache entry, although their data has different shapes.
 */
const countLimit = 99
const weekMs = 7 * 24 * 3_600_000
const polling = { refetchInterval: 5_000 }

const formatCount = (page: { readonly items: readonly unknown[]; readonly nextCursor: string | null } | undefined): string | undefined =>
  page && `${page.items.length}${page.nextCursor === null ? '' : '+'}`

/** The home page. It shows live rooms, recent changes, and items that need attention, limited to what the user's scopes allow. */
export const OverviewPage = () => {
  const { overview: texts, layout, broadcasts } = useUiStrings()
  const hasScope = useHasScope()
  const [weekAgo] = useState(() => new Date(Date.now() - weekMs).toISOString())
  const failureFilter = { status: 'rejected', since: weekAgo } as const
  const live = api.useQuery('get', '/v1/broadcasts', { params: { query: { status: 'live', limit: countLimit } } }, polling)
  const failures = api.useQuery('get', '/v1/operations', { params: { query: { ...failureFilter, limit: countLimit } } }, polling)
  const liveLink = { to: '/rooms', search: { status: 'active' } } as const
  const failuresLink = { to: '/operations', search: failureFilter } as const
  return (
    <Page title={layout.overview} description={texts.description}>
      <SigningStoppedAlert />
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
      <div className="columns">
        {hasScope('audit:read') && <OpenAnomalies />}
        <Section title={texts.failedOperations} actions={<ViewAll {...failuresLink} />}>
          <QueryResult query={failures}>{({ items }) => <FailedOperations operations={items} />}</QueryResult>
        </Section>
        <Section title={texts.liveNow} actions={<ViewAll {...liveLink} />}>
          <QueryResult query={live}>{({ items }) => <LiveRooms broadcasts={items as readonly Schemas['Broadcast'][]} />}</QueryResult>
        </Section>
        {hasScope('events:read') && <OwnerChanges />}
      </div>
    </Page>
  )
}

const ViewAll = (link: Pick<LinkProps, 'to' | 'search'>) => (
  <Link {...link} className="small">
    {useUiStrings().viewAll}
  </Link>
)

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

const TimeAgo = ({ at }: { readonly at: string }) => (
  <span className="quiet">
    <Time at={at} isRelative />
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
  const { query, events } = useRecentEvents({ filter: 'types=OwnerChanged', initialCount: rowsPerList, maxCount: rowsPerList })
  const rows = events.map((event) => {
    const summary = <EventSummary event={fromFeedEvent(event)} />
    return {
      key: event.id,
      title: canAudit ? <EventLink eventId={event.id}>{summary}</EventLink> : summary,
      detail: <RoomLink roomId={event.subject} life={event.life} />,
      aside: <TimeAgo at={event.time} />,
    }
  })
  return (
    <Section title={texts.ownerChanges} actions={<ViewAll to="/feed" search={{ types: 'OwnerChanged' }} />}>
      <QueryResult query={query}>{() => <ShortList rows={rows} emptyText={texts.noOwnerChanges} />}</QueryResult>
    </Section>
  )
}

const OpenAnomalies = () => {
  const { overview: texts, audit } = useUiStrings()
  const summarize = useAnomalySummary()
  const count = useOpenAnomalyCount()
  // Listing anomalies adds an access log entry, so the list is fetched again only when their number changes.
  const query = useQuery({
    queryKey: ['get', '/v1/audit/anomalies', 'overview', count],
    queryFn: fetchOpenAnomalies,
    enabled: count !== undefined,
    placeholderData: keepPreviousData,
    refetchOnWindowFocus: false,
  })
  const toRow = (anomaly: Schemas['AnomaliesItem']): Row => ({
    key: getAnomalyKey(anomaly),
    title: (
      <Link to="/audit/anomalies" search={{ roomId: anomaly.roomId }}>
        <Sentence text={summarize(anomaly)} />
      </Link>
    ),
    detail: <RoomLink roomId={anomaly.roomId} />,
    aside: <TimeAgo at={anomaly.knownAt} />,
  })
  return (
    <Section title={texts.openAnomalies} actions={<ViewAll to="/audit/anomalies" />}>
      <QueryResult query={query}>{({ items }) => <ShortList rows={items.map(toRow)} emptyText={audit.noAnomalies} />}</QueryResult>
    </Section>
  )
}

const fetchOpenAnomalies = async () => {
  const { data, error } = await apiClient.GET('/v1/audit/anomalies', {
    params: { query: { reviewed: false, routine: false, limit: rowsPerList } },
  })
  if (!data) {
    throw error
  }
  return data
}

const FailedOperations = ({ operations }: { readonly operations: readonly Schemas['Operation'][] }) => {
  const { overview, operations: texts } = useUiStrings()
  const rows = operations.map(({ operationId, roomId, kind, cause, vendor, requestedAt }) => ({
    key: operationId,
    title: <OperationLink operationId={operationId}>{texts.kinds[kind]}</OperationLink>,
    detail: (
      <>
        <RoomLink roomId={roomId} /> · {texts.causes[cause ?? ''] ?? (vendor?.errorInfo || cause || texts.statuses.rejected)}
      </>
    ),
    aside: <TimeAgo at={requestedAt} />,
  }))
  return <ShortList rows={rows} emptyText={overview.noFailures} />
}
