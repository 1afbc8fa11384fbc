import { clockToleranceMs, decideFact, ledgerActor, type DecidedEvent } from './decide.js'
import type { Fact, Outcome, RecordedFact, RoomEvent, RoomInfo } from './events.js'
import {
  getRequestedFields,
  getSharedFields,
  getContradictedFields,
  getFieldsConfirmedBy,
  isSameValue,
  type ObservedRoom,
} from './evidence.js'
import type { Operation } from './operations.js'
import { findLastRecordedFact } from './room.js'
import { getReportedInfo, maxVendorClockLeadMs, maxTimestamp, summarizeFact, getReportedOwners, placeFacts } from './timeline.js'
import { type Life, FullHistoryRequired, type RoomState } from './room-state.js'

/** A reconciliation check that found an open room exactly as the ledger had it, and so recorded nothing. */
export interface UnchangedCheck {
  readonly observedAt: string
  /** The names of the fields in the vendor's response, including `owner`. */
  readonly fields: readonly string[]
}

/** The vendor's answer about a room. */
export interface Observation extends ObservedRoom {
  readonly roomId: string
  readonly owner?: string
  /** When it was asked, by the clock that facts are recorded with. */
  readonly observedAt: string
  /** The operation it was asked for, which it thereby settles. */
  readonly operationId?: string
  /** The latest earlier check that found no change. A change that this check finds happened after it. */
  readonly previousCheck?: UnchangedCheck | undefined
  /** Derives an event id from a name that is unique within this observation. */
  readonly eventId: (name: string) => string
}

/**
 * Records what a look at the vendor shows and no callback reported: the facts that are missing, then the look itself.
 *
 * Not recorded are a look that shows nothing new, settles nothing and explains nothing, and one that was overtaken while it was
 * under way. Nor one that contradicts what was reported meanwhile and would count as newer, since it may well be older: look again.
 * @throws PastNeeded
 */
export const decideObservation = (state: RoomState, observation: Observation): readonly DecidedEvent[] => {
  const decided = factsToRecord(state, observation)
  // Since when what it found may have been so, only all reports of it can tell.
  if (state.snapshot && (decided.length > 0 || !state.facts.some(({ metadata }) => metadata.recordedAt < observation.observedAt))) {
    throw new FullHistoryRequired()
  }
  return decided
}

const factsToRecord = (state: RoomState, observation: Observation): readonly DecidedEvent[] => {
  const { observedAt, operationId } = observation
  const operation = state.operations.find((one) => one.operationId === operationId)
  const occurredAt = timeOfLook(state, observedAt)
  const meanwhile = state.facts.filter(({ metadata }) => metadata.recordedAt >= observedAt)
  if (meanwhile.some((fact) => fact.metadata.occurredAt <= occurredAt && contradicts(observation, fact))) {
    return []
  }
  return factsFoundBy(state, observation, meanwhile).flatMap((fact) => {
    const occurredAfter = lastKnown(state, fact, occurredAt, observation.previousCheck)
    const settles = operation && (fact.type === 'RoomObserved' || getFieldsConfirmedBy(operation, fact).length > 0)
    return decideFact(state, {
      id: observation.eventId(fact.type),
      fact,
      occurredAt,
      timeSource: 'observed',
      ...(occurredAfter !== undefined && { occurredAfter }),
      source: 'reconciliation',
      actor: ledgerActor,
      // A change that a look found may be the result of an open operation, even if the look was made for another reason.
      ours: operationId === undefined,
      ...(settles && { operationId: operation.operationId }),
    })
  })
}

/**
 * When a look counts. What was recorded before the vendor was asked is older than the answer, also where the vendor's clock is
 * ahead of ours: else a look right after a create would come before it and begin a life of its own.
 */
const timeOfLook = ({ facts: sorted }: RoomState, observedAt: string): string => {
  const limit = later(observedAt, maxVendorClockLeadMs)
  const newest = sorted.findLast(({ metadata }) => metadata.recordedAt < observedAt && metadata.occurredAt <= limit)
  return newest && newest.metadata.occurredAt >= observedAt ? later(newest.metadata.occurredAt, 1) : observedAt
}

