/**
 * The state of a room at a moment. Facts that report a value become spans of time, and a change that no callback reported is only known to
 * lie within bounds.
 */
import type { RecordedFact, RoomInfo } from './events.js'
import { isSameValue } from './evidence.js'
import { foldLife, foldOperations, findLastRecordedFact } from './room.js'
import {
  getReportedInfo,
  isReconciledDestroy,
  getChangeLowerBound,
  maxVendorClockLeadMs,
  summarizeFact,
  placeFacts,
  type FactSummary,
  type PlacedFact,
} from './timeline.js'
import { type Life, FullHistoryRequired, type RoomState, type TimeBounds } from './room-state.js'

/** From where one looks back. Times are RFC 3339 UTC with milliseconds, both inclusive; absent: now. */
export interface AsOf {
  /** Only events up to then, by the vendor's clock if it gave a time. */
  readonly at?: string | undefined
  /** Only events that were recorded by then. By time and not by revision: the clocks of two instances may differ. */
  readonly knownAt?: string | undefined
}

/** True if an event recorded then was known. */
export const wasRecordedAsOf = (recordedAt: string, { knownAt }: AsOf): boolean => knownAt === undefined || recordedAt <= knownAt

/** True if an event of that time had happened. */
export const hadOccurredAsOf = (time: string, { at }: AsOf): boolean => at === undefined || time <= at

/**
 * A field of which nobody knows what it was at the moment asked about: one of the candidates, which are in order.
 * @schemaName Uncertain
 */
export interface UncertainField extends TimeBounds {
  /** By its name in the history (`owner`, `roomName`, …), or `status`. */
  readonly field: string
  readonly candidates: readonly unknown[]
}

/** A room as it was, and what of it is not certain. */
export interface RoomStateAsOf {
  readonly state: RoomState
  readonly uncertain: readonly UncertainField[]
}

/**
 * The room as it is seen from there: the facts known by then in their order, and of those what had happened; requests and outcomes
 * too. Takes time in proportion to the room's events.
 * @throws PastNeeded
 */
export const getRoomStateAsOf = (state: RoomState, standpoint: AsOf): RoomStateAsOf => {
  const { at, knownAt } = standpoint
  if (at === undefined && knownAt === undefined) {
    return { state, uncertain: [] }
  }
  if (state.snapshot) {
    throw new FullHistoryRequired()
  }
  const known = placeFacts(
    state.facts.filter(({ metadata }) => wasRecordedAsOf(metadata.recordedAt, standpoint)),
    summarizeFact,
  )
  const seen = known.filter((placed) => hadOccurredAsOf(placed.at, standpoint))
  const facts = new Set(seen.map(({ fact }) => fact))
  const sorted = state.facts.filter((fact) => facts.has(fact))
  const calls = state.calls.filter(
    ({ metadata }) => wasRecordedAsOf(metadata.recordedAt, standpoint) && hadOccurredAsOf(metadata.occurredAt, standpoint),
  )
  const life = foldLife(seen)
  const past = { ...state, sorted, life, operations: foldOperations(sorted, calls), calls, ...findLastRecordedFact(sorted) }
  if (!life || at === undefined) {
    return { state: past, uncertain: [] }
  }
  const lives = groupIntoLives(known)
  const uncertain = uncertainAt(lives, life, at)
  const isOwnerKnown = !uncertain.some(({ field }) => field === 'owner')
  const owner = isOwnerKnown
    ? ownerAt(
        lives.find((one) => one.life === life.life)!,
        at,
      )
    : null
  return { state: { ...past, life: { ...life, owner } }, uncertain }
}

/** One life of a room, as far as its beginning and its end are known. */
export interface LifeSpan<T> {
  readonly life: number
  /** The facts that had an effect, in the order in which they count. */
  readonly placed: readonly PlacedFact<T>[]
  /** It did not begin before; `null`: nobody knows since when it lasted. */
  readonly earliestStart: string | null
  readonly end: End
}

/** How a span ends: at a moment, or within bounds; undefined: it lasts. */
type End = { readonly until: string } | { readonly untilWithin: TimeBounds } | undefined

/** The lives that placed facts lead to. */
export const groupIntoLives = <T>(placed: readonly PlacedFact<T>[]): readonly LifeSpan<T>[] => {
  const lives: LifeSpan<T>[] = []
  let goneAt: string | null = null
  for (const [life, all] of Map.groupBy(placed, (one) => one.life)) {
    if (life === 0) {
      continue
    }
    const effective = all.filter(({ summary: moment, afterDestroy }) => !afterDestroy && moment.exists !== false)
    const { summary: moment, at } = effective[0]!
    const last = lives.at(-1)
    // Its destroy was lost: it ended after the last that was heard of it, and before the next one began.
    if (last && !last.end) {
      lives[lives.length - 1] = { ...last, end: endBetween(last.placed.at(-1)!.at, at) }
    }
    lives.push({ life, placed: effective, earliestStart: moment.type === 'RoomCreated' ? at : goneAt, end: endOf(effective) })
    goneAt = all.findLast((one) => one.summary.type === 'RoomDestroyed' || one.summary.exists === false)?.at ?? null
  }
  return lives
}

