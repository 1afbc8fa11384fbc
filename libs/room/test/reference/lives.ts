/**
 * An independent implementation of the rules for ordering events and assigning them to broadcasts. It is deliberately simple and slow, and
 * shares no code with the domain, so that property tests can compare the two.
 */
import type { RecordedFact } from '../../src/index.js'

export interface ReferenceStep {
  readonly fact: RecordedFact
  /** When the fact takes effect. */
  readonly time: string
  readonly life: number
  /** Whether the room had already been destroyed, so that the event has no effect. */
  readonly isAfterDestroy: boolean
  readonly beginsLife: boolean
}

const minute = 60_000
const typeOrder = ['RoomCreated', 'RoomMetadataSet RoomMetadataDeleted RoomAdminsChanged', 'RoomUpdated', 'OwnerChanged', 'RoomObserved']
const getTypeRank = (type: string): number => {
  const rank = typeOrder.findIndex((types) => types.split(' ').includes(type))
  return rank < 0 ? typeOrder.length : rank
}

/** A vendor timestamp that is before 2015, or more than 60 s after receipt, is replaced by the recording time. */
export const getEffectiveTime = ({ metadata: { occurredAt, recordedAt, timeSource } }: RecordedFact): string => {
  const isVendorTime = timeSource === 'eventTime' || timeSource === 'createTime'
  const isImplausible = Date.parse(occurredAt) > Date.parse(recordedAt) + minute || new Date(occurredAt).getUTCFullYear() < 2015
  return isVendorTime && isImplausible ? recordedAt : occurredAt
}

const hasExactTime = (fact: RecordedFact): boolean =>
  fact.metadata.timeSource !== 'received' && getEffectiveTime(fact) === fact.metadata.occurredAt

const hasSecondPrecision = (fact: RecordedFact): boolean =>
  fact.type === 'RoomCreated' &&
  fact.metadata.timeSource === 'createTime' &&
  hasExactTime(fact) &&
  new Date(getEffectiveTime(fact)).getUTCMilliseconds() === 0

export const getReportedOwner = (fact: RecordedFact): string | undefined =>
  fact.type === 'OwnerChanged'
    ? fact.data.to
    : fact.type === 'RoomDestroyed'
      ? fact.data.lastInfo?.owner
      : 'owner' in fact.data
        ? fact.data.owner
        : undefined

/** A `RoomCreated` event with one-second precision moves after the previous `RoomDestroyed` event if both are in the same second. */
const movesAfterDestroy = (fact: RecordedFact, following: readonly RecordedFact[]): boolean => {
  const next = following.find((other) => other.type === 'RoomDestroyed' || (other.type === 'RoomCreated' && !hasSecondPrecision(other)))
  return (
    hasSecondPrecision(fact) &&
    next?.type === 'RoomDestroyed' &&
    getEffectiveTime(next).slice(0, 19) === getEffectiveTime(fact).slice(0, 19)
  )
}

/**
 * A check's destroy moves after a destroy callback with an exact time that comes at most 4 s later. One in the last millisecond of a second
 * moves after any destroy callback that comes at most a second later, unless an exact create or a read of the owner comes first.
 */
const findReplacingCallback = (fact: RecordedFact, following: readonly RecordedFact[]): RecordedFact | undefined => {
  const time = Date.parse(getEffectiveTime(fact))
  const isRounded = time % 1000 === 999
  const next = following.find(
    (other) =>
      other.type === 'RoomDestroyed' ||
      (other.type === 'RoomObserved' && other.data.exists && !(isRounded && other.data.owner === undefined)) ||
      (other.type === 'RoomCreated' && !(isRounded && hasSecondPrecision(other))),
  )
  const isFromCheck = fact.type === 'RoomDestroyed' && fact.metadata.source === 'reconciliation'
  const isCallback = next?.type === 'RoomDestroyed' && next.metadata.source === 'callback' && (isRounded || hasExactTime(next))
  return isFromCheck && isCallback && Date.parse(getEffectiveTime(next)) <= time + (isRounded ? 1000 : 4000) ? next : undefined
}