const later = (time: string, ms: number): string => new Date(Date.parse(time) + ms).toISOString()

/** @param meanwhile reported while the vendor was being asked: nobody knows which is newer, so the look does not contradict it */
const factsFoundBy = (state: RoomState, observation: Observation, meanwhile: readonly RecordedFact[]): readonly Fact[] => {
  const { roomId, exists, owner, info, operationId } = observation
  const life = state.life?.status === 'active' ? state.life : undefined
  const isOvertaken = meanwhile.some(({ type }) => type === 'RoomCreated' || type === 'RoomDestroyed' || type === 'RoomObserved')
  const missed = isOvertaken || !life ? [] : missedChanges(life, observation, meanwhile)
  const isNews = missed.length > 0 || needsReconciliation(state) || (exists && (!life || fillsGaps(life, observation)))
  // A room that never existed leaves no trace, unless an operation depends on the answer.
  if (operationId === undefined && (isOvertaken || !isNews)) {
    return []
  }
  return [...missed, { type: 'RoomObserved', data: { roomId, exists, ...(owner !== undefined && { owner }), ...(info && { info }) } }]
}

/** True if a look shows a value that no fact named before: the look itself carries it, since it may never have been otherwise. */
const fillsGaps = (life: Life, { owner, info = {} }: Observation): boolean =>
  (owner !== undefined && life.owner === null) || getSharedFields(info, info).some((field) => life.info[field] === undefined)

/** Changes of what was known, which a callback should have reported and did not. */
const missedChanges = (
  life: Life,
  { roomId, exists, owner, info = {} }: Observation,
  meanwhile: readonly RecordedFact[],
): readonly Fact[] => {
  if (!exists) {
    return [{ type: 'RoomDestroyed', data: { roomId, cause: null } }]
  }
  const isChanged = (field: keyof RoomInfo): boolean =>
    !isSameValue(info[field], life.info[field]) && !meanwhile.some((fact) => getReportedInfo(fact)[field] !== undefined)
  const changed = getSharedFields(info, life.info).filter((field) => info[field] !== undefined && isChanged(field))
  const isOwnerChanged = owner !== undefined && owner !== life.owner && !meanwhile.some((fact) => getReportedOwners(fact).to !== undefined)
  return [
    ...(changed.length > 0
      ? [{ type: 'RoomUpdated', data: { roomId, info: Object.fromEntries(changed.map((field) => [field, info[field]])) } } as const]
      : []),
    ...(isOwnerChanged && life.owner !== null ? [{ type: 'OwnerChanged', data: { roomId, from: life.owner, to: owner } } as const] : []),
  ]
}

/** The last moment before `time` at which what a fact replaces was known to hold: of several fields, all of them. */
const lastKnown = ({ facts: sorted, life }: RoomState, fact: Fact, time: string, check: UnchangedCheck | undefined): string | undefined => {
  const before = sorted.filter(({ metadata }) => metadata.occurredAt <= time)
  const earlierCheck = check && check.observedAt < time && life?.status === 'active' ? check : undefined
  if (fact.type === 'RoomObserved') {
    return before.at(-1)?.metadata.occurredAt
  }
  const own = placeFacts(before, summarizeFact).filter((placed) => placed.life === life?.life && !placed.afterDestroy)
  if (fact.type !== 'OwnerChanged' && fact.type !== 'RoomUpdated') {
    const lastSeen = own.findLast(({ summary: moment }) => moment.exists !== false)
    return lastSeen && maxTimestamp(lastSeen.at, earlierCheck?.observedAt ?? '')
  }
  const fields = fact.type === 'OwnerChanged' ? (['owner'] as const) : getSharedFields(fact.data.info, fact.data.info)
  const times = fields.flatMap((field) => {
    const report = own.findLast((placed) => (field === 'owner' ? placed.summary.to : getReportedInfo(placed.fact)[field]) !== undefined)
    if (!report) {
      return []
    }
    // The check confirmed only the values that the ledger had at that time.
    const isConfirmed =
      earlierCheck !== undefined && earlierCheck.fields.includes(field) && report.fact.metadata.recordedAt < earlierCheck.observedAt
    return [isConfirmed ? maxTimestamp(report.at, earlierCheck.observedAt) : report.at]
  })
  return times.toSorted()[0]
}

