import { SeededRandom } from '../../../apps/sandbox/src/seeded-random.js'
import { generateBroadcast, giftCallbackType, type BroadcastPlan, type GeneratedCallback } from './broadcast.js'
import { buildAccount } from './names.js'

const minuteMs = 60_000
const hourMs = 60 * minuteMs
const dayMs = 24 * hourMs

export interface ActivityOptions {
  /** The number of hosts. Each adds roughly six callbacks a day, and the most popular hosts add many more. */
  readonly hosts: number
  readonly days: number
  /** The end of the last day, in Unix milliseconds. */
  readonly until: number
  /** Default: 1. */
  readonly seed?: number
  /** Includes the start of the broadcasts that are still live at `until`. Default: false, so every room ends up destroyed. */
  readonly includeLive?: boolean
  /** Includes one callback per gift. The statistics of a broadcast count its gifts either way. Default: true. */
  readonly includeGifts?: boolean
}

/** Returns a host's account and room ID. Rank 0 is the most popular host, who broadcasts every day. */
export const getHost = (rank: number): { readonly account: string; readonly roomId: string } => {
  const account = buildAccount('host', rank)
  return { account, roomId: rank % 2 === 0 ? `live_${account}` : String(880_000 + rank) }
}

/**
 * Generates the callbacks of a made-up live streaming application in time order, with one day in memory at a time. Each day depends only
 * on the seed, the number of hosts, and its distance from `until`. More `days` therefore add older history to the same recent days.
 */
export function* generateActivity(options: ActivityOptions): Generator<GeneratedCallback> {
  const { hosts, days, until, seed = 1, includeLive = false, includeGifts = true } = options
  let pending: GeneratedCallback[] = []
  for (let daysAgo = days; daysAgo > 0; daysAgo -= 1) {
    for (let rank = 0; rank < hosts; rank += 1) {
      const random = new SeededRandom(`${seed}:${daysAgo}:${rank}`)
      const plan = planBroadcast(options, daysAgo, rank, random)
      const callbacks = plan ? generateBroadcast(plan, random) : []
      if (includeLive || callbacks.every(({ time }) => time < until)) {
        pending.push(...callbacks.filter(({ body }) => includeGifts || body.CallbackCommand !== giftCallbackType))
      }
    }
    const dayEnd = until - (daysAgo - 1) * dayMs
    yield* pending.filter(({ time }) => time < dayEnd).toSorted((a, b) => a.time - b.time)
    pending = pending.filter(({ time }) => time >= dayEnd)
  }
}

/** Formats a callback as a line for `room-ledger import`. */
export const toImportLine = ({ body, time }: GeneratedCallback): string =>
  JSON.stringify({ body, receivedAt: new Date(time).toISOString() })

/** Returns undefined if the host takes the day off. */
const planBroadcast = (
  { hosts, until }: ActivityOptions,
  daysAgo: number,
  rank: number,
  random: SeededRandom,
): BroadcastPlan | undefined => {
  const popularity = 1 / Math.sqrt(rank + 1)
  if (!random.chance(0.4 + 0.6 * popularity)) {
    return undefined
  }
  const { account, roomId } = getHost(rank)
  // A host starts at about the same time each day, so one broadcast ends before the next. Most hosts prefer the later hours.
  const usualStart = 23 * hourMs * Math.sqrt(new SeededRandom(account).next())
  const start = until - daysAgo * dayMs + random.integer(usualStart, usualStart + hourMs)
  const pickCoHost = (): string => buildAccount(random.chance(0.3) ? 'host' : 'guest', random.rank(hosts))
  const usesNewRoomIds = rank % 5 === 4
  return {
    roomId: usesNewRoomIds ? `show-${rank}-${daysAgo}` : roomId,
    host: account,
    coHosts: Array.from({ length: random.integer(0, 2 + 12 * popularity) }, pickCoHost).filter((coHost) => coHost !== account),
    start,
    end: start + random.integer(20 * minuteMs, (2 + 3 * popularity) * hourMs),
    giftCount: random.integer(0, 4 + 120 * popularity ** 2),
    viewerCount: hosts * 100,
  }
}
