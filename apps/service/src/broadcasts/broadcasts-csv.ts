import { writeCsvTable, type CsvColumns, type CsvOptions } from '#formats'
import { formatReasonCell, type Broadcast } from '#room'

const columns: CsvColumns<Broadcast> = {
  roomId: ({ roomId }) => roomId,
  life: ({ life }) => life,
  roomName: ({ roomName }) => roomName,
  status: ({ status }) => status,
  startedAt: ({ startedAt }) => startedAt,
  startedAfter: ({ startedWithin }) => startedWithin?.after,
  startedBy: ({ startedWithin }) => startedWithin?.by,
  endedAt: ({ endedAt }) => endedAt,
  endedAfter: ({ endedWithin }) => endedWithin?.after,
  endedBy: ({ endedWithin }) => endedWithin?.by,
  seconds: ({ seconds }) => seconds,
  cause: ({ cause }) => cause,
  owners: ({ owners }) => owners.map(({ account, seconds }) => `${account ?? 'not known'}: ${seconds ?? 'not known'}`).join('; '),
  viewers: ({ statistics }) => statistics?.totalViewers,
  giftsSent: ({ statistics }) => statistics?.totalGiftsSent,
  giftCoins: ({ statistics }) => statistics?.totalGiftCoins,
  giftSenders: ({ statistics }) => statistics?.totalUniqueGiftSenders,
  likes: ({ statistics }) => statistics?.totalLikesReceived,
  statisticsSource: ({ statisticsSource }) => statisticsSource,
  uncertain: ({ uncertain }) => uncertain,
  recordedAt: ({ recordedAt }) => recordedAt,
  secondsAtLeast: ({ secondsAtLeast }) => secondsAtLeast,
  secondsInRange: ({ secondsInRange }) => secondsInRange,
  totalsInRange: ({ totalsInRange }) => totalsInRange,
  includesIdleTime: ({ includesIdleTime }) => includesIdleTime,
  onAirSeconds: ({ onAirSeconds }) => onAirSeconds,
  onAir: ({ onAir }) => onAir?.map(({ account, seconds }) => `${account}: ${seconds}`).join('; '),
  onAirWarnings: ({ onAirWarnings }) => onAirWarnings.join('; '),
  overlapsGap: ({ overlapsGap }) => overlapsGap,
  ending: ({ ending }) => ending?.kind,
  actorKind: ({ ending }) => ending?.actor?.kind,
  actorId: ({ ending }) => ending?.actor?.id,
  requestedBy: ({ ending }) => ending?.requestedBy?.id,
  requestedByName: ({ ending }) => ending?.requestedBy?.name,
  onBehalfOf: ({ ending }) => ending?.requestedBy?.onBehalfOf,
  reason: ({ ending }) => formatReasonCell(ending ?? {}),
  operationId: ({ ending }) => ending?.operationId,
  attribution: ({ ending }) => ending?.attribution,
  category: ({ category }) => category?.join('; '),
  ownerSeconds: ({ ownerSeconds }) => ownerSeconds,
  ownerHasTotals: ({ ownerHasTotals }) => ownerHasTotals,
  isTakedown: ({ isTakedown }) => isTakedown,
  afterTakeover: ({ ending }) => ending && ending.afterTakeover === true,
  endingImported: ({ ending }) => ending && ending.imported === true,
  ownerOnAirSeconds: ({ ownerOnAirSeconds }) => ownerOnAirSeconds,
  isCoHosted: ({ isCoHosted }) => isCoHosted,
}

/** A co-host's file is passed to that co-host, who must not learn another host's earnings, guests, or takedowns from it. */
const coHostColumns = new Set([
  'roomId',
  'life',
  'roomName',
  'status',
  'startedAt',
  'startedAfter',
  'startedBy',
  'endedAt',
  'endedAfter',
  'endedBy',
  'seconds',
  'owners',
  'uncertain',
  'recordedAt',
  'secondsAtLeast',
  'secondsInRange',
  'onAirWarnings',
  'overlapsGap',
  'ownerSeconds',
  'ownerHasTotals',
  'ownerOnAirSeconds',
  'isCoHosted',
])

const visibleColumns: CsvColumns<Broadcast> = Object.fromEntries(
  Object.entries(columns).map(([name, read]) => [
    name,
    coHostColumns.has(name) ? read : (broadcast: Broadcast) => (broadcast.isCoHosted ? undefined : read(broadcast)),
  ]),
)

/** Yields a header line and one line per broadcast. An unknown value is an empty cell. */
export const broadcastsToCsv = (broadcasts: AsyncIterable<Broadcast> | Iterable<Broadcast>, options?: CsvOptions): AsyncGenerator<string> =>
  writeCsvTable(visibleColumns, broadcasts, options)
