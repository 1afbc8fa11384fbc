import { formatCsvRow } from '#formats'
import type { Broadcast } from '#room'

const columns: { readonly [name: string]: (broadcast: Broadcast) => unknown } = {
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
}

/** Yields a header line and one line per broadcast. An unknown value is an empty cell. */
export async function* broadcastsToCsv(
  pages: AsyncIterable<readonly Broadcast[]> | Iterable<readonly Broadcast[]>,
  withByteOrderMark = false,
): AsyncGenerator<string> {
  yield `${withByteOrderMark ? '\uFEFF' : ''}${formatCsvRow(Object.keys(columns))}`
  for await (const page of pages) {
    for (const broadcast of page) {
      yield formatCsvRow(Object.values(columns).map((readCell) => readCell(broadcast)))
    }
  }
}
