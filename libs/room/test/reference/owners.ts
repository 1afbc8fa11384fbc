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
const isEmptyLook = ({ type, data }: RecordedFact): boolean => type === 'RoomObserved' && 'exists' in data && !data.exists

/** Contract §6, word for word: who owned the room, as far as anybody knows. */
export const buildTrailItems = (steps: readonly ReferenceStep[], at?: string): ReferenceTrailItem[] => {
  const lives = [...new Set(steps.map(({ life }) => life))].filter((life) => life > 0)
  return lives.flatMap((life) => itemsIn(steps, life, at))
}

const itemsIn = (steps: readonly ReferenceStep[], life: number, at: string | undefined): ReferenceTrailItem[] => {
  const own = steps.filter((step) => step.life === life && !step.after && !isEmptyLook(step.fact))
  const begin = own[0]!
  const earlier = steps.slice(0, steps.indexOf(begin)).findLast(({ fact }) => fact.type === 'RoomDestroyed' || isEmptyLook(fact))
  const beginning = begin.fact.type === 'RoomCreated' ? begin.time : life > 1 ? (earlier?.time ?? null) : null
  const telling = own.filter(({ fact }) => getReportedOwner(fact) !== undefined)
  // A callback that tells, shortly after by its own clock, of the change whose result a look has shown: the look's word is then no other change.
  const explained = (index: number): boolean => {
    const { fact, time } = telling[index]!
    if (!seen(fact) || fact.type === 'RoomDestroyed') {
      return false
    }
    const owner = getReportedOwner(fact)
    const before = telling.slice(0, index).findLast((other) => !dropped.has(other))
    if (before && getReportedOwner(before.fact) === owner) {
      return false
    }
    const next = telling.slice(index + 1).find(({ fact: other }) => !(seen(other) && getReportedOwner(other) === owner))
    if (next?.fact.type !== 'OwnerChanged' || seen(next.fact) || next.fact.data.to !== owner || next.fact.data.from === undefined) {
      return false
    }
    const fits = before ? next.fact.data.from === getReportedOwner(before.fact) : true
    return fits && Date.parse(next.time) - Date.parse(time) <= minute
  }
  const dropped = new Set<ReferenceStep>()
  telling.forEach((step, index) => {
    if (!explained(index)) {
      return
    }
    dropped.add(step)
    // Looks that only said it again say nothing more.
    for (const other of telling.slice(index + 1)) {
      if (!seen(other.fact) || getReportedOwner(other.fact) !== getReportedOwner(step.fact)) {
        break
      }
      dropped.add(other)
    }
  })
  const items: ReferenceTrailItem[] = []
  let known: string | null = beginning
  for (const step of telling) {
    if (dropped.has(step)) {
      continue
    }
    const { fact, time } = step
    const to = getReportedOwner(fact)!
    const last = items.at(-1)
    const replacesLast = last !== undefined && fact.type === 'OwnerChanged' && fact.data.from === last.to
    const bounds = { after: replacesLast ? getLowerBound(step, known!) : known, by: time }
    const base = { life, to, until: null, eventId: fact.id, late: false }
    if (seen(fact) && last?.to === to) {
      known = time
      continue
    }
    const from = fact.type === 'OwnerChanged' && !seen(fact) ? fact.data.from : undefined
    const named = from !== undefined && from !== last?.to
    if (last && (named || seen(fact))) {
      last.untilWithin = bounds
    } else if (last) {
      last.until = time
    }
    if (named) {
      items.push({ ...base, to: from, since: null, sinceWithin: bounds, until: time, link: 'inferred' })
    }
    const link = fact.type === 'RoomDestroyed' ? 'inferred' : !last ? 'first' : named || seen(fact) ? 'gap' : 'continuous'
    items.push(seen(fact) ? { ...base, since: null, sinceWithin: bounds, link } : { ...base, since: time, link })
    known = time
  }
  end(items.at(-1), steps, own, life)
  for (const item of items) {
    const changes = telling.filter((step) => step.fact.type === 'OwnerChanged' || items.some(({ eventId }) => eventId === step.fact.id))
    const place = changes.findIndex(({ fact }) => fact.id === item.eventId)
    const happened = (step: ReferenceStep): boolean => at === undefined || step.time <= at
    item.late =
      item.link !== 'inferred' &&
      happened(changes[place]!) &&
      changes.slice(place + 1).some((later) => happened(later) && later.fact.revision < changes[place]!.fact.revision)
  }
  return items
}

const seen = ({ type, metadata }: RecordedFact): boolean =>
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
  // Its destroy was lost.
  else {
    last.untilWithin = { after: own.at(-1)!.time, by: next.time }
  }
}

/** The trail, and where a change is missing in it; with a moment, as it was then. */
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
    const untold = item.link === 'gap' && seen(facts.find(({ id }) => id === item.eventId)!)
    return (item.link === 'inferred' || untold) && before?.life === item.life
      ? [{ life: item.life, expected: before.to, found: item.to, eventId: item.eventId }]
      : []
  })
  return { items, gaps }
}

/** Which of the items an account had at a moment: for certain, or perhaps. */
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
