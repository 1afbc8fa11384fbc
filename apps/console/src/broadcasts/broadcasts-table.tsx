import { getKnownOwnerPeriods, findLongestServingOwner } from '#room'
import { api, type Schemas } from '../api/client.js'
import { getExactTotal } from '../api/completeness.js'
import { flattenPages, paginationOptions } from '../api/pagination.js'
import { useFilters } from '../components/filters.js'
import { DownloadLink, Section } from '../components/page.js'
import { Badge, RoomLink } from '../components/inline.js'
import { PagedTable, type TableColumn } from '../components/table.js'
import { useTimeZoneName, useUiStrings } from '../preferences/preferences.js'
import { TimeOrRange } from '../components/provenance.js'
import { EndedBy } from './ended-by.js'
import { keepBroadcastsOf, Quantity, OwnerLink, toCsvUrl, type BroadcastFilter } from './totals.js'

type Broadcast = Schemas['Broadcast']

/** Shows the time on air of a whole broadcast. If an owner is selected, it shows that account's time within the period. */
const OnAirCell = ({ broadcast, selection }: { readonly broadcast: Broadcast; readonly selection: BroadcastFilter }) => {
  const texts = useUiStrings().onAir
  const { onAirSeconds, ownerOnAirSeconds, secondsAtLeast, secondsInRange, status } = broadcast
  const seconds = selection.owner ? ownerOnAirSeconds : onAirSeconds
  const exceedsPeriod = !selection.owner && status === 'ended' && secondsInRange! < secondsAtLeast
  return (
    <>
      <Quantity value={seconds} isDuration />
      {seconds !== null && exceedsPeriod && <span className="line quiet">{texts.wholeBroadcast}</span>}
      {broadcast.onAirWarnings.map((warning) => (
        <span key={warning} className="line unsure range" title={texts.warnings[warning].detail}>
          {texts.warnings[warning].title}
        </span>
      ))}
    </>
  )
}

/** Shows when a broadcast ended, and who took it down. */
const EndCell = ({ broadcast: { endedAt, endedWithin, ending } }: { readonly broadcast: Broadcast }) => {
  const { broadcasts: texts } = useUiStrings()
  if (!ending) {
    return <Badge tone="good">{texts.live}</Badge>
  }
  return (
    <>
      <TimeOrRange at={endedAt} within={endedWithin} isRelative />
      {(ending.kind === 'command' || ending.kind === 'other' || ending.afterTakeover) && (
        <span className="line quiet">
          <EndedBy ending={ending} />
        </span>
      )}
    </>
  )
}

const maxListedOwners = 3

interface OwnersCellProps {
  readonly broadcast: Broadcast
  /** The account by which the list is filtered. It also finds a broadcast in which that account has no known time. */
  readonly selectedOwner?: string | undefined
}

export const OwnersCell = ({ broadcast, selectedOwner }: OwnersCellProps) => {
  const texts = useUiStrings().broadcasts
  const isUnlisted = selectedOwner !== undefined && !broadcast.owners.some(({ account }) => account === selectedOwner)
  return (
    <>
      <LastOwners broadcast={broadcast} />
      {isUnlisted && broadcast.isCoHosted && <span className="line quiet">{texts.coHost(selectedOwner)}</span>}
      {isUnlisted && !broadcast.isCoHosted && <span className="line unsure">{texts.possibleOwner(selectedOwner)}</span>}
    </>
  )
}

/** Lists a broadcast's last owners. The room's page has the full list. */
const LastOwners = ({ broadcast: { owners, roomId, life } }: { readonly broadcast: Broadcast }) => {
  const { duration, trail } = useUiStrings()
  if (owners.length <= 1) {
    return <OwnerLink account={owners[0]?.account ?? null} />
  }
  return (
    <>
      {owners.length > maxListedOwners && (
        <span className="line quiet">
          <RoomLink roomId={roomId} life={life}>
            {trail.earlierOwners(owners.length - maxListedOwners)}
          </RoomLink>
        </span>
      )}
      {owners.slice(-maxListedOwners).map(({ account, since, seconds }) => (
        <span key={`${since} ${account}`} className="owner-period">
          <OwnerLink account={account} />
          {seconds !== null && <span className="quiet range"> {duration(seconds)}</span>}
        </span>
      ))}
    </>
  )
}

const keyOf = ({ roomId, life }: Broadcast) => `${roomId} ${life}`

interface BroadcastsTableProps {
  readonly title: string
  readonly selection: BroadcastFilter
  readonly pageSize?: number
}

