import { getLowerBound, getReportedOwner, buildSteps, type ReferenceStep } from './lives.js'
import type { RecordedFact } from '../../src/index.js'

export interface ReferenceBounds {
  after: string | null
  by: string
}
export interface ReferenceTrailItem {
  life: number
  to: string
  since: string | null
  sinceWithin?: ReferenceBounds
  until: string | null
  untilWithin?: ReferenceBounds
  link: string
  eventId: string
  late: boolean
}
export interface ReferenceGap {
  life: number
  expected: string
  found: string
  eventId: string
}

const minute = 60_000
const foundNoRoom = ({ type, data }: RecordedFact): boolean => type === 'RoomObserved' && 'exists' in data && !data.exists

/** An independent implementation of the owner trail, written directly from its documented rules. */
export const buildTrailItems = (steps: readonly ReferenceStep[], at?: string): ReferenceTrailItem[] => {
  const lives = [...new Set(steps.map(({ life }) => life))].filter((life) => life > 0)
  return lives.flatMap((life) => itemsIn(steps, life, at))
}

const itemsIn = (steps: readonly ReferenceStep[], life: number, at: string | undefined): ReferenceTrailItem[] => {
  const own = steps.filter((step) => step.life === life && !step.after && !foundNoRoom(step.fact))
  const begin = own[0]!
  const earlier = steps.slice(0, steps.indexOf(begin)).findLast(({ fact }) => fact.type === 'RoomDestroyed' || foundNoRoom(fact))
  const beginning = begin.fact.type === 'RoomCreated' ? begin.time : life > 1 ? (earlier?.time ?? null) : null
  const ownerReports = own.filter(({ fact }) => getReportedOwner(fact) !== undefined)
  // If a callback reports the change that a check saw shortly before, the check does not count as a separate change.
  const explained = (index: number): boolean => {
    const { fact, time } = ownerReports[index]!
    if (!isObservationOnly(fact) || fact.type === 'RoomDestroyed') {
      return false
    }
    const owner = getReportedOwner(fact)
    const before = ownerReports.slice(0, index).findLast((other) => !dropped.has(other))
    if (before && getReportedOwner(before.fact) === owner) {
      return false
    }
    const next = ownerReports.slice(index + 1).find(({ fact: other }) => !(isObservationOnly(other) && getReportedOwner(other) === owner))
    if (
      next?.fact.type !== 'OwnerChanged' ||
      isObservationOnly(next.fact) ||
      next.fact.data.to !== owner ||
      next.fact.data.from === undefined
    ) {
      return false
    }
    const fits = before ? next.fact.data.from === getReportedOwner(before.fact) : true
    return fits && Date.parse(next.time) - Date.parse(time) <= minute
  }
  const dropped = new Set<ReferenceStep>()
  ownerReports.forEach((step, index) => {
    if (!explained(index)) {
      return
    }
    dropped.add(step)
    // Later checks that saw the same owner are dropped too.
    for (const other of ownerReports.slice(index + 1)) {
      if (!isObservationOnly(other.fact) || getReportedOwner(other.fact) !== getReportedOwner(step.fact)) {
        break
      }
      dropped.add(other)
    }
  })
  const items: ReferenceTrailItem[] = []
  let known: string | null = beginning
  for (const step of ownerReports) {
    if (dropped.has(step)) {
      continue
    }
    const { fact, time } = step
    const to = getReportedOwner(fact)!
    const last = items.at(-1)
    const replacesLast = last !== undefined && fact.type === 'OwnerChanged' && fact.data.from === last.to
    const bounds = { after: replacesLast ? getLowerBound(step, known!) : known, by: time }
    const base = { life, to, until: null, eventId: fact.id, late: false }
    if (isObservationOnly(fact) && last?.to === to) {
      known = time
      continue
    }
    const from = fact.type === 'OwnerChanged' && !isObservationOnly(fact) ? fact.data.from : undefined
    const named = from !== undefined && from !== last?.to
    if (last && (named || isObservationOnly(fact))) {
      last.untilWithin = bounds
    } else if (last) {
      last.until = time
    }
    if (named) {
      items.push({ ...base, to: from, since: null, sinceWithin: bounds, until: time, link: 'inferred' })
    }
    const link = fact.type === 'RoomDestroyed' ? 'inferred' : !last ? 'first' : named || isObservationOnly(fact) ? 'gap' : 'continuous'
    items.push(isObservationOnly(fact) ? { ...base, since: null, sinceWithin: bounds, link } : { ...base, since: time, link })
    known = time
  }
  end(items.at(-1), steps, own, life)
  for (const item of items) {
    const changes = ownerReports.filter(
      (step) => step.fact.type === 'OwnerChanged' || items.some(({ eventId }) => eventId === step.fact.id),
    )
    const place = changes.findIndex(({ fact }) => fact.id === item.eventId)
    const happened = (step: ReferenceStep): boolean => at === undefined || step.time <= at
    item.late =
      item.link !== 'inferred' &&
      happened(changes[place]!) &&
      changes.slice(place + 1).some((later) => happened(later) && later.fact.revision < changes[place]!.fact.revision)
  }
  return items
}

