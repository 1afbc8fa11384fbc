import type { RecordedFact, Statistics } from '../../src/index.js'
import { getLowerBound, buildSteps } from './lives.js'
import { buildTrailItems, type ReferenceBounds } from './owners.js'

export interface ReferenceBroadcast {
  life: number
  roomName: string | null
  status: string
  startedAt: string | null
  startedWithin?: ReferenceBounds
  endedAt: string | null
  endedWithin?: ReferenceBounds
  seconds: number | null
  cause: string | null
  owners: { account: string | null; since: string | null; until: string | null; seconds: number | null }[]
  statistics: Statistics | null
  uncertain: boolean
}

const seconds = (since: string | null, until: string | null): number | null =>
  since && until ? (new Date(until).getTime() - new Date(since).getTime()) / 1000 : null

/** An independent implementation of `buildBroadcasts`. Time that is known only within bounds belongs to no owner and is not counted. */
export const referenceBroadcasts = (facts: readonly RecordedFact[]): ReferenceBroadcast[] => {
  const steps = buildSteps(facts)
  const items = buildTrailItems(steps)
  const lives = [...new Set(steps.map(({ life }) => life))].filter((life) => life > 0)
  return lives.map((life): ReferenceBroadcast => {
    const own = steps.filter((step) => step.life === life && !step.after && !(step.fact.type === 'RoomObserved' && !step.fact.data.exists))
    const first = own[0]!
    const destroy = own.find(({ fact }) => fact.type === 'RoomDestroyed')
    const next = steps.find((step) => step.begins && step.life === life + 1)
    const isSeen = first.fact.type === 'RoomCreated'
    const gone = steps
      .slice(0, steps.indexOf(first))
      .findLast(({ fact }) => fact.type === 'RoomDestroyed' || (fact.type === 'RoomObserved' && !fact.data.exists))
    const lastHeard = own.filter((step) => step !== destroy).at(-1)
    const isFound = destroy?.fact.metadata.source === 'reconciliation'
    const isLost = !destroy && next !== undefined && lastHeard!.time < next.time
    const endedWithin = isFound
      ? { after: lastHeard ? getLowerBound(destroy, lastHeard.time) : null, by: destroy.time }
      : isLost
        ? { after: lastHeard!.time, by: next.time }
        : undefined
    const startedAt = isSeen ? first.time : null
    const endedAt = endedWithin ? null : (destroy?.time ?? next?.time ?? null)
    const owners: ReferenceBroadcast['owners'] = []
    const put = (account: string | null, since: string | null, until: string | null, nothingMore = false) => {
      if (!since || !until || since < until || nothingMore) {
        owners.push({ account, since, until, seconds: seconds(since, until) })
      }
    }
    const mine = items.filter((item) => item.life === life)
    mine.forEach((item, i) => {
      const before = mine[i - 1]
      const knownSince = item.since ?? item.sinceWithin!.by
      const isPredecessor = mine[i + 1]?.eventId === item.eventId
      const opensRecord = !before && !startedAt && knownSince === first.time && !isPredecessor
      const since = opensRecord ? item.since : knownSince
      const free = before ? (before.until ?? before.untilWithin?.after ?? null) : startedAt
      if (!opensRecord) {
        put(null, free, since)
      }
      put(item.to, since, item.until ?? item.untilWithin?.after ?? null, item === mine.at(-1) && item.untilWithin !== undefined)
    })
    if (mine.length === 0) {
      put(null, startedAt, endedAt)
    }
    const causes = steps.filter(({ fact, life: one }) => one === life && fact.type === 'RoomDestroyed').map(({ fact }) => fact)
    const told = causes.find((fact) => fact.type === 'RoomDestroyed' && fact.data.cause !== null)
    const names = own
      .flatMap(({ fact: { data } }) => [data, 'lastInfo' in data && data.lastInfo, 'info' in data && data.info])
      .flatMap((said) => (said && 'roomName' in said ? [said.roomName as string] : []))
    const cause = causes.map((fact) => (fact.type === 'RoomDestroyed' ? fact.data.cause : null)).find((said) => said !== null) ?? null
    return {
      life,
      roomName: names.at(-1) ?? null,
      status: destroy || next ? 'ended' : 'live',
      startedAt,
      ...(!isSeen && { startedWithin: { after: life > 1 ? (gone?.time ?? null) : null, by: first.time } }),
      endedAt,
      ...(endedWithin && { endedWithin }),
      seconds: seconds(startedAt, endedAt),
      cause: destroy ? cause : next ? 'Superseded' : null,
      owners,
      statistics: told?.type === 'RoomDestroyed' ? (told.data.statistics ?? null) : null,
      uncertain: !isSeen || endedWithin !== undefined || owners.some(({ account, since: from }) => account === null || from === null),
    }
  })
}

