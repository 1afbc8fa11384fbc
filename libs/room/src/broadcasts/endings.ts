/** Says who ended each broadcast. */
import { precedesRequest } from '../attribution/call-times.js'
import { findUnreportedDestroy, mayHaveEndedUnreported } from '../attribution/commands-of-lives.js'
import { getFactInitiator, mayNameInternalId, type Initiator } from '../attribution/initiator.js'
import { hasOk, type Operation } from '../attribution/operation.js'
import { isImported, unknownActor, type Actor, type RecordedFact, type Requester } from '../events/events.js'
import type { RoomLifeSpan } from '../state/life-spans.js'
import type { RoomTimelineEntry } from '../time/timeline.js'
import { maxTimestamp } from '../time/timestamps.js'
import { toVendorTime } from '../time/vendor-time.js'

/** Who ended a broadcast, and why. */
export interface Ending {
  /**
   * - `owner`: the account that owned the room at that time.
   * - `command`: a command through this service, also if its callback was lost.
   * - `other`: another account, such as another program's admin account.
   * - `system`: the vendor's auto-destroy rules.
   * - `unknown`: the end was not reported, or the record does not show whether its actor owned the room.
   */
  readonly kind: Initiator
  /**
   * The operator that the destroy callback names. Without one, this is the system actor `unknown`. For the kind `other`, the list for
   * dashboards has it only with `include=requester`, like `requestedBy` and `reason`.
   */
  readonly actor?: Actor
  /** Present if the last owner ended the broadcast, or had it ended, after someone other than the owner before had given them the room. */
  readonly afterTakeover?: true
  /** Present for a command. */
  readonly operationId?: string
  readonly requestedBy?: Requester
  readonly reason?: string
  /** Present if a reason was given, and an erasure has removed it. */
  readonly reasonErased?: true
  /** `ambiguous` if the command is only the probable cause. */
  readonly attribution?: 'unique' | 'ambiguous'
  /** Present if the destroy callback came from an imported file. An import is only as trustworthy as its file. */
  readonly imported?: true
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
      const ending = describeReportedEnd(callback, span, destroys)
      return { ending: isImported(callback) ? { ...ending, imported: true } : ending, fact: callback }
    }
    const command = findUnreportedDestroy(destroys, spans, index, operations)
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
      hasOk(operation) &&
      mayHaveEndedUnreported(operation) &&
      precedesRequest(fact, operation, operations),
  )
  if (span.end || !destroy?.answeredAt) {
    return span
  }
  return { ...span, end: { untilWithin: { after: at, by: maxTimestamp(at, toVendorTime(destroy, destroy.answeredAt)) } } }
}

export const findLastOwner = ({ placed }: Span): string | undefined =>
  placed.findLast(({ fact, summary }) => summary.to !== undefined && !mayNameInternalId(fact))?.summary.to

const describeReportedEnd = (callback: RecordedFact, span: Span, destroys: readonly Operation[]): Ending => {
  const { actor, operationId, attribution = 'unique' } = callback.metadata
  const command = destroys.find((destroy) => destroy.operationId === operationId)
  const kind = getFactInitiator(callback, findLastOwner(span), command?.status === 'rejected')!
  if (kind !== 'command') {
    return { kind, actor }
  }
  // An export can have the callback without its request.
  return command ? toCommandEnding(command, actor, attribution) : { kind, actor, operationId, attribution }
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
