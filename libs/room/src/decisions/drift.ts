/**
 * Decides what a read of the drift scan shows. The read can lag, and a callback can be on its way, each by up to the grace period. A value
 * that a fact reports within that time before or after the read is therefore not compared.
 */
import type { UncommittedRoomEvent } from './decide-vendor-event.js'
import { decideObservation, findMissedChanges, withoutFalseDifferences } from './observation.js'
import { needsReconciliation } from './reconciliation-needs.js'
import { findFirstFactOfOpenLife } from './recreated-room.js'
import { getEarliestReadTime, isNewerRoom, isRecordedSinceRead, selectValues, type Observation, type ReadTimes } from './room-read.js'
import { contradicts, isEmptyValue } from '../events/compare-values.js'
import type { Fact, RecordedFact, RoomEventMetadata } from '../events/events.js'
import { getOpenOperations } from '../state/room-view.js'
import type { Life, RoomState } from '../state/room-state.js'
import { getReportedInfo, getReportedOwners } from '../time/timeline.js'
import { addMilliseconds } from '../time/timestamps.js'

export interface Drift {
  /**
   * - `same`: no known value differs.
   * - `new-values`: the read has values that no fact has reported, such as the notice.
   * - `changed`: a value differs.
   * - `missing`: the vendor does not have the open room.
   * - `new-life`: the vendor has a room that the ledger does not know.
   */
  readonly kind: 'same' | 'new-values' | 'changed' | 'missing' | 'new-life'
  /** Two reads that found the same difference have the same key. */
  readonly key: string
  /** The read, without the values that were not compared. */
  readonly observation: Observation
}

export const toDriftKey = (kind: Drift['kind'], changes: readonly Fact[] = []): string => JSON.stringify([kind, changes])

interface DatedEvent {
  readonly revision: number
  readonly metadata: Pick<RoomEventMetadata, 'occurredAt' | 'recordedAt' | 'source'>
}

/**
 * True if the read may not agree with the event, although both are right. Another instance may have recorded the event by a different
 * clock, so its revision and the vendor's time count too.
 */
export const isNearRead = (read: ReadTimes, graceMs: number, { revision, metadata }: DatedEvent): boolean => {
  const { occurredAt, recordedAt, source } = metadata
  const receivedMsBefore = Date.parse(read.sentAt) - Date.parse(recordedAt)
  return (
    isRecordedSinceRead(read, revision, recordedAt) ||
    Math.abs(Date.parse(getEarliestReadTime(read)) - Date.parse(occurredAt)) < graceMs ||
    (source === 'callback' && receivedMsBefore >= 0 && receivedMsBefore < graceMs)
  )
}

/** Returns the facts near the read that begin or end a life. */
export const findLifeChangesNearRead = (state: RoomState, read: ReadTimes, graceMs: number): readonly RecordedFact[] => {
  const firstFact = state.life?.origin === 'observed' ? findFirstFactOfOpenLife(state) : undefined
  return state.facts.filter(
    (fact) => (fact === firstFact || fact.type === 'RoomCreated' || fact.type === 'RoomDestroyed') && isNearRead(read, graceMs, fact),
  )
}

/**
 * True if the read shows the room as it was before a callback of the last moments. A check that a callback has triggered is recorded at
 * once, so it must be repeated instead.
 */
export const mayLagBehindCallbacks = (state: RoomState, read: Observation, graceMs: number): boolean => {
  const { life, facts } = state
  const lastLifeChange = findLifeChangesNearRead(state, read, graceMs).at(-1)
  const isEarlierLife = (time: string): boolean => read.createdAt !== undefined && read.createdAt < time
  if (life?.status === 'destroyed') {
    // A room that was created after the ended one is another room, even within the second of that end.
    const isNewRoom = life.createdAt !== null && read.createdAt !== undefined && read.createdAt > life.createdAt
    const missesDestroy = lastLifeChange !== undefined && isEarlierLife(lastLifeChange.metadata.occurredAt) && !isNewRoom
    const factsAfterDestroy = facts.slice(facts.findLastIndex(({ type }) => type === 'RoomDestroyed') + 1)
    const newestOfEachType = [...new Map(factsAfterDestroy.map((fact) => [fact.type, fact])).values()]
    return read.exists && (missesDestroy || newestOfEachType.some((fact) => isNearRead(read, graceMs, fact) && contradicts(read, fact)))
  }
  // If the vendor has rejected a command because the room is gone, the read only confirms that.
  if (lastLifeChange?.type !== 'RoomCreated' || needsReconciliation(state)) {
    return false
  }
  return !read.exists || isEarlierLife(addMilliseconds(lastLifeChange.metadata.occurredAt, -1000))
}