const endBetween = (after: string, by: string): End => (after < by ? { untilWithin: { after, by } } : { until: by })

const endOf = <T>(effective: readonly PlacedFact<T>[]): End => {
  const { summary: moment, at } = effective.at(-1)!
  if (moment.type !== 'RoomDestroyed') {
    return undefined
  }
  if (!isReconciledDestroy(moment)) {
    return { until: at }
  }
  const previous = effective.at(-2)
  return { untilWithin: { after: previous ? getChangeLowerBound(moment, previous.at) : null, by: at } }
}

/** A stretch of time, `[since, until)`. Where one of them is `null`, its bounds stand beside it, if it has any. */
export interface TimeInterval {
  readonly since: string | null
  readonly sinceWithin?: TimeBounds
  readonly until: string | null
  readonly untilWithin?: TimeBounds
}

export interface ValueSpan<V, T> extends TimeInterval {
  readonly value: V
  /** The value before: as the fact names it, else the one before in this order. `null` where only a look shows the change. */
  readonly from: V | null
  /**
   * `inferred`: no fact made it so; one only names it. `gap`: the fact names another value before than the order has, or only a
   * look shows the change: nobody reported what came before.
   */
  readonly link: 'first' | 'continuous' | 'gap' | 'inferred'
  /** The fact that reports the value. */
  readonly reportedBy: PlacedFact<T>
}

/** The owners of a room in one of its lives, and their times, as far as they are known. */
export const getOwnerSpans = <T>(life: LifeSpan<T>): readonly ValueSpan<string, T>[] => spansOf(life, ({ summary: moment }) => moment.to)

/** @param valueIn the value that a fact reports, if any */
const spansOf = <V, T>(
  { placed, earliestStart: floor, end }: LifeSpan<T>,
  valueIn: (placed: PlacedFact<T>) => V | undefined,
): readonly ValueSpan<V, T>[] => {
  const spans: ValueSpan<V, T>[] = []
  /** The last moment at which the last span's value was known to hold. */
  let lastKnown = floor
  for (const by of placed) {
    const value = valueIn(by)
    if (value === undefined) {
      continue
    }
    const { summary: moment, at } = by
    const isChange = reportsChange(moment)
    // Only changes of owners name the value before. What reconciliation took for it is not the vendor's word.
    const named = isChange ? (moment.from as V | undefined) : undefined
    const shown = spans.at(-1)
    if (shown && !isChange && isSameValue(value, shown.value)) {
      lastKnown = at
      continue
    }
    if (shown && named !== undefined && isSameValue(value, shown.value) && isFoundBefore(by, named, shown, spans.at(-2))) {
      // As it was before that look.
      spans.pop()
      lastKnown = shown.sinceWithin?.after ?? null
    }
    const last = spans.at(-1)
    if (last && lastKnown !== null && isFoundChangeOf(moment, last.value)) {
      lastKnown = getChangeLowerBound(moment, lastKnown)
    }
    const within: TimeBounds = { after: lastKnown, by: at }
    const isGap = named !== undefined && !(last && isSameValue(named, last.value))
    if (last) {
      endSpan(last, isGap || !isChange ? { untilWithin: within } : { until: at })
    }
    if (isGap) {
      spans.push({
        value: named,
        from: null,
        since: null,
        sinceWithin: within,
        until: at,
        untilWithin: undefined,
        link: 'inferred',
        reportedBy: by,
      })
    }
    const isInferred = moment.type === 'RoomDestroyed'
    spans.push({
      value,
      from: named ?? (isChange && last ? last.value : null),
      since: isChange ? at : null,
      sinceWithin: isChange ? undefined : within,
      until: null,
      untilWithin: undefined,
      link: isInferred ? 'inferred' : !last ? 'first' : isGap || !isChange ? 'gap' : 'continuous',
      reportedBy: by,
    })
    lastKnown = at
  }
  const last = spans.at(-1)
  if (end && last) {
    endSpan(last, end)
  }
  return spans
}

/** True if a change is missing between a span and the one before it in the same life. */
export const followsGap = ({ link, from }: Pick<ValueSpan<unknown, unknown>, 'link' | 'from'>, before: unknown): boolean =>
  before !== undefined && (link === 'inferred' || (link === 'gap' && from === null))

/** True if a fact reports a change at its moment. Looks and destroys only show what holds by then. */
const reportsChange = ({ type, source }: FactSummary): boolean =>
  type !== 'RoomDestroyed' && type !== 'RoomObserved' && source !== 'reconciliation'

