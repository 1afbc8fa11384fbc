import type { ConsumerStore, ConsumerRegistration } from '#feed'

const excludesErasures = ({ types }: ConsumerRegistration): boolean => types !== undefined && !types.includes('SubjectErased')

interface UnerasedCopiesDeps {
  readonly consumers: Pick<ConsumerStore, 'list'>
  readonly webhooks: Pick<ConsumerStore, 'list'>
  /** True if the store keeps the original events on disk until it is migrated. */
  readonly keepsOriginals: boolean
}

/**
 * Returns instructions that tell the operator how to delete the copies of an account's data that an erasure cannot remove.
 * @throws StoreUnavailable
 */
export const listManualErasureSteps = async ({ consumers, webhooks, keepsOriginals }: UnerasedCopiesDeps): Promise<readonly string[]> => {
  const [allConsumers, allWebhooks] = await Promise.all([consumers.list(), webhooks.list()])
  const unnotifiedReaders = [
    ...allConsumers.filter(excludesErasures).map(({ name }) => `consumer ${name}`),
    ...allWebhooks.filter(excludesErasures).map(({ name }) => `webhook ${name}`),
  ]
  const instructions = [
    'Backups made before the erasure still contain the account. Delete them, or erase the account again after a restore.',
  ]
  if (keepsOriginals) {
    instructions.push(
      'EventStoreDB still has the account on disk. To remove it, run `room-ledger migrate` into a new store, then delete the old store.',
    )
  }
  for (const reader of unnotifiedReaders) {
    instructions.push(`The ${reader} is not notified, because its types exclude SubjectErased. Delete its copies manually.`)
  }
  return instructions
}