const isObservationOnly = ({ type, metadata }: RecordedFact): boolean =>
  type === 'RoomObserved' || type === 'RoomDestroyed' || metadata.source === 'reconciliation'

const end = (last: ReferenceTrailItem | undefined, steps: readonly ReferenceStep[], own: readonly ReferenceStep[], life: number): void => {
  const destroy = own.find(({ fact }) => fact.type === 'RoomDestroyed')
  const next = steps.find((step) => step.begins && step.life === life + 1)
  if (!last) {
    return
  }
  const lastSeen = destroy && own[own.indexOf(destroy) - 1]
  if (destroy?.fact.metadata.source === 'reconciliation') {
    last.untilWithin = { after: lastSeen ? getLowerBound(destroy, lastSeen.time) : null, by: destroy.time }
  } else if (destroy || !next || own.at(-1)!.time === next.time) {
    last.until = destroy?.time ?? next?.time ?? null
  }
  // The broadcast's destroy callback was lost.
  else {
    last.untilWithin = { after: own.at(-1)!.time, by: next.time }
  }
}

/** Returns the owner trail and its gaps, as of `at` if that is given. */
export const referenceTrail = (facts: readonly RecordedFact[], at?: string): { items: ReferenceTrailItem[]; gaps: ReferenceGap[] } => {
  const all = buildTrailItems(buildSteps(facts), at)
  const begun = all.filter(
    ({ since, sinceWithin }) =>
      at === undefined || (since === null ? (sinceWithin!.after ?? '') < at || sinceWithin!.by <= at : since <= at),
  )
  const items = begun.map(({ untilWithin, ...item }): ReferenceTrailItem => {
    if (at === undefined) {
      return { ...item, ...(untilWithin && { untilWithin }) }
    }
    const over = untilWithin ? (untilWithin.after ?? '') < at || untilWithin.by <= at : item.until !== null && item.until <= at
    return over ? { ...item, ...(untilWithin && { untilWithin }) } : { ...item, until: null }
  })
  const gaps = items.flatMap((item, i): ReferenceGap[] => {
    const before = items[i - 1]
    const isUnreported = item.link === 'gap' && isObservationOnly(facts.find(({ id }) => id === item.eventId)!)
    return (item.link === 'inferred' || isUnreported) && before?.life === item.life
      ? [{ life: item.life, expected: before.to, found: item.to, eventId: item.eventId }]
      : []
  })
  return { items, gaps }
}

/** Returns the periods in which an account certainly or possibly owned the room at `at`. */
export const referenceOwned = (
  facts: readonly RecordedFact[],
  account: string,
  at: string,
): { life: number; eventId: string; certain: boolean }[] =>
  buildTrailItems(buildSteps(facts)).flatMap(({ to, life, eventId, since, sinceWithin, until, untilWithin }) => {
    if (to !== account) {
      return []
    }
    const earliest = since ?? sinceWithin!.by
    const perhapsFrom = since ?? sinceWithin!.after ?? ''
    const surelyUntil = until ?? untilWithin?.after ?? (untilWithin ? '' : '~')
    const perhapsUntil = until ?? untilWithin?.by ?? '~'
    const begun = at >= earliest || (since === null && at > perhapsFrom)
    if (!begun || at >= perhapsUntil) {
      return []
    }
    return [{ life, eventId, certain: at >= earliest && (untilWithin ? at <= surelyUntil : true) }]
  })
