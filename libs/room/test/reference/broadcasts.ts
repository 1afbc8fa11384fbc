import type { RecordedFact, Statistics } from '../../src/index.js'
import { findCallbacksAfterEnd, getEffectiveTime, getLowerBound, buildSteps } from './lives.js'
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

const getSecondsBetween = (since: string | null, until: string | null): number | null =>
  since && until ? (new Date(until).getTime() - new Date(since).getTime()) / 1000 : null

/** An independent implementation of `buildBroadcasts`. Time that is known only within bounds belongs to no owner and is not counted. */
export const referenceBroadcasts = (facts: readonly RecordedFact[]): ReferenceBroadcast[] => {
  const steps = buildSteps(facts)
  const items = buildTrailItems(steps)
  const lives = [...new Set(steps.map(({ life }) => life))].filter((life) => life > 0)
  /** The broadcast's create was moved after a destroy, and its own end was not reported. Nothing later shows the room. */
  const mayHaveOwnDestroy = (life: number): boolean => {
    const [create, ...others] = steps.filter((step) => step.life === life && !step.isAfterDestroy && step.fact.data.exists !== false)
    const destroy = others.find(({ fact }) => fact.type === 'RoomDestroyed')
    const isEndUnreported = destroy ? destroy.fact.metadata.source === 'reconciliation' : lives.includes(life + 1)
    const isMoved = create?.fact.type === 'RoomCreated' && create.time !== getEffectiveTime(create.fact)
    return isMoved && isEndUnreported && others.every((step) => step === destroy || step.time === create.time)
  }
  return lives.map((life): ReferenceBroadcast => {
    const lifeSteps = steps.filter(
      (step) => step.life === life && !step.isAfterDestroy && !(step.fact.type === 'RoomObserved' && !step.fact.data.exists),
    )
    const first = lifeSteps[0]!
    const destroy = lifeSteps.find(({ fact }) => fact.type === 'RoomDestroyed')
    const next = steps.find((step) => step.beginsLife && step.life === life + 1)
    const hasCreateEvent = first.fact.type === 'RoomCreated'
    const lastAbsence = steps
      .slice(0, steps.indexOf(first))
      .findLast(({ fact }) => fact.type === 'RoomDestroyed' || (fact.type === 'RoomObserved' && !fact.data.exists))
    const lastStep = lifeSteps.filter((step) => step !== destroy).at(-1)
    const isEndFoundByCheck = destroy?.fact.metadata.source === 'reconciliation'
    const isDestroyLost = !destroy && next !== undefined
    const endedWithin = isEndFoundByCheck
      ? { after: lastStep ? getLowerBound(destroy, lastStep.time) : null, by: destroy.time }
      : isDestroyLost
        ? { after: lastStep!.time, by: next.time }
        : undefined
    const startedAt = hasCreateEvent ? first.time : null
    const endedAt = endedWithin ? null : (destroy?.time ?? null)
    const owners: ReferenceBroadcast['owners'] = []
    const addPeriod = (account: string | null, since: string | null, until: string | null, keepIfEmpty = false) => {
      if (!since || !until || since < until || keepIfEmpty) {
        owners.push({ account, since, until, seconds: getSecondsBetween(since, until) })
      }
    }
    const lifeItems = items.filter((item) => item.life === life)
    lifeItems.forEach((item, i) => {
      const before = lifeItems[i - 1]
      const knownSince = item.since ?? item.sinceWithin!.by
      const isPredecessor = lifeItems[i + 1]?.eventId === item.eventId
      const isOwnerAtDiscovery = !before && !startedAt && knownSince === first.time && !isPredecessor
      const since = isOwnerAtDiscovery ? item.since : knownSince
      const unownedSince = before ? (before.until ?? before.untilWithin?.after ?? null) : startedAt
      if (!isOwnerAtDiscovery) {
        addPeriod(
          null,
          unownedSince,
          since,
          (since === startedAt || item.link === 'gap') && facts.find(({ id }) => id === item.eventId)!.metadata.source === 'reconciliation',
        )
      }
      addPeriod(item.to, since, item.until ?? item.untilWithin?.after ?? null, item === lifeItems.at(-1) && item.untilWithin !== undefined)
    })
    if (lifeItems.length === 0) {
      addPeriod(null, startedAt, endedAt)
    }
    const destroyFacts = steps
      .filter(({ fact, life: stepLife }) => stepLife === life && fact.type === 'RoomDestroyed')
      .map(({ fact }) => fact)
    const destroyWithCause = destroyFacts.find((fact) => fact.type === 'RoomDestroyed' && fact.data.cause !== null)
    const names = lifeSteps
      .flatMap(({ fact: { data } }) => [data, 'lastInfo' in data && data.lastInfo, 'info' in data && data.info])
      .flatMap((info) => (info && 'roomName' in info ? [info.roomName as string] : []))
    const cause =
      destroyFacts.map((fact) => (fact.type === 'RoomDestroyed' ? fact.data.cause : null)).find((value) => value !== null) ?? null
    return {
      life,
      roomName: names.at(-1) ?? null,
      status: destroy || next ? 'ended' : 'live',
      startedAt,
      ...(!hasCreateEvent && { startedWithin: { after: life > 1 ? (lastAbsence?.time ?? null) : null, by: first.time } }),
      endedAt,
      ...(endedWithin && { endedWithin }),
      seconds: getSecondsBetween(startedAt, endedAt),
      cause: destroy ? cause : next ? 'Superseded' : null,
      owners,
      statistics: destroyWithCause?.type === 'RoomDestroyed' ? (destroyWithCause.data.statistics ?? null) : null,
      uncertain:
        !hasCreateEvent ||
        endedWithin !== undefined ||
        findCallbacksAfterEnd(steps, life).length > 0 ||
        mayHaveOwnDestroy(life + 1) ||
        owners.some(({ account, since: from }) => account === null || from === null),
    }
  })
}