const permutations = <T>(items: readonly T[]): T[][] =>
  items.length < 2
    ? [[...items]]
    : items.flatMap((item, i) => permutations([...items.slice(0, i), ...items.slice(i + 1)]).map((rest) => [item, ...rest]))

const getPreviousOwner = (fact: RecordedFact): string | undefined =>
  fact.type === 'OwnerChanged' ? fact.data.from : getReportedOwner(fact)

/**
 * Returns the order with the fewest gaps, including a gap to the following facts. Ties are broken at each step by preferring a change
 * that continues the chain, and then by ID.
 * @param isOpen whether the room is open after the changes
 */
const orderOwnerChanges = (
  changes: readonly RecordedFact[],
  initialOwner: string | undefined,
  remaining: readonly RecordedFact[],
  isOpen: boolean,
): RecordedFact[] => {
  // A `RoomCreated` event that moves after `RoomDestroyed` belongs to the next broadcast.
  const following = remaining.filter((fact, i) => !(isOpen && movesAfterDestroy(fact, remaining.slice(i + 1))))
  const next = following.find(
    (fact) => getReportedOwner(fact) !== undefined || fact.type === 'RoomCreated' || fact.type === 'RoomDestroyed',
  )
  const nextFacts = following.filter(
    (fact) =>
      fact === next || (fact.type === 'OwnerChanged' && next?.type === fact.type && getEffectiveTime(fact) === getEffectiveTime(next)),
  )
  const candidates = permutations(changes).map((facts) => {
    let owner = initialOwner
    const steps = facts.map((fact) => {
      const from = getPreviousOwner(fact)
      const gap = owner !== undefined && from !== undefined && from !== owner
      owner = getReportedOwner(fact)
      return { gap, id: fact.id }
    })
    const continuesChain =
      next === undefined ||
      next.type === 'RoomCreated' ||
      getReportedOwner(next) === undefined ||
      nextFacts.some((fact) => [undefined, owner].includes(getPreviousOwner(fact)))
    const gaps = steps.filter(({ gap }) => gap).length + (continuesChain ? 0 : 1)
    return { facts, gaps, text: steps.map(({ gap, id }) => `${gap ? 1 : 0}${id}`).join('\n') }
  })
  return candidates.toSorted((a, b) => a.gaps - b.gaps || (a.text < b.text ? -1 : 1))[0]!.facts
}

/**
 * True if the first of these events shows that a destroyed room was re-created without a create callback. The next `RoomDestroyed` event
 * must be a callback whose EventTime is more than 60 s after the previous end. No event before it may start a broadcast or show that the
 * room was still gone.
 */
const isInLostLife = (facts: readonly RecordedFact[], endedAt: string): boolean => {
  const destroy = facts.find(({ type }) => type === 'RoomDestroyed')
  if (destroy?.metadata.source !== 'callback' || destroy.metadata.timeSource !== 'eventTime' || !hasExactTime(destroy)) {
    return false
  }
  const isLongBefore = (time: string): boolean => Date.parse(getEffectiveTime(destroy)) - Date.parse(time) > minute
  const interrupts = (fact: RecordedFact): boolean =>
    fact.type === 'RoomCreated' || (fact.type === 'RoomObserved' && (fact.data.exists || isLongBefore(getEffectiveTime(fact))))
  return isLongBefore(endedAt) && !facts.slice(0, facts.indexOf(destroy)).some(interrupts)
}

/** The lower bound of a change that reconciliation found: the last fact with the old value, or a later check that still saw it. */
export const getLowerBound = ({ fact: { metadata }, time }: ReferenceStep, lastReportedAt: string): string => {
  const checkedAt = metadata.source === 'reconciliation' ? (metadata.occurredAfter ?? '') : ''
  return checkedAt > lastReportedAt && checkedAt <= time ? checkedAt : lastReportedAt
}