/** Returns undefined if the read may be about another life than the ledger's, so that nothing can be compared. */
export const findDrift = (state: RoomState, read: Observation, graceMs: number): Drift | undefined => {
  const mayChangeLife = getOpenOperations(state).some(({ kind }) => kind === 'create-room' || kind === 'destroy-room')
  if (mayChangeLife || findLifeChangesNearRead(state, read, graceMs).length > 0) {
    return undefined
  }
  const observation = withoutRecentValues(state, read, graceMs)
  const toDrift = (kind: Drift['kind'], changes?: readonly Fact[]): Drift => ({ kind, key: toDriftKey(kind, changes), observation })
  const life = state.life?.status === 'active' ? state.life : undefined
  if (!life || isNewerRoom(state, read)) {
    return toDrift(read.exists ? 'new-life' : 'same')
  }
  if (!read.exists) {
    const wasOpenLater = state.facts.some(
      (fact) => fact.metadata.occurredAt >= getEarliestReadTime(read) && isNearRead(read, graceMs, fact),
    )
    return wasOpenLater ? undefined : toDrift('missing')
  }
  const changes = findMissedChanges(life, withoutFalseDifferences(state, observation), [])
  if (changes.length > 0) {
    return toDrift('changed', changes)
  }
  // An empty field that was never reported, such as `notice: ''`, is not worth an event in every healthy room.
  const { owner, info = {} } = selectNewValues(life, observation)
  return toDrift(owner !== undefined || Object.values(info).some((value) => !isEmptyValue(value)) ? 'new-values' : 'same')
}

/** Decides what to store for a read whose grace period has passed. */
export const decideDrift = (state: RoomState, read: Observation, graceMs: number): readonly UncommittedRoomEvent[] => {
  const drift = findDrift(state, read, graceMs)
  if (!drift || drift.kind === 'same') {
    return []
  }
  // A read that lags would confirm the known values for a time at which they may have changed.
  const observation = drift.kind === 'new-values' ? selectNewValues(state.life!, drift.observation) : drift.observation
  return decideObservation(state, { ...observation, hasPassedGracePeriod: true, maxReadLagMs: graceMs })
}

/**
 * Decides to store only those values of the open life that no fact has reported. They contradict nothing, so they need no grace period.
 */
export const decideNewValues = (state: RoomState, read: Observation): readonly UncommittedRoomEvent[] =>
  state.life?.status === 'active' && read.exists && !isNewerRoom(state, read)
    ? decideObservation(state, selectNewValues(state.life, read))
    : []

/** Leaves out the values that a fact near the read reports, and those that an open operation may have changed. */
const withoutRecentValues = (state: RoomState, read: Observation, graceMs: number): Observation => {
  const recentFacts = state.facts.filter((fact) => isNearRead(read, graceMs, fact))
  const requests = getOpenOperations(state).map(({ parameters }) => parameters)
  const recentFields = new Set([...recentFacts.map(getReportedInfo), ...requests].flatMap((values) => Object.keys(values)))
  const isOwnerRecent = recentFields.has('newOwner') || recentFacts.some((fact) => getReportedOwners(fact).to !== undefined)
  return selectValues(read, !isOwnerRecent, (field) => !recentFields.has(field))
}

const selectNewValues = (life: Life, read: Observation): Observation =>
  selectValues(read, life.owner === null, (field) => life.info[field] === undefined)
