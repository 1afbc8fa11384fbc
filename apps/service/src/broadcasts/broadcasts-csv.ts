import { writeCsvTable, type CsvColumns, type CsvOptions } from '#formats'
import type { Broadcast } from '#room'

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
}

/** Yields a header line and one line per broadcast. An unknown value is an empty cell. */
export const broadcastsToCsv = (broadcasts: AsyncIterable<Broadcast> | Iterable<Broadcast>, options?: CsvOptions): AsyncGenerator<string> =>
  writeCsvTable(columns, broadcasts, options)