const quarter = 900_000
/** Creates a function that returns the date of a time in `zone`. It caches dates by quarter hour, because formatting a date is slow. */
const createDateFormatter = (zone: string): ((time: number) => string) => {
  const format = new Intl.DateTimeFormat('en-CA', { timeZone: zone, year: 'numeric', month: '2-digit', day: '2-digit' })
  const dates = new Map<number, string>()
  return (time) => {
    const key = Math.floor(time / quarter)
    const date = dates.get(key) ?? format.format(time)
    dates.set(key, date)
    return date
  }
}
const dateFormatterByZone = new Map<string, (time: number) => string>()

type Span = { account: string | null; since: number; until: number }
type SummarizedBroadcast = ReferenceBroadcast & { roomId: string; onAir: Span[] | null }
type SummaryOptions = {
  by: string
  zone: string
  from: number
  to: number
  now: number
  owner?: string | undefined
  minSeconds?: number | undefined
}

/** Cuts time at every start and end, and adds up the pieces that any span covers. */
const coveredMs = (spans: readonly Omit<Span, 'account'>[]): number => {
  const cuts = [...new Set(spans.flatMap(({ since, until }) => [since, until]))].toSorted((a, b) => a - b)
  const isCovered = (time: number) => spans.some(({ since, until }) => since <= time && time < until)
  return cuts.slice(1).reduce((total, cut, index) => total + (isCovered(cuts[index]!) ? cut - cuts[index]! : 0), 0)
}

/**
 * An independent implementation of the broadcast summary. Time is credited to the owner at that time, and statistics to the longest owner
 * and the day of the broadcast's last moment. Days are split at local midnight, which falls on a quarter hour in every time zone.
 */
