import type { RecordedFact } from '../../src/index.js'
import { findCallbacksAfterEnd, getLowerBound, getReportedOwner, buildSteps, type ReferenceStep } from './lives.js'
import { buildTrailItems, type ReferenceTrailItem } from './owners.js'

export interface ReferenceRoom {
  life: number
  status: string | null
  owner: string | null
  info: Record<string, unknown>
  metadata: Record<string, string>
  admins: string[]
  createdAt: string | null
  updatedAt: string
  destroyedAt: string | null
  cause: string | null
}

export interface ReferenceUncertainty {
  field: string
  candidates: unknown[]
  after: string | null
  by: string
}

export const getInfoFromFact = (fact: RecordedFact): Record<string, unknown> => {
  const { data } = fact
  const reportedInfo: object = ('lastInfo' in data ? data.lastInfo : 'info' in data ? data.info : undefined) ?? {}
  const { owner: _, viewCount: __, ...info } = reportedInfo as Record<string, unknown>
  return info
}
/** True if a fact reports the room's state but not when that state began. */
export const reportsStateOnly = ({ type, metadata }: RecordedFact): boolean =>
  type === 'RoomDestroyed' || type === 'RoomObserved' || metadata.source === 'reconciliation'

const isEqual = (a: unknown, b: unknown): boolean => JSON.stringify(a) === JSON.stringify(b)
const isWithinBounds = (at: string, { after, by }: Pick<ReferenceUncertainty, 'after' | 'by'>): boolean =>
  ((after === null || at > after) && at < by) || (at === after && at === by)

/** Returns the room that results from the facts. With `at`, returns the room at that time and its uncertain fields. */
export const referenceRoom = (
  facts: readonly RecordedFact[],
  at?: string,
): { room: ReferenceRoom; uncertainties: ReferenceUncertainty[] } | undefined => {
  const steps = buildSteps(facts)
  const pastSteps = steps.filter(({ time }) => at === undefined || time <= at)
  const room = buildRoom(pastSteps)
  if (!room) {
    return undefined
  }
  if (at === undefined) {
    return { room, uncertainties: [] }
  }
  const items = buildTrailItems(steps)
  const uncertainties = [
    ...findUncertainStatus(steps),
    ...findPossibleReopening(steps, room.life),
    ...findUncertainOwner(items, steps, room),
    ...findUnnamedOwner(items, steps, room),
    ...findUncertainInfo(steps, room.life),
  ].filter((uncertainty) => isWithinBounds(at, uncertainty))
  for (const { field } of uncertainties) {
    if (field === 'status') {
      room.status = null
    } else if (field === 'owner') {
      room.owner = null
    } else {
      room.info[field] = null
    }
  }
  // If the vendor's clock is ahead, a callback may date an owner change after the check that saw it. The callback's time wins.
  const currentItem = items.findLast(({ life, since, sinceWithin }) => life === room.life && (since ?? sinceWithin!.by) <= at)
  if (!uncertainties.some(({ field }) => field === 'owner')) {
    room.owner = currentItem?.to ?? null
  }
  return { room, uncertainties }
}

const buildRoom = (steps: readonly ReferenceStep[]): ReferenceRoom | undefined => {
  let room: ReferenceRoom | undefined
  for (const { fact, time, life, beginsLife, isAfterDestroy } of steps) {
    if (beginsLife) {
      const createdAt = fact.type === 'RoomCreated' ? time : null
      room = {
        life,
        status: 'active',
        owner: null,
        info: {},
        metadata: {},
        admins: [],
        createdAt,
        updatedAt: time,
        destroyedAt: null,
        cause: null,
      }
    }
    if (!room) {
      continue
    }
    if (isAfterDestroy) {
      if (fact.type === 'RoomDestroyed') {
        room.cause ??= fact.data.cause
      }
      continue
    }
    if (fact.type === 'RoomObserved' && !fact.data.exists) {
      continue
    }
    room.updatedAt = time
    room.owner = getReportedOwner(fact) ?? room.owner
    Object.assign(room.info, getInfoFromFact(fact))
    if (fact.type === 'RoomMetadataSet') {
      room.metadata = Object.fromEntries([...Object.entries(room.metadata), ...Object.entries(fact.data.entries)])
    }
    if (fact.type === 'RoomMetadataDeleted') {
      room.metadata = Object.fromEntries(Object.entries(room.metadata).filter(([key]) => !fact.data.keys.includes(key)))
    }
    if (fact.type === 'RoomAdminsChanged') {
      const { admins, change } = fact.data
      room.admins = [
        ...new Set([...room.admins.filter((admin) => !admins.includes(admin)), ...(change === 'add' ? admins : [])]),
      ].toSorted()
    }
    if (fact.type === 'RoomDestroyed') {
      Object.assign(room, { status: 'destroyed', destroyedAt: time, cause: fact.data.cause })
    }
  }
  return room
}

const getEffectiveSteps = (steps: readonly ReferenceStep[]): ReferenceStep[] =>
  steps.filter(({ fact, life, isAfterDestroy }) => life > 0 && !isAfterDestroy && !(fact.type === 'RoomObserved' && !fact.data.exists))

/**
 * If reconciliation found the room gone, it was destroyed between its last event and that check. If the room reappeared, it was created
 * after it was last known to be gone.
 */