const quarterHourMs = 900_000
/** Creates a function that returns the date of a time in `zone`. It caches dates by quarter hour, because formatting a date is slow. */
const createDateFormatter = (zone: string): ((time: number) => string) => {
  const format = new Intl.DateTimeFormat('en-CA', { timeZone: zone, year: 'numeric', month: '2-digit', day: '2-digit' })
  const dates = new Map<number, string>()
  return (time) => {
    const key = Math.floor(time / quarterHourMs)
    const date = dates.get(key) ?? format.format(time)
    dates.set(key, date)
    return date
  }
}
const dateFormatterByZone = new Map<string, (time: number) => string>()

type Span = { account: string | null; since: number; until: number }
type SummarizedBroadcast = ReferenceBroadcast & { roomId: string; onAir: Span[] | null; hasWarnings?: boolean; overlapsGap?: boolean }
type SummaryOptions = {
  by: string
  zone: string
  from: number
  to: number
  now: number
  owner?: string | readonly string[] | undefined
  minSeconds?: number | undefined
}

/** Returns the number of milliseconds that at least one span covers. Overlaps count once. */
const sumCoveredMs = (spans: readonly Omit<Span, 'account'>[]): number => {
  const edges = [...new Set(spans.flatMap(({ since, until }) => [since, until]))].toSorted((a, b) => a - b)
  const isCovered = (time: number) => spans.some(({ since, until }) => since <= time && time < until)
  return edges.slice(1).reduce((total, edge, index) => total + (isCovered(edges[index]!) ? edge - edges[index]! : 0), 0)
}

/**
 * An independent implementation of the broadcast summary. Time is credited to the owner at that time, and statistics to the longest owner
 * and the day of the broadcast's last moment. Days are split at local midnight, which falls on a quarter hour in every time zone.
 */
