/**
 * The state of a room at a moment. Facts that report a value become spans of time, and a change that no callback reported is only known to
 * lie within bounds.
 */
import type { RecordedFact, RoomInfo } from './events.js'
import { sameValue } from './evidence.js'
import { foldLife, foldOperations, lastHeard } from './room.js'
import { infoIn, isFoundGone, lastKnownBefore, latestAheadMs, momentOf, placeFacts, type Moment, type Placed } from './timeline.js'
import { type Life, PastNeeded, type RoomState, type Within } from './room-state.js'

/** From where one looks back. Times are RFC 3339 UTC with milliseconds, both inclusive; absent: now. */
export interface Standpoint {
  /** Only events up to then, by the vendor's clock if it gave a time. */
  readonly at?: string | undefined
  /** Only events that were recorded by then. By time and not by revision: the clocks of two instances may differ. */
  readonly knownAt?: string | undefined
}

/** True if an event recorded then was known. */
export const isKnownFrom = (recordedAt: string, { knownAt }: Standpoint): boolean => knownAt === undefined || recordedAt <= knownAt

/** True if an event of that time had happened. */
export const hadHappened = (time: string, { at }: Standpoint): boolean => at === undefined || time <= at

/** A field of which nobody knows what it was at the moment asked about: one of the candidates, which are in order. */
export interface Uncertain extends Within {
  /** By its name in the history (`owner`, `roomName`, …), or `status`. */
  readonly field: string
  readonly candidates: readonly unknown[]
}

/** A room as it was, and what of it is not certain. */
export interface View {
  readonly state: RoomState
  readonly uncertain: readonly Uncertain[]
}

/**
 * The room as it is seen from there: the facts known by then in their order, and of those what had happened; requests and outcomes
 * too. Takes time in proportion to the room's events.
 * @throws PastNeeded
 */
export const asOf = (state: RoomState, standpoint: Standpoint): View => {
  const { at, knownAt } = standpoint
  if (at === undefined && knownAt === undefined) return { state, uncertain: [] }
  if (state.past) throw new PastNeeded()
  const known = placeFacts(
    state.sorted.filter(({ metadata }) => isKnownFrom(metadata.recordedAt, standpoint)),
    momentOf,
  )
  const seen = known.filter((placed) => hadHappened(placed.at, standpoint))
  const facts = new Set(seen.map(({ fact }) => fact))
  const sorted = state.sorted.filter((fact) => facts.has(fact))
  const calls = state.calls.filter(
    ({ metadata }) => isKnownFrom(metadata.recordedAt, standpoint) && hadHappened(metadata.occurredAt, standpoint),
  )
  const life = foldLife(seen)
  const past = { ...state, sorted, life, operations: foldOperations(sorted, calls), calls, ...lastHeard(sorted) }
  if (!life || at === undefined) return { state: past, uncertain: [] }
  const lives = livesIn(known)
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
  readonly placed: readonly Placed<T>[]
  /** It did not begin before; `null`: nobody knows since when it lasted. */
  readonly floor: string | null
  readonly end: End
}

/** How a span ends: at a moment, or within bounds; undefined: it lasts. */
type End = { readonly until: string } | { readonly untilWithin: Within } | undefined

/** The lives that placed facts lead to. */
export const livesIn = <T>(placed: readonly Placed<T>[]): readonly LifeSpan<T>[] => {
  const lives: LifeSpan<T>[] = []
  let goneAt: string | null = null
  for (const [life, all] of Map.groupBy(placed, (one) => one.life)) {
    if (life === 0) continue
    const effective = all.filter(({ moment, afterDestroy }) => !afterDestroy && moment.exists !== false)
    const { moment, at } = effective[0]!
    const last = lives.at(-1)
    // Its destroy was lost: it ended after the last that was heard of it, and before the next one began.
    if (last && !last.end) lives[lives.length - 1] = { ...last, end: endBetween(last.placed.at(-1)!.at, at) }
    lives.push({ life, placed: effective, floor: moment.type === 'RoomCreated' ? at : goneAt, end: endOf(effective) })
    goneAt = all.findLast((one) => one.moment.type === 'RoomDestroyed' || one.moment.exists === false)?.at ?? null
  }
  return lives
}

const endBetween = (after: string, by: string): End => (after < by ? { untilWithin: { after, by } } : { until: by })