/** Lists the broadcasts that match the filter, showing how much each adds to the totals on the page. */
export const BroadcastsTable = ({ title, selection, pageSize = 20 }: BroadcastsTableProps) => {
  const { broadcasts: texts, rooms, trail, fields, duration, onAir, coverage } = useUiStrings()
  const { owner } = selection
  const zone = useTimeZoneName()
  const [search] = useFilters()
  // The column shows the time that counts for the selection, not the length of the whole broadcast.
  const sort = search['sort']?.replace('seconds', 'countedSeconds')
  // A host's total includes time on air in other people's rooms, so the list must have those broadcasts too.
  const listOptions = { sort, coHosted: owner ? true : undefined }
  const params = Object.fromEntries(
    Object.entries({ ...selection, end: undefined, ...listOptions }).flatMap(([name, value]) => (value ? [[name, value]] : [])),
  )
  const options = { ...paginationOptions, ...keepBroadcastsOf(selection) }
  const query = api.useInfiniteQuery(
    'get',
    '/v1/broadcasts',
    { params: { query: { ...params, include: 'requester', limit: 100, count: true } as object } },
    options,
  )
  const statisticColumn = (title: string, name: keyof NonNullable<Broadcast['statistics']>, sort?: string): TableColumn<Broadcast> => ({
    title,
    sort,
    className: 'number',
    cell: (broadcast) => {
      if (broadcast.status === 'live') {
        return <span className="quiet none">–</span>
      }
      const value = broadcast.statistics?.[name]
      const longestOwner = findLongestServingOwner(getKnownOwnerPeriods(broadcast))
      const countsForOtherOwner = owner !== undefined && longestOwner !== owner
      const countsAfterPeriod = !broadcast.totalsInRange
      if (typeof value !== 'number' || !(countsForOtherOwner || countsAfterPeriod)) {
        return <Quantity value={value} />
      }
      const note = countsForOtherOwner ? texts.countsToward(longestOwner) : texts.countsTowardEndDay
      return (
        <span className="quiet" title={note}>
          (<Quantity value={value} />)
          {name === 'totalViewers' && (
            <span className="line quiet">
              {texts.notCounted}
              <span className="visually-hidden">: {note}</span>
            </span>
          )}
        </span>
      )
    },
  })
  const hasOnAirTime = query.data && flattenPages(query.data).some(({ onAirSeconds }) => onAirSeconds !== null)
  const onAirColumn: TableColumn<Broadcast> = {
    title: onAir.time,
    className: 'number time',
    cell: (broadcast) => <OnAirCell broadcast={broadcast} selection={selection} />,
  }
  const columns: readonly TableColumn<Broadcast>[] = [
    {
      title: rooms.room,
      className: 'stacked',
      cell: ({ roomId, roomName, life }) => <RoomLink roomId={roomId} name={roomName} life={life} />,
    },
    {
      title: trail.start,
      className: 'recent',
      sort: '-startedAt',
      cell: ({ startedAt, startedWithin }) => <TimeOrRange at={startedAt} within={startedWithin} isRelative />,
    },
    {
      title: trail.end,
      className: 'recent corner badge-only',
      cell: (broadcast) => <EndCell broadcast={broadcast} />,
    },
    {
      title: texts.duration,
      className: 'number time',
      sort: '-seconds',
      cell: (broadcast) => {
        const { status, seconds, secondsAtLeast, includesIdleTime, overlapsGap } = broadcast
        const counted = broadcast.ownerSeconds ?? broadcast.secondsInRange!
        const isLowerBound = status === 'ended' && seconds === null
        const isPartlyCounted = status === 'ended' && Math.round(secondsAtLeast) !== Math.round(counted)
        const length = duration(secondsAtLeast)
        return (
          <>
            <Quantity value={counted} isLowerBound={isLowerBound} isDuration />
            {isPartlyCounted && <span className="line quiet">{texts.ofTotal(isLowerBound ? `${texts.atLeast} ${length}` : length)}</span>}
            {overlapsGap && <span className="line unsure range">{coverage.overlapsGap}</span>}
            {includesIdleTime && (
              <span className="line quiet" title={texts.openTimeNote}>
                {texts.includesIdleTime}
              </span>
            )}
          </>
        )
      },
    },
    ...(hasOnAirTime ? [onAirColumn] : []),
    {
      title: fields.owner,
      className: 'account',
      cell: (broadcast) => <OwnersCell broadcast={broadcast} selectedOwner={owner} />,
    },
    statisticColumn(fields.totalViewers, 'totalViewers', '-viewers'),
    { ...statisticColumn(fields.totalGiftsSent, 'totalGiftsSent'), className: 'number secondary extra' },
    statisticColumn(fields.totalGiftCoins, 'totalGiftCoins', '-coins'),
    { ...statisticColumn(fields.totalLikesReceived, 'totalLikesReceived'), className: 'number secondary extra' },
  ]
  return (
    <Section
      title={title}
      description={owner && hasOnAirTime && onAir.listOfOwner(owner)}
      actions={
        <DownloadLink
          kind="plain"
          label={texts.exports.broadcasts}
          href={toCsvUrl('/v1/broadcasts', selection, { ...listOptions, zone })}
        />
      }
    >
      <PagedTable
        label={title}
        columns={columns}
        query={query}
        keyOf={keyOf}
        sort="-startedAt"
        pageSize={pageSize}
        total={getExactTotal(query.data)}
        emptyText={texts.empty}
        hasDownload
        searchHint={texts.searchHint}
      />
    </Section>
  )
}