const findUncertainStatus = (steps: readonly ReferenceStep[]): ReferenceUncertainty[] =>
  getEffectiveSteps(steps).flatMap((step, index, effectiveSteps): ReferenceUncertainty[] => {
    const { fact, time, life, beginsLife } = step
    const last = effectiveSteps[index - 1]
    // The previous broadcast's destroy callback was lost.
    if (beginsLife && last && last.fact.type !== 'RoomDestroyed') {
      return [{ field: 'status', candidates: ['active', 'destroyed'], after: last.time, by: time }]
    }
    const before = steps.slice(
      0,
      steps.findIndex((step) => step.fact === fact),
    )
    if (beginsLife && fact.type !== 'RoomCreated' && life > 1) {
      return [{ field: 'status', candidates: ['destroyed', 'active'], after: findLastAbsence(before), by: time }]
    }
    if (fact.type !== 'RoomDestroyed' || fact.metadata.source !== 'reconciliation') {
      return []
    }
    const lastActiveStep = getEffectiveSteps(before).findLast((step) => step.life === life)
    return [
      {
        field: 'status',
        candidates: ['active', 'destroyed'],
        after: lastActiveStep ? getLowerBound(step, lastActiveStep.time) : null,
        by: time,
      },
    ]
  })

/** After a callback for a destroyed room, the status is uncertain until the room is next reported as gone, or else until that callback. If it is over 5 s after the end, the doubt lasts until the next broadcast. */
const findPossibleReopening = (steps: readonly ReferenceStep[], life: number): ReferenceUncertainty[] => {
  const last = findCallbacksAfterEnd(steps, life).at(-1)
  if (!last) {
    return []
  }
  const after = steps.find((step) => step.life === life && step.fact.type === 'RoomDestroyed')!.time
  const isLongAfter = Date.parse(last.time) - Date.parse(after) > 5_000
  const next = steps
    .slice(steps.indexOf(last))
    .find((step) => (step.life === life ? findLastAbsence([step]) !== null : isLongAfter && step.beginsLife))
  return [{ field: 'status', candidates: ['destroyed', 'active'], after, by: (next ?? last).time }]
}

export const findLastAbsence = (steps: readonly ReferenceStep[]): string | null =>
  steps.findLast(({ fact }) => fact.type === 'RoomDestroyed' || (fact.type === 'RoomObserved' && !fact.data.exists))?.time ?? null

const findUncertainOwner = (
  items: readonly ReferenceTrailItem[],
  steps: readonly ReferenceStep[],
  room: ReferenceRoom,
): ReferenceUncertainty[] =>
  items.flatMap((item, i): ReferenceUncertainty[] => {
    if (!item.sinceWithin) {
      return []
    }
    const before = items[i - 1]
    if (item.life === room.life) {
      return [{ field: 'owner', candidates: [...(before?.life === item.life ? [before.to] : []), item.to], ...item.sinceWithin }]
    }
    const firstStep = steps.find(({ beginsLife, life }) => beginsLife && life === item.life)!
    const hasReappeared = item.life === room.life + 1 && firstStep.fact.type !== 'RoomCreated' && before?.life !== item.life
    return hasReappeared && item.to !== room.owner
      ? [{ field: 'owner', candidates: [...(room.owner === null ? [] : [room.owner]), item.to], ...item.sinceWithin }]
      : []
  })

/** Finds the period of uncertain ownership for a room re-created without `RoomCreated`, if no event reports its first owner. */
const findUnnamedOwner = (
  items: readonly ReferenceTrailItem[],
  steps: readonly ReferenceStep[],
  room: ReferenceRoom,
): ReferenceUncertainty[] => {
  const firstStep = steps.find(({ beginsLife, life }) => beginsLife && life === room.life + 1)
  const firstOwner = items.find(({ life }) => life === room.life + 1)
  if (!firstStep || firstStep.fact.type === 'RoomCreated' || firstOwner?.sinceWithin || room.owner === null) {
    return []
  }
  return [
    { field: 'owner', candidates: [room.owner], after: findLastAbsence(steps.slice(0, steps.indexOf(firstStep))), by: firstStep.time },
  ]
}

const findUncertainInfo = (steps: readonly ReferenceStep[], life: number): ReferenceUncertainty[] => {
  const lifeSteps = getEffectiveSteps(steps).filter((step) => step.life === life)
  const fields = new Set(lifeSteps.flatMap(({ fact }) => Object.keys(getInfoFromFact(fact))))
  return [...fields].flatMap((field) => {
    const reports = lifeSteps.filter(({ fact }) => getInfoFromFact(fact)[field] !== undefined)
    return reports.flatMap((step, i): ReferenceUncertainty[] => {
      const before = reports[i - 1]
      const [oldValue, newValue] = [before && getInfoFromFact(before.fact)[field], getInfoFromFact(step.fact)[field]]
      if (!before || !reportsStateOnly(step.fact) || isEqual(oldValue, newValue)) {
        return []
      }
      const after = step.fact.type === 'RoomUpdated' ? getLowerBound(step, before.time) : before.time
      return [{ field, candidates: [oldValue, newValue], after, by: step.time }]
    })
  })
}
