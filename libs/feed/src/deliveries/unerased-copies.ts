import type { ConsumerStore, ConsumerRegistration } from '#feed'

const excludesErasures = ({ types }: ConsumerRegistration): boolean => types !== undefined && !types.includes('SubjectErased')

interface UnerasedCopiesDeps {
  readonly consumers: Pick<ConsumerStore, 'list'>
  readonly webhooks: Pick<ConsumerStore, 'list'>
  /** True if the original, unerased events stay on disk until the data is migrated to a new store. */
  readonly keepsOriginals: boolean
}

/**
 * Returns the manual steps that the operator must take after an erasure. They cover the copies of the account's data that the service
 * cannot delete itself.
 * @throws StoreUnavailableError
 */
export const listManualErasureSteps = async ({ consumers, webhooks, keepsOriginals }: UnerasedCopiesDeps): Promise<readonly string[]> => {
  const [allConsumers, allWebhooks] = await Promise.all([consumers.list(), webhooks.list()])
  const unnotifiedReaders = [
    ...allConsumers.filter(excludesErasures).map(({ name }) => `consumer ${name}`),
    ...allWebhooks.filter(excludesErasures).map(({ name }) => `webhook ${name}`),
  ]
  const instructions = [
    "Backups made before the erasure still contain the account's data. Delete them, or erase the account again after restoring a backup.",
  ]
  if (keepsOriginals) {
    instructions.push(
      "EventStoreDB still has the account's data on disk. To remove it, move to a new store with `room-ledger migrate`, then delete the old store.",
    )
  }
  for (const reader of unnotifiedReaders) {
    instructions.push(
      `The ${reader} is not notified of the erasure, because it does not subscribe to SubjectErased events. Delete its copies of the data manually.`,
    )
  }
  return instructions
}
