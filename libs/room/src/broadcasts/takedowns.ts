/** Says which broadcasts someone ended in the host's place. */
import { getFactInitiator, getOwnerBefore, mayNameInternalId } from '../attribution/initiator.js'
import type { Operation } from '../attribution/operation.js'
import type { RecordedFact } from '../events/events.js'
import type { RoomLifeSpan } from '../state/life-spans.js'
import { getOwnerPeriodsInLife } from '../state/value-periods.js'
import { findLastOwner, type Ending } from './endings.js'

type Span = RoomLifeSpan<RecordedFact>

/** Returns the account or person that ended a broadcast. For a command, that is whom it was sent for. */
export const getEndingAuthor = ({ kind, actor, requestedBy }: Ending): string | undefined =>
  kind === 'command' ? requestedBy?.onBehalfOf : actor?.id

/**
 * True if someone other than the previous owner gave the room to its last owner. A host who gets their own room back has not taken it over.
 */
export const isTakenOver = (span: Span, operations: readonly Operation[]): boolean => {
  const [last, previous] = getOwnerPeriodsInLife(span)
    .filter(({ reportedBy }) => !mayNameInternalId(reportedBy.fact))
    .toReversed()
  if (!last || !previous || last.link === 'inferred' || last.value === span.placed[0]!.summary.to) {
    return false
  }
  const { fact } = last.reportedBy
  const { operationId } = fact.metadata
  const command = operationId === undefined ? undefined : operations.findLast((operation) => operation.operationId === operationId)
  const initiator = getFactInitiator(fact, previous.value, command?.status === 'rejected')
  return initiator === 'command' ? command?.requestedBy.onBehalfOf !== (getOwnerBefore(fact) ?? previous.value) : initiator === 'other'
}

/** Decides whether an ending is a takedown, and marks it if that is because of a takeover. */
export const judgeEnding = (
  ending: Ending,
  span: Span,
  wasTakenOver: boolean,
): { readonly ending: Ending; readonly isTakedown: boolean } => {
  const { kind } = ending
  const author = getEndingAuthor(ending)
  const isForOwner = author !== undefined && [findLastOwner(span), span.placed.at(-1)!.summary.to].includes(author)
  const isOwnersWish = kind === 'owner' || (kind === 'command' && isForOwner)
  if (isOwnersWish && wasTakenOver) {
    return { ending: { ...ending, afterTakeover: true }, isTakedown: true }
  }
  return { ending, isTakedown: !isOwnersWish && (kind === 'command' || kind === 'other') }
}