/** True if reconciliation recorded a fact as a change of this value. A late fact may have put another owner before the change. */
const isFoundChangeOf = ({ type, source, from }: FactSummary, value: unknown): boolean =>
  source === 'reconciliation' && (type === 'RoomUpdated' || (type === 'OwnerChanged' && from === value))

/** True if a change is the very one whose result a look had shown shortly before: the vendor's clock is ahead of ours. */
const isFoundBefore = <V, T>(
  { at }: PlacedFact<T>,
  named: V,
  { reportedBy: look }: ValueSpan<V, T>,
  before: ValueSpan<V, T> | undefined,
): boolean =>
  !reportsChange(look.summary) &&
  look.summary.type !== 'RoomDestroyed' &&
  (!before || isSameValue(named, before.value)) &&
  Date.parse(at) - Date.parse(look.at) <= maxVendorClockLeadMs

/** Ends a span that is still being worked out, wherever it ended before. */
const endSpan = (span: { until: string | null; untilWithin?: TimeBounds }, end: NonNullable<End>): void => {
  span.until = 'until' in end ? end.until : null
  span.untilWithin = 'until' in end ? undefined : end.untilWithin
}

/** True if a moment lies inside bounds: after the last one that is known, before the first. */
export const isWithinBounds = (at: string, { after, by }: TimeBounds): boolean => (after === null || after < at) && at < by

/** The owner at a moment of that life; `null` where it is not known. */
const ownerAt = <T>(life: LifeSpan<T>, at: string): string | null =>
  getOwnerSpans(life).findLast(({ since, sinceWithin }) => (since ?? sinceWithin!.by) <= at)?.value ?? null

type Lives = readonly LifeSpan<RecordedFact>[]

/**
 * The uncertain fields of a room at a moment.
 * @param lives all that is known of it, also of later
 * @param life the one that it was in at that moment
 */
const uncertainAt = (lives: Lives, life: Life, at: string): readonly UncertainField[] => {
  const own = lives.find((one) => one.life === life.life)!
  const fields = [
    ...lives.flatMap(uncertainStatus),
    ...unknownsIn('owner', getOwnerSpans(own)),
    ...uncertainRebirth(lives, life),
    // Of a field that nobody had reported before, nobody knows that it ever was otherwise.
    ...fieldsSeenIn(own)
      .flatMap((field) =>
        unknownsIn(
          field,
          spansOf(own, ({ fact }) => getReportedInfo(fact)[field]),
        ),
      )
      .filter(({ candidates }) => candidates.length > 1),
  ]
  return fields.filter((unknown) => isWithinBounds(at, unknown))
}

/** Before each span whose beginning lies within bounds, it is not known which value held. */
const unknownsIn = <V, T>(field: string, spans: readonly ValueSpan<V, T>[]): readonly UncertainField[] =>
  spans.flatMap(({ value, sinceWithin }, index) => {
    const before = spans[index - 1]
    return sinceWithin ? [{ field, candidates: before ? [before.value, value] : [value], ...sinceWithin }] : []
  })

/** A room that a look found gone, or there again, was destroyed or created within bounds. */
const uncertainStatus = (span: LifeSpan<RecordedFact>): readonly UncertainField[] => {
  const { end, earliestStart: floor, placed } = span
  const begun = isFoundAgain(span) ? [{ field: 'status', candidates: ['destroyed', 'active'], after: floor, by: placed[0]!.at }] : []
  return end && 'untilWithin' in end ? [...begun, { field: 'status', candidates: ['active', 'destroyed'], ...end.untilWithin }] : begun
}

/** True if the room ID was reused without a create: only a reconciliation check or a second destroy revealed this life. */
const isFoundAgain = ({ life, placed }: LifeSpan<unknown>): boolean => life > 1 && placed[0]!.summary.type !== 'RoomCreated'

/** Between the end of a life and the first fact of a life without a create, the owner may be that of either life. */
const uncertainRebirth = (lives: Lives, { life, owner }: Life): readonly UncertainField[] => {
  const next = lives.find((one) => one.life === life + 1)
  if (!next || !isFoundAgain(next)) {
    return []
  }
  const lastOwner = owner === null ? [] : [owner]
  const [found] = getOwnerSpans(next)
  if (found?.sinceWithin) {
    return found.value === owner ? [] : [{ field: 'owner', candidates: [...lastOwner, found.value], ...found.sinceWithin }]
  }
  // No fact names the first owner of the next life.
  return owner === null ? [] : [{ field: 'owner', candidates: lastOwner, after: next.earliestStart, by: next.placed[0]!.at }]
}

/** Fields that something else than a callback of a change reported: only they can have changed unseen. */
const fieldsSeenIn = ({ placed }: LifeSpan<RecordedFact>): readonly (keyof RoomInfo)[] => {
  const seen = placed.filter(({ summary: moment }) => !reportsChange(moment))
  return [...new Set(seen.flatMap(({ fact }) => Object.keys(getReportedInfo(fact)) as (keyof RoomInfo)[]))]
}
