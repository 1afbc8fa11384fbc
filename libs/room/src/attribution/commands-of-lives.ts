/** Tells which life a command went to, if no callback does. */
import { precedesRequest } from './call-times.js'
import { hasOk, type Operation } from './operation.js'
import type { RecordedFact } from '../events/events.js'
import { isOkFinding } from '../events/ok-finding.js'
import type { RoomTimelineEntry } from '../time/timeline.js'
import { addMilliseconds } from '../time/timestamps.js'
import { getVendorRequestTime, toVendorTime } from '../time/vendor-time.js'

interface LifeFacts {
  readonly life: number
  readonly placed: readonly RoomTimelineEntry<RecordedFact>[]
}

/** True if the life had begun when the operation was requested, or if that operation's OK has revealed the life. */
export const hadBegun = (span: LifeFacts | undefined, operation: Operation, operations: readonly Operation[]): boolean => {
  if (!span) {
    return false
  }
  const { fact, at } = span.placed[0]!
  const wasUnknownBefore = span.life === 1 && fact.type !== 'RoomCreated'
  return (
    wasUnknownBefore ||
    precedesRequest(fact, operation, operations) ||
    (isOkFinding(fact.metadata) && wasShownDuringCall(fact, at, operation))
  )
}

/** True if the operation was requested after the life at `index` had begun, and before the next one began. */
export const isDuringLife = (operation: Operation, spans: readonly LifeFacts[], index: number, operations: readonly Operation[]): boolean =>
  hadBegun(spans[index], operation, operations) && !hadBegun(spans[index + 1], operation, operations)

export const mayHaveEndedUnreported = ({ status, confirmation, hasCallback }: Operation): boolean =>
  (status === 'accepted' || confirmation?.source === 'reconciliation') && !hasCallback

/** A start that an OK has shown is dated at the response. Earlier releases dated it before the request. */
const wasShownDuringCall = ({ metadata }: RecordedFact, at: string, operation: Operation): boolean =>
  at <=
  (metadata.window && operation.answeredAt
    ? addMilliseconds(toVendorTime(operation, operation.answeredAt), 1)
    : getVendorRequestTime(operation))

/** Returns the command that probably ended the life at `index`, whose destroy callback is missing. */
export const findUnreportedDestroy = (
  destroys: readonly Operation[],
  spans: readonly LifeFacts[],
  index: number,
  operations: readonly Operation[],
): Operation | undefined => {
  const candidates = destroys.filter((destroy) => mayHaveEndedUnreported(destroy) && isDuringLife(destroy, spans, index, operations))
  return candidates.findLast(hasOk) ?? candidates[0]
}