/**
 * True if the vendor's room is as an operation asked for, in all that the answer says, or facts have shown it to have been so since. An
 * answer that does not name the fields proves nothing; of a create, it is enough that the room exists.
 */
export const isAsRequested = (operation: Operation, look: ObservedRoom): boolean => {
  if (getContradictedFields(operation, look).length > 0) {
    return false
  }
  if (!look.exists || operation.kind === 'create-room' || operation.kind === 'destroy-room') {
    return true
  }
  const said: Record<string, unknown> = { ...look.info, newOwner: look.owner }
  return getRequestedFields(operation).some((field) => said[field] !== undefined || operation.seen.includes(field))
}

/** True if the fact cannot have left the room like this. */
const contradicts = ({ exists, owner, info = {} }: ObservedRoom, fact: Fact): boolean => {
  switch (fact.type) {
    case 'RoomDestroyed':
      return exists
    case 'RoomCreated':
      return !exists
    case 'OwnerChanged':
      return exists && typeof owner === 'string' && owner !== fact.data.to
    case 'RoomUpdated':
      return exists && getSharedFields(fact.data.info, info).some((field) => !isSameValue(info[field], fact.data.info[field]))
    default:
      return false
  }
}

/**
 * True if a fact just recorded may be newer than a look at the vendor that was recorded before it and counts as the newer one: the two are
 * dated by different clocks. Only another look can tell.
 */
export const needsAnotherCheck = ({ life, facts: sorted }: Pick<RoomState, 'life' | 'facts'>, factId: string): boolean => {
  const fact = sorted.find(({ id }) => id === factId)
  if (!life || !fact || !contradicts({ ...life, exists: life.status === 'active' }, fact)) {
    return false
  }
  const { occurredAt } = fact.metadata
  return sorted.some(({ type, revision, metadata }) => {
    if (type !== 'RoomObserved' || revision > fact.revision || metadata.occurredAt < occurredAt) {
      return false
    }
    // It may be dated later than it was made, where a fact of a clock that is ahead came before it.
    const madeAt = metadata.occurredAt < metadata.recordedAt ? metadata.occurredAt : metadata.recordedAt
    return Date.parse(madeAt) - Date.parse(occurredAt) <= clockToleranceMs
  })
}

/** True if the vendor must be asked about a room: its stream does not fit together, and no look at the vendor has been recorded since. */
export const needsReconciliation = (state: RoomState): boolean =>
  state.life?.status === 'destroyed' ? isChangedAfterEnd(state, state.life) : state.life !== undefined && isDeniedByVendor(state)

const isChangedAfterEnd = ({ facts: sorted }: RoomState, { destroyedBy }: Life): boolean => {
  const end = sorted.findLastIndex(({ id }) => id === destroyedBy[0])
  const changes = sorted.slice(end + 1).filter(({ type }) => type !== 'RoomDestroyed' && type !== 'RoomObserved')
  const newest = findLastRecordedFact(changes).factRevision
  return newest >= 0 && !sorted.some(({ type, revision }) => type === 'RoomObserved' && revision > newest)
}

/** The vendor refused a command because it has no such room, while the ledger has one. A create after the request explains that too. */
const isDeniedByVendor = ({ calls, operations, facts: sorted }: RoomState): boolean => {
  const denial = calls.findLast((call): call is RoomEvent & Outcome => call.deniesRoom === true)
  const denied = operations.find(({ operationId }) => operationId === denial?.data.operationId)
  if (!denial || !denied) {
    return false
  }
  const explains = ({ type, revision, metadata }: RecordedFact): boolean =>
    revision > denial.revision && (type === 'RoomObserved' || (type === 'RoomCreated' && metadata.occurredAt >= denied.requestedAt))
  return !sorted.some(explains)
}