export const referenceTotals = (
  rows: readonly SummarizedBroadcast[],
  { by, zone, from, to, now, owner, minSeconds = 0 }: SummaryOptions,
) => {
  const formatDate = dateFormatterByZone.get(zone) ?? createDateFormatter(zone)
  dateFormatterByZone.set(zone, formatDate)
  const byOwner = by.startsWith('owner')
  const byDay = by.endsWith('day')
  type Group = {
    open: Span[]
    onAir: Map<unknown, Span[]>
    counted: Set<SummarizedBroadcast>
    /** The counted broadcasts, and those in which the group's account was only on air. */
    involved: Set<SummarizedBroadcast>
    doubted: Set<SummarizedBroadcast>
    ended: ReferenceBroadcast[]
    day: string
    account: string | null
  }
  const groups = new Map<string | null, Group>()
  const getOrCreateGroup = (row: SummarizedBroadcast, account: string | null, time: number): Group => {
    const day = byDay ? formatDate(time) : ''
    const key = { owner: account, room: row.roomId, day, 'owner-day': `${day}/${account ?? ''}` }[by] as string | null
    const group = groups.get(key) ?? {
      open: [],
      onAir: new Map(),
      counted: new Set(),
      involved: new Set(),
      doubted: new Set(),
      ended: [],
      day,
      account,
    }
    groups.set(key, group)
    return group
  }
  /** Clips a span to the query range and splits it at midnight. An empty span counts on its own day. */
  const splitSpan = ({ account, since, until }: Span): Span[] => {
    const pieces: Span[] = []
    for (let time = Math.max(since, from); time < to && (time < until || time === since);) {
      const next = Math.min(until, to, byDay ? (Math.floor(time / quarterHourMs) + 1) * quarterHourMs : Infinity)
      const previous = pieces.at(-1)
      if (previous && formatDate(previous.since) === formatDate(time)) {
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
  const isWanted = ({ account }: Pick<Span, 'account'>) => owner === undefined || [owner].flat().includes(account!)

  for (const row of rows) {
    const startMs = Date.parse(row.startedAt ?? row.startedWithin!.by)
    const earliestEnd = row.endedAt ?? row.endedWithin?.after
    const endMs = Math.max(startMs, row.status === 'live' ? now : earliestEnd ? Date.parse(earliestEnd) : startMs)
    const end = Date.parse(row.endedAt ?? row.endedWithin?.by ?? '')
    const ownerSpans = row.owners
      .map((period) => {
        const since = period.since ? Date.parse(period.since) : startMs
        // The current owner of a live broadcast is an owner even if the ownership is dated after `now`.
        const openEnd = row.status === 'live' ? Math.max(since, endMs) : endMs
        return { account: period.account, since, until: period.until ? Date.parse(period.until) : openEnd }
      })
      // Drop empty periods that have no known owner.
      .filter(({ account, since, until }) => since < until || (since === until && account !== null))
    const broadcastSpans = [{ account: null, since: startMs, until: endMs }]
    const openSpans = (byOwner || owner !== undefined) && ownerSpans.length > 0 ? ownerSpans : broadcastSpans
    const isTooShort = endMs - startMs < minSeconds * 1000
    const mayBeLonger = end > endMs || row.startedWithin?.after !== row.startedWithin?.by
    if (isTooShort ? mayBeLonger : row.uncertain) {
      const spans = [...openSpans, ...((byOwner && row.onAir) || [])].filter(isWanted)
      const lastMoments = spans
        .filter(({ until }) => end > endMs && until >= endMs)
        .map((span) => ({ ...span, since: end - 1, until: end }))
      for (const piece of [...spans, ...lastMoments].flatMap(splitSpan)) {
        getOrCreateGroup(row, piece.account, piece.since).doubted.add(row)
      }
    }
    if (isTooShort) {
      continue
    }
    for (const piece of openSpans.filter(isWanted).flatMap(splitSpan)) {
      const group = getOrCreateGroup(row, piece.account, piece.since)
      group.open.push(piece)
      group.counted.add(row)
      group.involved.add(row)
    }

    // An account's overlaps count once across all rooms. Otherwise, overlaps count once within each broadcast.
    const onAir = byOwner
      ? row.onAir?.filter(isWanted)
      : openSpans.some(isWanted)
        ? row.onAir?.filter(({ since, until }) => since < until)
        : []
    for (const piece of (onAir ?? []).flatMap(splitSpan)) {
      const { onAir: spans, involved } = getOrCreateGroup(row, piece.account, piece.since)
      if (byOwner) {
        involved.add(row)
      }
      const scope = byOwner ? 'all rooms' : row
      spans.set(scope, [...(spans.get(scope) ?? []), piece])
    }

    if (!(end > from && end <= to)) {
      continue
    }
    const spansByOwner = Map.groupBy(ownerSpans, ({ account }) => account)
    const longestOwner = [...spansByOwner]
      .map(([account, spans]) => ({ account, ms: spans.reduce((ms, { since, until }) => ms + until - since, 0) }))
      .reduce<{ account: string | null; ms: number }>((best, candidate) => (candidate.ms > best.ms ? candidate : best), {
        account: null,
        ms: -1,
      }).account
    if (isWanted({ account: longestOwner })) {
      getOrCreateGroup(row, longestOwner, end - 1).ended.push(row)
    }
  }
  const sumStatistic = (ended: ReferenceBroadcast[], name: keyof Statistics) =>
    ended.reduce((sum, { statistics }) => sum + (statistics?.[name] ?? 0), 0)
  return [...groups].map(([key, { open, onAir, counted, involved, doubted, ended, day, account }]) => ({
    key,
    ...(by === 'owner-day' && { day, account }),
    broadcasts: counted.size,
    seconds: open.reduce((ms, { since, until }) => ms + until - since, 0) / 1000,
    ...(byOwner && { distinctSeconds: sumCoveredMs(open) / 1000 }),
    onAirSeconds: [...onAir.values()].reduce((ms, spans) => ms + sumCoveredMs(spans), 0) / 1000,
    viewers: sumStatistic(ended, 'totalViewers'),
    giftsSent: sumStatistic(ended, 'totalGiftsSent'),
    giftCoins: sumStatistic(ended, 'totalGiftCoins'),
    giftSenders: sumStatistic(ended, 'totalUniqueGiftSenders'),
    likes: sumStatistic(ended, 'totalLikesReceived'),
    withoutStatistics: ended.filter(({ statistics }) => !statistics).length,
    uncertain: doubted.size,
    withIdleTime: [...counted].filter(({ cause }) => cause === 'DestroyBySystem').length,
    withoutOnAir: [...counted].filter((row) => row.onAir === null).length,
    stillOpen: [...counted].filter(({ status }) => status === 'live').length,
    withOnAirWarnings: [...involved].filter(({ hasWarnings }) => hasWarnings).length,
    withGaps: [...involved].filter(({ overlapsGap }) => overlapsGap).length,
    withSeveralOwners: [...counted].filter(({ owners }) => new Set(owners.flatMap(({ account }) => account ?? [])).size > 1).length,
  }))
}
