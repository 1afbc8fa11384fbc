/** Selects the accepted commands whose callbacks are missing, and whose OK a check therefore stores. */
import { foundExistingRoom, getFieldsConfirmedBy, setsValues, sharesField, type Operation } from './operation.js'
import type { Fact } from '../events/events.js'

export const awaitsOkFinding = (operation: Operation): boolean =>
  operation.status === 'accepted' && !foundExistingRoom(operation) && !operation.hasCallback && !operation.hasOkFinding

/**
 * Returns, in request order: the operation that the check resolves, those whose values its read shows, and the earlier ones that set the
 * same fields. The callbacks of all others may still be on their way.
 */
export const selectOperationsWithOk = (
  operations: readonly Operation[],
  read: Fact,
  checkedId: string | undefined,
): readonly Operation[] => {
  const isConcerned = (operation: Operation): boolean =>
    operation.operationId === checkedId || (setsValues(operation) && getFieldsConfirmedBy(operation, read).length > 0)
  const waiting = operations.filter(awaitsOkFinding)
  return waiting.filter((operation, index) =>
    waiting.slice(index).some((later) => isConcerned(later) && (later === operation || sharesField(later, operation))),
  )
}
