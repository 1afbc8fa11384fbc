import { forEachConcurrent, yieldIfBusy } from '#async'
import {
  addMilliseconds,
  estimateErrorMs,
  findSegmentAt,
  getReportedInfo,
  getReportedOwners,
  getRoomStateInSegment,
  getVendorRequestTime,
  hasOk,
  isRoundedCreate,
  isFact,
  maxShiftMs,
  maxTimestamp,
  summarizeFact,
  withPlausibleTime,
  type Operation,
  type OperationParameters,
  type RecordedFact,
  type RoomStateAsOf,
  type Source,
} from '#room'
import type { RoomLedger } from './room-ledger.js'
import type { IndexedOperation } from './timeline/operation-index.js'
import type { RoomTimeline } from './timeline/room-timeline.js'

/** A room just before a command took effect, or when it was requested if no callback shows that it did. */
export interface RoomBeforeOperation {
  /** The room's owner just before the command. Null if it is uncertain, or if the room did not exist yet. Only with `include=room`. */
  readonly owner: string | null
  /** The room's title just before the command. Null if it is uncertain or erased, or did not exist yet. Only with `include=room`. */
  readonly roomName: string | null
  /** Set if `roomName` is null because an erasure has removed the title. Only with `include=room`. */
  readonly isRoomNameErased?: true
}

/** The time at which to read the room, on the vendor's clock. */
interface Moment {
  readonly at: string
  /** The latest time that the moment can have been. It equals `at` if that is exact. */
  readonly latestAt: string
  /** The facts that may have occurred either before or after the command. */
  readonly concurrentFacts: readonly RecordedFact[]
  /** The callbacks that are dated before the moment, but may have followed the command. */
  readonly overtakingFacts?: readonly RecordedFact[]
}

const unknownRoom: RoomBeforeOperation = { owner: null, roomName: null }

/** Hides the latency of EventStoreDB, and leaves its connection free for callbacks. */
const concurrentRooms = 8

/** Returns the room before each operation, in the order of `operations`. It loads each room's timeline once. */
export const readRoomsBeforeOperations = async (
  ledger: Pick<RoomLedger, 'queryTimeline'>,
  operations: readonly Operation[],
): Promise<readonly RoomBeforeOperation[]> => {
  const rooms = new Map<Operation, RoomBeforeOperation>()
  await forEachConcurrent(
    [...Map.groupBy(operations, ({ roomId }) => roomId)],
    ([roomId, roomOperations]) =>
      ledger.queryTimeline(roomId, async (timeline) => {
        for (const operation of roomOperations) {
          await yieldIfBusy()
          rooms.set(operation, await readRoomBeforeOperation(timeline, operation))
        }
      }),
    concurrentRooms,
  )
  return operations.map((operation) => rooms.get(operation)!)
}

