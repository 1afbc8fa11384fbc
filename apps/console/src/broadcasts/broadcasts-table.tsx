import { keepPreviousData } from '@tanstack/react-query'
import { getKnownOwnerPeriods, findLongestOwner } from '#room'
import { addressOf, api, type Schemas } from '../api/client.js'
import { paged } from '../api/pages.js'
import { useFilters } from '../parts/filters.js'
import { Section } from '../parts/page.js'
import { Badge, RoomLink } from '../parts/small.js'
import { PagedTable, type Column } from '../parts/table.js'
import { useTexts } from '../preferences/preferences.js'
import { Bound } from '../room/parts.js'
import { clockOf, Figure, Owner, type Selection } from './sums.js'

type Broadcast = Schemas['Broadcast']

/** Seconds of a broadcast that the sums of a selection have: those within it, of the owner that is asked for. */
const countedOf = (broadcast: Broadcast, { from, to, owner }: Selection): number => {
  const [begin, end] = [Date.parse(from), Date.parse(to)]
  const times = getKnownOwnerPeriods(broadcast).filter(({ account }) => owner === undefined || account === owner)
  return times.reduce((sum, time) => sum + Math.max(0, Math.min(time.to ?? end, end) - Math.max(time.from, begin)), 0) / 1000
}

const keyOf = ({ roomId, life }: Broadcast) => `${roomId} ${life}`

/** The selected broadcasts one by one, with what each adds to the sums. */
export const BroadcastsTable = ({ title, selection }: { readonly title: string; readonly selection: Selection }) => {
  const { broadcasts: texts, rooms, trail, fields, csv } = useTexts()
  const { to, owner } = selection
  const [{ sort }] = useFilters()
  const asked = Object.fromEntries(Object.entries({ ...selection, sort }).flatMap(([name, value]) => (value ? [[name, value]] : [])))
  const options = { ...paged, placeholderData: keepPreviousData }
  const query = api.useInfiniteQuery('get', '/v1/broadcasts', { params: { query: { ...asked, limit: 100 } as object } }, options)
  const statistic = (title: string, name: keyof NonNullable<Broadcast['statistics']>, sort?: string): Column<Broadcast> => ({
    title,
    sort,
    className: 'number',
    cell: (broadcast) => {
      if (broadcast.status === 'live') {
        return <span className="quiet">–</span>
      }
      const value = broadcast.statistics?.[name]
      const leader = findLongestOwner(getKnownOwnerPeriods(broadcast))
      const ended = broadcast.endedAt ?? broadcast.endedWithin?.by
      const elsewhere = owner !== undefined && leader !== owner ? texts.countsFor(leader) : ended && ended >= to && texts.countsLater
      if (!elsewhere || typeof value !== 'number') {
        return <Figure value={value} />
      }
      return (
        <span className="quiet">
          (<Figure value={value} />){name === 'totalViewers' && <span className="line">{elsewhere}</span>}
        </span>
      )
    },
  })
  const columns: readonly Column<Broadcast>[] = [
    { title: rooms.room, cell: ({ roomId, roomName, life }) => <RoomLink roomId={roomId} name={roomName} life={life} /> },
    {
      title: trail.since,
      className: 'recent',
      sort: '-startedAt',
      cell: ({ startedAt, startedWithin }) => <Bound at={startedAt} within={startedWithin} isAgo />,
    },
    {
      title: trail.until,
      className: 'recent',
      cell: ({ status, endedAt, endedWithin }) =>
        status === 'live' ? <Badge tone="good">{texts.live}</Badge> : <Bound at={endedAt} within={endedWithin} isAgo />,
    },
    {
      title: texts.time,
      className: 'number time',
      sort: '-seconds',
      cell: (broadcast) => {
        const { status, seconds, secondsAtLeast } = broadcast
        const counted = countedOf(broadcast, selection)
        const isLowerBound = status === 'ended' && seconds === null
        const isPartlyCounted = status === 'ended' && Math.round(secondsAtLeast) !== Math.round(counted)
        const length = clockOf(Math.round(secondsAtLeast))
        return (
          <>
            <Figure value={Math.round(counted)} isLeast={isLowerBound} isTime />
            {isPartlyCounted && <span className="line quiet">{texts.of(isLowerBound ? texts.atLeast(length) : length)}</span>}
          </>
        )
      },
    },
    {
      title: fields.owner,
      cell: ({ owners }) =>
        owners.length === 0 ? (
          <Owner account={null} />
        ) : (
          owners.map(({ account, since, seconds }) => (
            <span key={`${since} ${account}`} className="line">
              <Owner account={account} />
              {owners.length > 1 && seconds !== null && <span className="quiet"> {clockOf(Math.round(seconds))}</span>}
            </span>
          ))
        ),
    },
    statistic(fields.totalViewers, 'totalViewers', '-viewers'),
    statistic(fields.totalGiftsSent, 'totalGiftsSent'),
    statistic(fields.totalGiftCoins, 'totalGiftCoins', '-coins'),
    statistic(fields.totalLikesReceived, 'totalLikesReceived'),
  ]
  return (
    <Section
      title={title}
      actions={
        <a href={addressOf(`/v1/broadcasts?${new URLSearchParams({ ...asked, format: 'csv', bom: 'true' })}`)} download="broadcasts.csv">
          {csv}
        </a>
      }
    >
      <PagedTable label={title} columns={columns} query={query} keyOf={keyOf} sort="-startedAt" none={texts.none} />
    </Section>
  )
}
