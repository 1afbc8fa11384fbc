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
  return lives.flatMap((life) => buildLifeItems(steps, life, at))
}

const buildLifeItems = (steps: readonly ReferenceStep[], life: number, at: string | undefined): ReferenceTrailItem[] => {
  const lifeSteps = steps.filter((step) => step.life === life && !step.isAfterDestroy && !foundNoRoom(step.fact))
  const firstStep = lifeSteps[0]!
  const lastAbsence = steps.slice(0, steps.indexOf(firstStep)).findLast(({ fact }) => fact.type === 'RoomDestroyed' || foundNoRoom(fact))
  const earliestStart = firstStep.fact.type === 'RoomCreated' ? firstStep.time : life > 1 ? (lastAbsence?.time ?? null) : null
  const ownerReports = lifeSteps.filter(({ fact }) => getReportedOwner(fact) !== undefined)
  // If a callback reports the change that a check saw shortly before, the check does not count as a separate change.
  const isExplainedByCallback = (index: number): boolean => {
    const { fact, time } = ownerReports[index]!
    if (!isObservationOnly(fact) || fact.type === 'RoomDestroyed') {
      return false
    }
    const owner = getReportedOwner(fact)
    const before = ownerReports.slice(0, index).findLast((other) => !droppedSteps.has(other))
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
    const continuesChain = before ? next.fact.data.from === getReportedOwner(before.fact) : true
    return continuesChain && Date.parse(next.time) - Date.parse(time) <= minute
  }
  const droppedSteps = new Set<ReferenceStep>()
  ownerReports.forEach((step, index) => {
    if (!isExplainedByCallback(index)) {
      return
    }
    droppedSteps.add(step)
    // Later checks that saw the same owner are dropped too.
    for (const other of ownerReports.slice(index + 1)) {
      if (!isObservationOnly(other.fact) || getReportedOwner(other.fact) !== getReportedOwner(step.fact)) {
        break
      }
      droppedSteps.add(other)
    }
  })
  const items: ReferenceTrailItem[] = []
  let lastKnownAt: string | null = earliestStart
  for (const step of ownerReports) {
    if (droppedSteps.has(step)) {
      continue
    }
    const { fact, time } = step
    const to = getReportedOwner(fact)!
    const last = items.at(-1)
    const replacesLast = last !== undefined && fact.type === 'OwnerChanged' && fact.data.from === last.to
    const bounds = { after: replacesLast ? getLowerBound(step, lastKnownAt!) : lastKnownAt, by: time }
    const base = { life, to, until: null, eventId: fact.id, late: false }
    if (isObservationOnly(fact) && last?.to === to) {
      lastKnownAt = time
      continue
    }
    const from = fact.type === 'OwnerChanged' && !isObservationOnly(fact) ? fact.data.from : undefined
    const hasUnexpectedFrom = from !== undefined && from !== last?.to
    if (last && (hasUnexpectedFrom || isObservationOnly(fact))) {
      last.untilWithin = bounds
    } else if (last) {
      last.until = time
    }
    if (hasUnexpectedFrom) {
      items.push({ ...base, to: from, since: null, sinceWithin: bounds, until: time, link: 'inferred' })
    }
    const link =
      fact.type === 'RoomDestroyed' ? 'inferred' : !last ? 'first' : hasUnexpectedFrom || isObservationOnly(fact) ? 'gap' : 'continuous'
    items.push(isObservationOnly(fact) ? { ...base, since: null, sinceWithin: bounds, link } : { ...base, since: time, link })
    lastKnownAt = time
  }
  closeLastItem(items.at(-1), steps, lifeSteps, life)
  for (const item of items) {
    const changes = ownerReports.filter(
      (step) => step.fact.type === 'OwnerChanged' || items.some(({ eventId }) => eventId === step.fact.id),
    )
    const position = changes.findIndex(({ fact }) => fact.id === item.eventId)
    const hasHappened = (step: ReferenceStep): boolean => at === undefined || step.time <= at
    item.late =
      item.link !== 'inferred' &&
      hasHappened(changes[position]!) &&
      changes.slice(position + 1).some((later) => hasHappened(later) && later.fact.revision < changes[position]!.fact.revision)
  }
  return items
}

const isObservationOnly = ({ type, metadata }: RecordedFact): boolean =>
  type === 'RoomObserved' || type === 'RoomDestroyed' || metadata.source === 'reconciliation'

const closeLastItem = (
  last: ReferenceTrailItem | undefined,
  steps: readonly ReferenceStep[],
  lifeSteps: readonly ReferenceStep[],
  life: number,
): void => {
  const destroy = lifeSteps.find(({ fact }) => fact.type === 'RoomDestroyed')
  const next = steps.find((step) => step.beginsLife && step.life === life + 1)
  if (!last) {
    return
  }
  const stepBeforeDestroy = destroy && lifeSteps[lifeSteps.indexOf(destroy) - 1]
  if (destroy?.fact.metadata.source === 'reconciliation') {
    last.untilWithin = { after: stepBeforeDestroy ? getLowerBound(destroy, stepBeforeDestroy.time) : null, by: destroy.time }
  } else if (destroy || !next) {
    last.until = destroy?.time ?? null
  }
  // The broadcast's destroy callback was lost.
  else {
    last.untilWithin = { after: lifeSteps.at(-1)!.time, by: next.time }
  }
}

/** Returns the owner trail and its gaps, as of `at` if that is given. */
export const referenceTrail = (facts: readonly RecordedFact[], at?: string): { items: ReferenceTrailItem[]; gaps: ReferenceGap[] } => {
  const allItems = buildTrailItems(buildSteps(facts), at)
  const startedItems = allItems.filter(
    ({ since, sinceWithin }) =>
      at === undefined || (since === null ? (sinceWithin!.after ?? '') < at || sinceWithin!.by <= at : since <= at),
  )
  const items = startedItems.map(({ untilWithin, ...item }): ReferenceTrailItem => {
    if (at === undefined) {
      return { ...item, ...(untilWithin && { untilWithin }) }
    }
    const hasEnded = untilWithin ? (untilWithin.after ?? '') < at || untilWithin.by <= at : item.until !== null && item.until <= at
    return hasEnded ? { ...item, ...(untilWithin && { untilWithin }) } : { ...item, until: null }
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
export const referenceOwnerships = (
  facts: readonly RecordedFact[],
  account: string,
  at: string,
): { life: number; eventId: string; certain: boolean }[] =>
  buildTrailItems(buildSteps(facts)).flatMap(({ to, life, eventId, since, sinceWithin, until, untilWithin }) => {
    if (to !== account) {
      return []
    }
    const certainFrom = since ?? sinceWithin!.by
    const possibleFrom = since ?? sinceWithin!.after ?? ''
    const certainUntil = until ?? untilWithin?.after ?? (untilWithin ? '' : '~')
    const possibleUntil = until ?? untilWithin?.by ?? '~'
    const hasStarted = at >= certainFrom || (since === null && at > possibleFrom)
    // Equal bounds leave their own millisecond in doubt.
    const mayStartNow = sinceWithin?.after === at && sinceWithin.by === at
    const mayEndNow = untilWithin?.after === at && untilWithin.by === at
    if (!hasStarted || (at >= possibleUntil && !mayEndNow)) {
      return []
    }
    return [{ life, eventId, certain: !mayStartNow && !mayEndNow && at >= certainFrom && (untilWithin ? at <= certainUntil : true) }]
  })
