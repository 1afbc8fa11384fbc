/** Says who ended each broadcast. */
import { precedesRequest } from '../attribution/call-times.js'
import type { Operation } from '../attribution/operation.js'
import { unknownActor, type Actor, type RecordedFact, type Requester } from '../events/events.js'
import { isOkFinding } from '../events/ok-finding.js'
import type { RoomLifeSpan } from '../state/life-spans.js'
import { getReportedOwners, maxTimestamp, type RoomTimelineEntry } from '../time/timeline.js'
import { getVendorRequestTime, toVendorTime } from '../time/vendor-time.js'

export const endingKinds = ['owner', 'command', 'other', 'system', 'unknown'] as const
export type EndingKind = (typeof endingKinds)[number]

/** The `cause` that the vendor reports when it closes a room after an idle period. */
export const idleTimeoutCause = 'DestroyBySystem'

/** Who ended a broadcast, and why. */
export interface Ending {
  /**
   * - `owner`: the account that owned the room at that time.
   * - `command`: a command through this service, also if its callback was lost.
   * - `other`: another account, such as another program's admin account.
   * - `system`: the vendor's auto-destroy rules.
   * - `unknown`: the end was not reported, or the record does not show whether its actor owned the room.
   */
  readonly kind: EndingKind
  /** The operator that the destroy callback names. Without one, this is the system actor `unknown`. */
  readonly actor: Actor
  /** Present for a command. */
  readonly operationId?: string
  readonly requestedBy?: Requester
  readonly reason?: string
  /** Present if a reason was given, and an erasure has removed it. */
  readonly reasonErased?: true
  /** `ambiguous` if the command is only the probable cause. */
  readonly attribution?: 'unique' | 'ambiguous'
}

export interface FoundEnding {
  readonly ending: Ending
  /** The callback or the finding that ended the broadcast, if there is one. */
  readonly fact: RecordedFact | undefined
}

type Span = RoomLifeSpan<RecordedFact>

/**
 * Returns the ending of each life, or undefined for one that is open.
 * @param factsByLife All entries of the timeline. A callback can follow the check that has ended its life.
 */
export const findEndings = (
  spans: readonly Span[],
  factsByLife: ReadonlyMap<number, readonly RoomTimelineEntry<RecordedFact>[]>,
  operations: readonly Operation[],
): readonly (FoundEnding | undefined)[] => {
  const destroys = operations.filter(({ kind }) => kind === 'destroy-room')
  return spans.map((span, index) => {
    if (!span.end) {
      return undefined
    }
    const ends = factsByLife.get(span.life)!.filter(({ summary }) => summary.type === 'RoomDestroyed')
    const callback = ends.find(({ summary }) => summary.source === 'callback')?.fact
    if (callback) {
      return describeReportedEnd(callback, span, destroys)
    }
    const candidates = destroys.filter((destroy) => mayHaveEndedUnreported(destroy) && isDuringLife(destroy, spans, index, operations))
    const command = candidates.findLast(({ vendor }) => vendor?.errorCode === 0) ?? candidates[0]
    return {
      ending: command ? toCommandEnding(command, unknownActor, 'ambiguous') : { kind: 'unknown', actor: unknownActor },
      fact: ends[0]?.fact,
    }
  })
}

/**
 * Ends an open life if the vendor has accepted a destroy since its last fact. Evidence about one account needs this, because it lacks the
 * next host's create, which may be the only fact that shows the end.
 */
export const endAtAcceptedDestroy = (span: Span, operations: readonly Operation[]): Span => {
  const { fact, at } = span.placed.at(-1)!
  const destroy = operations.find(
    (operation) =>
      operation.kind === 'destroy-room' &&
      operation.vendor?.errorCode === 0 &&
      mayHaveEndedUnreported(operation) &&
      precedesRequest(fact, operation, operations),
  )
  if (span.end || !destroy?.answeredAt) {
    return span
  }
  return { ...span, end: { untilWithin: { after: at, by: maxTimestamp(at, toVendorTime(destroy, destroy.answeredAt)) } } }
}

/** True if the life had begun when the operation was requested, or if that operation's OK has revealed the life. */
export const hadBegun = (span: Span | undefined, operation: Operation, operations: readonly Operation[]): boolean => {
  if (!span) {
    return false
  }
  const { fact, at } = span.placed[0]!
  const wasUnknownBefore = span.life === 1 && fact.type !== 'RoomCreated'
  return (
    wasUnknownBefore ||
    precedesRequest(fact, operation, operations) ||
    (isOkFinding(fact.metadata) && at <= getVendorRequestTime(operation))
  )
}

/** True if the operation was requested after the life at `index` had begun, and before the next one began. */
export const isDuringLife = (operation: Operation, spans: readonly Span[], index: number, operations: readonly Operation[]): boolean =>
  hadBegun(spans[index], operation, operations) && !hadBegun(spans[index + 1], operation, operations)

const mayHaveEndedUnreported = ({ status, confirmation, hasCallback }: Operation): boolean =>
  (status === 'accepted' || confirmation?.source === 'reconciliation') && !hasCallback

const describeReportedEnd = (callback: RecordedFact, { placed }: Span, destroys: readonly Operation[]): FoundEnding => {
  const { actor, operationId, attribution = 'unique' } = callback.metadata
  const command = destroys.find((destroy) => destroy.operationId === operationId)
  if (operationId !== undefined && command?.status !== 'rejected') {
    // An export can have the callback without its request.
    const ending = command ? toCommandEnding(command, actor, attribution) : ({ kind: 'command', actor, operationId, attribution } as const)
    return { ending, fact: callback }
  }
  const owner = getReportedOwners(callback).to ?? placed.findLast(({ summary }) => summary.to !== undefined)?.summary.to
  return { ending: { kind: classifyActor(callback, owner), actor }, fact: callback }
}

const classifyActor = ({ data, metadata: { actor } }: RecordedFact, owner: string | undefined): EndingKind => {
  if (('cause' in data && data.cause === idleTimeoutCause) || (actor.kind === 'system' && actor.id !== unknownActor.id)) {
    return 'system'
  }
  if (actor.kind === 'system' || (actor.kind === 'account' && owner === undefined)) {
    return 'unknown'
  }
  return actor.id === owner ? 'owner' : 'other'
}

const toCommandEnding = (
  { operationId, requestedBy, reason, reasonErased }: Operation,
  actor: Actor,
  attribution: 'unique' | 'ambiguous',
): Ending => ({
  kind: 'command',
  actor,
  operationId,
  requestedBy,
  ...(reason !== null && { reason }),
  ...(reasonErased && { reasonErased }),
  attribution,
})
