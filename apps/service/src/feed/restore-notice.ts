import type { ConsumerRegistration } from '#feed'
import type { RestoreMark } from '#ledger'

export interface RestoreNotice {
  /**
   * When the ledger was last restored from a backup. Events that you received before then may be lost, so reload your data. Omitted if
   * there was no restore, or if the named consumer was created or moved with `seek` afterward.
   */
  readonly restoredAt?: string
}

/** @param consumer Omit it for a reader that the service does not know. */
export const getRestoreNotice = (mark: RestoreMark | undefined, consumer?: ConsumerRegistration): RestoreNotice =>
  mark && mark.position > (consumer?.changedAtPosition ?? -1n) ? { restoredAt: mark.restoredAt } : {}