const readRoomBeforeOperation = async (timeline: RoomTimeline, operation: Operation): Promise<RoomBeforeOperation> => {
  const isCreate = operation.kind === 'create-room'
  const requestRevision = timeline.operations.get(operation.operationId)?.revisions[0]
  // The stream lacks the request if an erasure or retention has removed it since the room index was read.
  if (requestRevision === undefined || (isCreate && operation.status !== 'rejected')) {
    return unknownRoom
  }
  const callbackTime = await findCallbackTime(timeline, operation)
  const {
    at,
    latestAt,
    concurrentFacts,
    overtakingFacts = [],
  } = callbackTime === undefined
    ? await moveBeforeOwnFindings(timeline, operation, await findMomentOfRequest(timeline, operation, requestRevision))
    : await findMomentBeforeCallback(timeline, operation, callbackTime)

  const { state, uncertain: uncertainAtFirst } = await readStateAt(timeline, at)
  if (!state.life) {
    return unknownRoom
  }
  const uncertain = latestAt === at ? uncertainAtFirst : [...uncertainAtFirst, ...(await readStateAt(timeline, latestAt)).uncertain]

  // A destroyed room keeps its last values, but they say nothing about a later broadcast with the same room ID.
  const didRoomExist = callbackTime !== undefined || hasOk(operation)
  const mayBeReopened = uncertain.some(({ field, candidates }) => field === 'status' && candidates[0] === 'destroyed')
  const isAboutLaterLife = mayBeReopened || (state.life.status === 'destroyed' && (isCreate || didRoomExist))
  const mayPrecedeCreate =
    (!didRoomExist || state.life.life > 1) && state.facts.some((fact) => mayBeCreatedAfterRequest(fact, at, requestRevision))
  if (isAboutLaterLife || mayPrecedeCreate) {
    return unknownRoom
  }

  const mayShowEffect = ({ revision, metadata }: RecordedFact): boolean =>
    revision > requestRevision &&
    metadata.occurredAt > addMilliseconds(at, -estimateErrorMs) &&
    (callbackTime === undefined || metadata.source === 'reconciliation')
  // A finding's time is vague. It causes no doubt if its command and this command both have callbacks, because callbacks have exact times.
  const isOrderKnown = ({ metadata }: RecordedFact): boolean =>
    callbackTime !== undefined && timeline.operations.get(metadata.operationId ?? '')?.hasCertainCallback === true
  const nearFindings = (await readFindingsAround(timeline, operation, at, requestRevision)).filter((fact) => !isOrderKnown(fact))
  const { newOwner, roomName } = operation.parameters
  const keepIfCertain = (
    name: 'owner' | 'roomName',
    value: string | null,
    requested: unknown,
    getReported: (fact: RecordedFact) => string | null | undefined,
  ) => {
    const isContested =
      concurrentFacts.map(getReported).some((reported) => reported !== undefined && reported !== value) ||
      [...nearFindings, ...overtakingFacts].some((fact) => getReported(fact) !== undefined)
    // If our clock is ahead, a report of the command's own value can seem to precede the request.
    const mayBeOwnValue = value === requested && state.facts.some((fact) => getReported(fact) === value && mayShowEffect(fact))
    const mayFollowHiddenChange = followsDoubtfulCommand(
      timeline.operations.get(operation.operationId)!,
      name === 'owner' ? 'newOwner' : name,
      value === requested && callbackTime !== undefined,
    )
    return isContested || mayBeOwnValue || mayFollowHiddenChange || uncertain.some(({ field }) => field === name) ? null : value
  }
  return {
    owner: keepIfCertain('owner', state.life.owner, newOwner, (fact) => getReportedOwners(fact).to),
    roomName: keepIfCertain('roomName', state.life.info.roomName ?? null, roomName, (fact) => getReportedInfo(fact).roomName),
    ...(state.life.info.roomName === null && { isRoomNameErased: true }),
  }
}

/**
 * Returns the changes that may have happened on either side of the command: those that were found after the request, and those that were
 * found before it but are dated after it.
 */
const readFindingsAround = async (
  timeline: RoomTimeline,
  { operationId }: Operation,
  at: string,
  requestRevision: number,
): Promise<readonly RecordedFact[]> => {
  const facts = await readFactsBetween(timeline, addMilliseconds(at, -estimateErrorMs), addMilliseconds(at, estimateErrorMs))
  return facts.filter(
    ({ type, revision, metadata }) =>
      metadata.window &&
      type !== 'RoomObserved' &&
      (revision > requestRevision || metadata.occurredAt > at) &&
      metadata.operationId !== operationId,
  )
}

/**
 * True if the previous command for the field, sent moments earlier, leaves the field's value before this command in doubt.
 * @param repeatsValue This command has a callback, although the ledger already had its value. It may have undone an unreported change.
 */
const followsDoubtfulCommand = (operation: IndexedOperation, field: keyof OperationParameters, repeatsValue: boolean): boolean => {
  const previous = findRecentCommand(operation, field)
  if (!previous) {
    return false
  }
  const isPreviousUnreported = !previous.hasCertainCallback
  if (operation.hasCertainCallback) {
    return repeatsValue && isPreviousUnreported && previous.parameters[field] !== operation.parameters[field]
  }
  // Without a certain callback, a report of this command's change may belong to the previous command.
  return repeatsValue || isPreviousUnreported
}

const findRecentCommand = ({ requestedAt, previous }: IndexedOperation, field: keyof OperationParameters): IndexedOperation | undefined => {
  const since = addMilliseconds(requestedAt, -maxShiftMs)
  for (let earlier = previous; earlier && earlier.requestedAt > since; earlier = earlier.previous) {
    if (field in earlier.parameters && earlier.vendorRejectionRevision === undefined) {
      return earlier
    }
  }
  return undefined
}

/** Unlike `readRoomAsOf`, this leaves out the open operations, because finding them takes time for each operation of the room. */
const readStateAt = async ({ roomId, segments, reader }: RoomTimeline, at: string): Promise<RoomStateAsOf> => {
  const index = findSegmentAt(segments, at)
  const { facts } = await reader.readSegment(roomId, segments[index]!)
  return getRoomStateInSegment(segments, index, facts, at)
}

/** Returns the time of the operation's first callback. That callback can arrive after a check has confirmed the operation. */
const findCallbackTime = async (timeline: RoomTimeline, operation: Operation): Promise<string | undefined> => {
  const { status, confirmation, hasCallback } = operation
  // If the vendor rejected the request, someone else made the matching change.
  if (status === 'rejected') {
    return undefined
  }
  if (!hasCallback) {
    return confirmation?.source === 'callback' ? confirmation.occurredAt : undefined
  }
  return findFirstOwnFactTime(timeline, operation, 'callback')
}