const endOf = <T>(effective: readonly Placed<T>[]): End => {
  const { moment, at } = effective.at(-1)!
  if (moment.type !== 'RoomDestroyed') return undefined
  if (!isFoundGone(moment)) {
    return { until: at }
  }
  const previous = effective.at(-2)
  return { untilWithin: { after: previous ? lastKnownBefore(moment, previous.at) : null, by: at } }
}

/** A stretch of time, `[since, until)`. Where one of them is `null`, its bounds stand beside it, if it has any. */
export interface Interval {
  readonly since: string | null
  readonly sinceWithin?: Within
  readonly until: string | null
  readonly untilWithin?: Within
}

export interface Span<V, T> extends Interval {
  readonly value: V
  /** The value before: as the fact names it, else the one before in this order. `null` where only a look shows the change. */
  readonly from: V | null
  /**
   * `inferred`: no fact made it so; one only names it. `gap`: the fact names another value before than the order has, or only a
   * look shows the change: nobody reported what came before.
   */
  readonly link: 'first' | 'continuous' | 'gap' | 'inferred'
  /** The fact that reports the value. */
  readonly by: Placed<T>
}

/** The owners of a room in one of its lives, and their times, as far as they are known. */
export const ownersOf = <T>(life: LifeSpan<T>): readonly Span<string, T>[] => spansOf(life, ({ moment }) => moment.to)

/** @param valueIn the value that a fact reports, if any */
const spansOf = <V, T>({ placed, floor, end }: LifeSpan<T>, valueIn: (placed: Placed<T>) => V | undefined): readonly Span<V, T>[] => {
  const spans: Span<V, T>[] = []
  /** The last moment at which the last span's value was known to hold. */
  let lastKnown = floor
  for (const by of placed) {
    const value = valueIn(by)
    if (value === undefined) continue
    const { moment, at } = by
    const isChange = reportsChange(moment)
    // Only changes of owners name the value before. What reconciliation took for it is not the vendor's word.
    const named = isChange ? (moment.from as V | undefined) : undefined
    const shown = spans.at(-1)
    if (shown && !isChange && sameValue(value, shown.value)) {
      lastKnown = at
      continue
    }
    if (shown && named !== undefined && sameValue(value, shown.value) && isFoundBefore(by, named, shown, spans.at(-2))) {
      // As it was before that look.
      spans.pop()
      lastKnown = shown.sinceWithin?.after ?? null
    }
    const last = spans.at(-1)
    if (last && lastKnown !== null && isFoundChangeOf(moment, last.value)) {
      lastKnown = lastKnownBefore(moment, lastKnown)
    }
    const within: Within = { after: lastKnown, by: at }
    const isGap = named !== undefined && !(last && sameValue(named, last.value))
    if (last) endSpan(last, isGap || !isChange ? { untilWithin: within } : { until: at })
    if (isGap)
      spans.push({ value: named, from: null, since: null, sinceWithin: within, until: at, untilWithin: undefined, link: 'inferred', by })
    const isInferred = moment.type === 'RoomDestroyed'
    spans.push({
      value,
      from: named ?? (isChange && last ? last.value : null),
      since: isChange ? at : null,
      sinceWithin: isChange ? undefined : within,
      until: null,
      untilWithin: undefined,
      link: isInferred ? 'inferred' : !last ? 'first' : isGap || !isChange ? 'gap' : 'continuous',
      by,
    })
    lastKnown = at
  }
  const last = spans.at(-1)
  if (end && last) endSpan(last, end)
  return spans
}

/** True if a change is missing between a span and the one before it in the same life. */
export const followsGap = ({ link, from }: Pick<Span<unknown, unknown>, 'link' | 'from'>, before: unknown): boolean =>
  before !== undefined && (link === 'inferred' || (link === 'gap' && from === null))

/** True if a fact reports a change at its moment. Looks and destroys only show what holds by then. */
const reportsChange = ({ type, source }: Moment): boolean =>
  type !== 'RoomDestroyed' && type !== 'RoomObserved' && source !== 'reconciliation'

/** True if reconciliation recorded a fact as a change of this value. A late fact may have put another owner before the change. */
const isFoundChangeOf = ({ type, source, from }: Moment, value: unknown): boolean =>
  source === 'reconciliation' && (type === 'RoomUpdated' || (type === 'OwnerChanged' && from === value))