/** Returns the events in chronological order, each with its broadcast number. */
export const buildSteps = (facts: readonly RecordedFact[]): ReferenceStep[] => {
  const sorted = [...new Map(facts.map((fact) => [fact.id, fact])).values()].toSorted(
    (a, b) =>
      getEffectiveTime(a).localeCompare(getEffectiveTime(b)) ||
      getTypeRank(a.type) - getTypeRank(b.type) ||
      Number(hasSecondPrecision(b)) - Number(hasSecondPrecision(a)) ||
      (a.id < b.id ? -1 : 1),
  )
  const replacingCallbacks = sorted.map((fact, i) => findReplacingCallback(fact, sorted.slice(i + 1)))
  const queue = sorted.filter((_, i) => !replacingCallbacks[i])
  const steps: ReferenceStep[] = []
  let life = 0
  let isOpen = false
  let owner: string | undefined
  let endedAt = ''
  /** @param following the facts that come after this one */
  const addStep = (fact: RecordedFact, time: string, following: readonly RecordedFact[] = []): void => {
    const { type } = fact
    const foundNoRoom = type === 'RoomObserved' && !fact.data.exists
    const beginsLife =
      type === 'RoomCreated' ||
      (!foundNoRoom && (life === 0 || (!isOpen && (type === 'RoomObserved' || isInLostLife([fact, ...following], endedAt)))))
    if (beginsLife) {
      ;[life, isOpen, owner] = [life + 1, true, undefined]
    }
    steps.push({ fact, time, life, beginsLife, isAfterDestroy: life > 0 && !isOpen && !foundNoRoom })
    if (isOpen) {
      owner = getReportedOwner(fact) ?? owner
    }
    if (type === 'RoomDestroyed' && isOpen) {
      ;[isOpen, endedAt] = [false, time]
    }
  }
  let deferredCreates: RecordedFact[] = []
  while (queue.length > 0) {
    const tiedChanges = queue.filter(
      (fact, i) =>
        fact.type === 'OwnerChanged' &&
        getEffectiveTime(fact) === getEffectiveTime(queue[0]!) &&
        queue.slice(0, i).every(({ type }) => type === 'OwnerChanged'),
    )
    if (tiedChanges.length > 1) {
      for (const fact of orderOwnerChanges(queue.splice(0, tiedChanges.length), isOpen ? owner : undefined, queue, isOpen || life === 0)) {
        addStep(fact, getEffectiveTime(fact), queue)
      }
      continue
    }
    const fact = queue.shift()!
    if (isOpen && movesAfterDestroy(fact, queue)) {
      deferredCreates.push(fact)
      continue
    }
    addStep(fact, getEffectiveTime(fact), queue)
    if (fact.type !== 'RoomDestroyed') {
      continue
    }
    if (replacingCallbacks.includes(fact)) {
      addStep(sorted[replacingCallbacks.indexOf(fact)]!, getEffectiveTime(fact))
    }
    const [first, ...others] = deferredCreates
    deferredCreates = []
    if (first) {
      addStep(first, getEffectiveTime(fact))
    }
    // The first re-created room may be destroyed in the same second. The remaining `RoomCreated` events then move after that point.
    for (const other of others) {
      if (movesAfterDestroy(other, queue)) {
        deferredCreates.push(other)
      } else {
        addStep(other, getEffectiveTime(fact))
      }
    }
  }
  return steps
}

/** Returns the callbacks that the vendor dated after the end of this broadcast. They show that the room may have been open again. */
export const findCallbacksAfterEnd = (steps: readonly ReferenceStep[], life: number): ReferenceStep[] => {
  const end = steps.find((step) => step.life === life && step.fact.type === 'RoomDestroyed')
  const hasEventTime = (fact: RecordedFact): boolean => fact.metadata.timeSource === 'eventTime' && hasExactTime(fact)
  return steps.filter((step) => end && step.life === life && step.isAfterDestroy && step.time > end.time && hasEventTime(step.fact))
}