const findFirstOwnFactTime = async (
  { roomId, operations, reader, revision: lastRevision }: RoomTimeline,
  { operationId }: Operation,
  source: Source,
): Promise<string | undefined> => {
  const revisions = operations.get(operationId)!.revisions.filter((revision) => revision <= lastRevision)
  const events = await reader.readRevisions(roomId, revisions)
  const facts = events.filter((event) => isFact(event) && event.metadata.source === source)
  return facts.map(({ metadata }) => withPlausibleTime(metadata).occurredAt).toSorted()[0]
}

/** The estimate of the vendor's clock can drop between a request and its check, which then seems to precede the request. */
const moveBeforeOwnFindings = async (timeline: RoomTimeline, operation: Operation, moment: Moment): Promise<Moment> => {
  const hasFindings = operation.confirmation?.source === 'reconciliation' || operation.hasOkFinding
  const foundAt = hasFindings ? await findFirstOwnFactTime(timeline, operation, 'reconciliation') : undefined
  if (foundAt === undefined || foundAt > moment.at) {
    return moment
  }
  const at = addMilliseconds(foundAt, -1)
  return { at, latestAt: at, concurrentFacts: [] }
}

const findMomentBeforeCallback = async (timeline: RoomTimeline, { operationId }: Operation, callbackTime: string): Promise<Moment> => {
  const at = addMilliseconds(callbackTime, -1)
  const simultaneousFacts = await readFactsBetween(timeline, at, callbackTime)
  return { at, latestAt: at, concurrentFacts: simultaneousFacts.filter(({ metadata }) => metadata.operationId !== operationId) }
}

/** The request's time on the vendor's clock is an estimate that can be too early, so the order of recording decides where it can. */
const findMomentOfRequest = async (timeline: RoomTimeline, operation: Operation, requestRevision: number): Promise<Moment> => {
  const estimate = getVendorRequestTime(operation)
  const latestEstimate = addMilliseconds(estimate, estimateErrorMs)
  const nearbyFacts = await readFactsBetween(timeline, estimate, latestEstimate)
  const at = nearbyFacts
    .filter(({ revision }) => revision < requestRevision)
    .reduce((latest, { metadata }) => maxTimestamp(latest, metadata.occurredAt), estimate)
  if (operation.clockOffsetMs === undefined) {
    // The vendor's clock can be behind unnoticed, so a callback that arrived after the request may also have followed it.
    const recentFacts = await readFactsBetween(timeline, addMilliseconds(estimate, -estimateErrorMs), at)
    const overtakingFacts = recentFacts.filter(({ revision, metadata }) => revision > requestRevision && metadata.source === 'callback')
    // An uncertain period begins just after a fact's time.
    return { at, latestAt: at === estimate ? at : addMilliseconds(at, 1), concurrentFacts: [], overtakingFacts }
  }
  const laterFacts = nearbyFacts.filter(({ metadata }) => metadata.occurredAt > at)
  // The effect of this command or of a later one follows the request, and so does every fact after it.
  const firstEffect = laterFacts.findIndex(
    ({ metadata }) => (timeline.operations.get(metadata.operationId ?? '')?.revisions[0] ?? -1) >= requestRevision,
  )
  if (firstEffect < 0) {
    return { at, latestAt: latestEstimate, concurrentFacts: laterFacts }
  }
  return {
    at,
    latestAt: addMilliseconds(laterFacts[firstEffect]!.metadata.occurredAt, -1),
    concurrentFacts: laterFacts.slice(0, firstEffect),
  }
}

/** A `CreateTime` is in whole seconds, so the room can have been created up to a second after the fact's time. */
const mayBeCreatedAfterRequest = (fact: RecordedFact, at: string, requestRevision: number): boolean =>
  fact.revision > requestRevision && isRoundedCreate(summarizeFact(fact)) && at < addMilliseconds(fact.metadata.occurredAt, 1000)

/** Returns the facts that occurred in (`after`, `by`], in order. */
const readFactsBetween = async (
  { roomId, segments, reader }: RoomTimeline,
  after: string,
  by: string,
): Promise<readonly RecordedFact[]> => {
  const found: RecordedFact[] = []
  for (const segment of segments.slice(findSegmentAt(segments, after), findSegmentAt(segments, by) + 1)) {
    const { facts } = await reader.readSegment(roomId, segment)
    found.push(...facts.filter(({ metadata }) => after < metadata.occurredAt && metadata.occurredAt <= by))
  }
  return found
}