/** True if a change is the very one whose result a look had shown shortly before: the vendor's clock is ahead of ours. */
const isFoundBefore = <V, T>({ at }: Placed<T>, named: V, { by: look }: Span<V, T>, before: Span<V, T> | undefined): boolean =>
  !reportsChange(look.moment) &&
  look.moment.type !== 'RoomDestroyed' &&
  (!before || sameValue(named, before.value)) &&
  Date.parse(at) - Date.parse(look.at) <= latestAheadMs

/** Ends a span that is still being worked out, wherever it ended before. */
const endSpan = (span: { until: string | null; untilWithin?: Within }, end: NonNullable<End>): void => {
  span.until = 'until' in end ? end.until : null
  span.untilWithin = 'until' in end ? undefined : end.untilWithin
}

/** True if a moment lies inside bounds: after the last one that is known, before the first. */
export const isInside = (at: string, { after, by }: Within): boolean => (after === null || after < at) && at < by

/** The owner at a moment of that life; `null` where it is not known. */
const ownerAt = <T>(life: LifeSpan<T>, at: string): string | null =>
  ownersOf(life).findLast(({ since, sinceWithin }) => (since ?? sinceWithin!.by) <= at)?.value ?? null

type Lives = readonly LifeSpan<RecordedFact>[]

/**
 * The uncertain fields of a room at a moment.
 * @param lives all that is known of it, also of later
 * @param life the one that it was in at that moment
 */
const uncertainAt = (lives: Lives, life: Life, at: string): readonly Uncertain[] => {
  const own = lives.find((one) => one.life === life.life)!
  const fields = [
    ...lives.flatMap(uncertainStatus),
    ...unknownsIn('owner', ownersOf(own)),
    ...uncertainRebirth(lives, life),
    // Of a field that nobody had reported before, nobody knows that it ever was otherwise.
    ...fieldsSeenIn(own)
      .flatMap((field) =>
        unknownsIn(
          field,
          spansOf(own, ({ fact }) => infoIn(fact)[field]),
        ),
      )
      .filter(({ candidates }) => candidates.length > 1),
  ]
  return fields.filter((unknown) => isInside(at, unknown))
}

/** Before each span whose beginning lies within bounds, it is not known which value held. */
const unknownsIn = <V, T>(field: string, spans: readonly Span<V, T>[]): readonly Uncertain[] =>
  spans.flatMap(({ value, sinceWithin }, index) => {
    const before = spans[index - 1]
    return sinceWithin ? [{ field, candidates: before ? [before.value, value] : [value], ...sinceWithin }] : []
  })

/** A room that a look found gone, or there again, was destroyed or created within bounds. */
const uncertainStatus = (span: LifeSpan<RecordedFact>): readonly Uncertain[] => {
  const { end, floor, placed } = span
  const begun = isFoundAgain(span) ? [{ field: 'status', candidates: ['destroyed', 'active'], after: floor, by: placed[0]!.at }] : []
  return end && 'untilWithin' in end ? [...begun, { field: 'status', candidates: ['active', 'destroyed'], ...end.untilWithin }] : begun
}

/** True if the room ID was reused without a create: only a reconciliation check or a second destroy revealed this life. */
const isFoundAgain = ({ life, placed }: LifeSpan<unknown>): boolean => life > 1 && placed[0]!.moment.type !== 'RoomCreated'

/** Between the end of a life and the first fact of a life without a create, the owner may be that of either life. */
const uncertainRebirth = (lives: Lives, { life, owner }: Life): readonly Uncertain[] => {
  const next = lives.find((one) => one.life === life + 1)
  if (!next || !isFoundAgain(next)) {
    return []
  }
  const lastOwner = owner === null ? [] : [owner]
  const [found] = ownersOf(next)
  if (found?.sinceWithin) {
    return found.value === owner ? [] : [{ field: 'owner', candidates: [...lastOwner, found.value], ...found.sinceWithin }]
  }
  // No fact names the first owner of the next life.
  return owner === null ? [] : [{ field: 'owner', candidates: lastOwner, after: next.floor, by: next.placed[0]!.at }]
}

/** Fields that something else than a callback of a change reported: only they can have changed unseen. */
const fieldsSeenIn = ({ placed }: LifeSpan<RecordedFact>): readonly (keyof RoomInfo)[] => {
  const seen = placed.filter(({ moment }) => !reportsChange(moment))
  return [...new Set(seen.flatMap(({ fact }) => Object.keys(infoIn(fact)) as (keyof RoomInfo)[]))]
}