export const referenceTotals = (
  rows: readonly SummarizedBroadcast[],
  { by, zone, from, to, now, owner, minSeconds = 0 }: SummaryOptions,
) => {
  const dateOf = dateFormatterByZone.get(zone) ?? createDateFormatter(zone)
  dateFormatterByZone.set(zone, dateOf)
  const byOwner = by.startsWith('owner')
  const byDay = by.endsWith('day')
  type Group = {
    open: Span[]
    onAir: Map<unknown, Span[]>
    counted: Set<SummarizedBroadcast>
    ended: ReferenceBroadcast[]
    day: string
    account: string | null
  }
  const groups = new Map<string | null, Group>()
  const groupOf = (row: SummarizedBroadcast, account: string | null, time: number): Group => {
    const day = byDay ? dateOf(time) : ''
    const key = { owner: account, room: row.roomId, day, 'owner-day': `${day}/${account ?? ''}` }[by] as string | null
    const group = groups.get(key) ?? { open: [], onAir: new Map(), counted: new Set(), ended: [], day, account }
    groups.set(key, group)
    return group
  }
  /** Cuts a span to the range and at midnight. An empty span counts on its own day. */
  const splitSpan = ({ account, since, until }: Span): Span[] => {
    const pieces: Span[] = []
    for (let time = Math.max(since, from); time < to && (time < until || time === since);) {
      const next = Math.min(until, to, byDay ? (Math.floor(time / quarter) + 1) * quarter : Infinity)
      const previous = pieces.at(-1)
      if (previous && dateOf(previous.since) === dateOf(time)) {
        previous.until = next
      } else {
        pieces.push({ account, since: time, until: next })
      }
      if (next <= time) {
        break
      }
      time = next
    }
    return pieces
  }
  const isWanted = ({ account }: Span) => owner === undefined || account === owner

  for (const row of rows) {
    const begun = Date.parse(row.startedAt ?? row.startedWithin!.by)
    const over = row.endedAt ?? row.endedWithin?.after
    const ended = Math.max(begun, row.status === 'live' ? now : over ? Date.parse(over) : begun)
    if (minSeconds > 0 && ended - begun < minSeconds * 1000) {
      continue
    }
    const stretches = row.owners
      .map((period) => {
        const since = period.since ? Date.parse(period.since) : begun
        // The current owner of a live broadcast is an owner even if the ownership is dated after `now`.
        const openEnd = row.status === 'live' ? Math.max(since, ended) : ended
        return { account: period.account, since, until: period.until ? Date.parse(period.until) : openEnd }
      })
      // Drop empty periods that have no known owner.
      .filter(({ account, since, until }) => since < until || (since === until && account !== null))
    const whole = [{ account: null, since: begun, until: ended }]
    const open = (byOwner || owner !== undefined) && stretches.length > 0 ? stretches : whole
    for (const piece of open.filter(isWanted).flatMap(splitSpan)) {
      const group = groupOf(row, piece.account, piece.since)
      group.open.push(piece)
      group.counted.add(row)
    }

    // An account's overlaps count once across all rooms. Otherwise, overlaps count once within each broadcast.
    const onAir = byOwner ? row.onAir?.filter(isWanted) : open.some(isWanted) ? row.onAir?.filter(({ since, until }) => since < until) : []
    for (const piece of (onAir ?? []).flatMap(splitSpan)) {
      const { onAir: spans } = groupOf(row, piece.account, piece.since)
      const scope = byOwner ? 'all rooms' : row
      spans.set(scope, [...(spans.get(scope) ?? []), piece])
    }

    const end = Date.parse(row.endedAt ?? row.endedWithin?.by ?? '')
    if (!(end > from && end <= to)) {
      continue
    }
    const owned = Map.groupBy(stretches, ({ account }) => account)
    const longest = [...owned]
      .map(([account, all]) => ({ account, ms: all.reduce((ms, { since, until }) => ms + until - since, 0) }))
      .reduce<{ account: string | null; ms: number }>((most, one) => (one.ms > most.ms ? one : most), { account: null, ms: -1 }).account
    if (owner === undefined || longest === owner) {
      groupOf(row, longest, end - 1).ended.push(row)
    }
  }
  const total = (ended: ReferenceBroadcast[], name: keyof Statistics) =>
    ended.reduce((sum, { statistics }) => sum + (statistics?.[name] ?? 0), 0)
  return [...groups].map(([key, { open, onAir, counted, ended, day, account }]) => ({
    key,
    ...(by === 'owner-day' && { day, account }),
    broadcasts: counted.size,
    seconds: open.reduce((ms, { since, until }) => ms + until - since, 0) / 1000,
    ...(byOwner && { distinctSeconds: coveredMs(open) / 1000 }),
    onAirSeconds: [...onAir.values()].reduce((ms, spans) => ms + coveredMs(spans), 0) / 1000,
    viewers: total(ended, 'totalViewers'),
    giftsSent: total(ended, 'totalGiftsSent'),
    giftCoins: total(ended, 'totalGiftCoins'),
    giftSenders: total(ended, 'totalUniqueGiftSenders'),
    likes: total(ended, 'totalLikesReceived'),
    withoutStatistics: ended.filter(({ statistics }) => !statistics).length,
    uncertain: [...counted].filter(({ uncertain }) => uncertain).length,
    withIdleTime: [...counted].filter(({ cause }) => cause === 'DestroyBySystem').length,
    withoutOnAir: [...counted].filter((row) => row.onAir === null).length,
  }))
}
