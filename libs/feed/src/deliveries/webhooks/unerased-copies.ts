import type { ConsumerStore, ConsumerRegistration } from '#feed'
import { getWebhookSettings } from './webhook-dispatcher.js'

const excludesErasures = ({ types }: ConsumerRegistration): boolean => types !== undefined && !types.includes('SubjectErased')

interface UnerasedCopiesDeps {
  readonly consumers: Pick<ConsumerStore, 'list' | 'listDeletedNames'>
  readonly webhooks: Pick<ConsumerStore, 'list' | 'listDeletedNames'>
  /** True on EventStoreDB, where the original events stay on disk until the data is migrated to a new store. False on SQLite. */
  readonly keepsOriginals: boolean
  /** Set if retention has emptied anything. */
  readonly expiredBefore?: string | undefined
  /** Returns true if a text contains the account. Omitted once the account has been forgotten. */
  readonly mentionsAccount?: ((text: string) => boolean) | undefined
}

/**
 * Returns the manual steps that the operator must take after an erasure. They cover the copies of the account's data that the service
 * cannot delete itself.
 * @throws StoreUnavailableError
 */
export const listManualErasureSteps = async ({
  consumers,
  webhooks,
  keepsOriginals,
  expiredBefore,
  mentionsAccount,
}: UnerasedCopiesDeps): Promise<readonly string[]> => {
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
      'Until then, every login on the EventStoreDB server can still read the original events, the entries in the `roomHistory-` and `ownerTrail-` streams, and the old stream names. This data reveals who was erased, and ACLs do not hide it, so remove the logins that must not see it.',
      'Programs that subscribe to EventStoreDB directly must update their copies with the changes in the `rewrittenEvents` stream. See docs/how-to/subscribe-to-eventstoredb.md.',
    )
  } else {
    instructions.push(
      'The erasure replaces the SQLite file. Other programs that have the file open must reopen it once the status is `done`, or their queries will fail. While any of those programs has a transaction open, the erasure stays `running`.',
    )
  }
  if (expiredBefore !== undefined) {
    instructions.push(
      `Retention does not notify subscribers, so their copies of expired data may still name the account. Delete what consumers, webhook targets, and warehouses have from before ${expiredBefore}. The next run of room-ledger sync does this for its own tables.`,
    )
  }
  const labels = [
    ...[...allConsumers, ...allWebhooks].map(({ name }) => name),
    ...allWebhooks.map((webhook) => getWebhookSettings(webhook).url),
  ]
  if (mentionsAccount && labels.some(mentionsAccount)) {
    instructions.push(
      'The name or URL of a consumer or webhook contains the account. An erasure does not change those, because that would break the subscriber. Delete it, so that the API no longer lists it.',
    )
  }
  if (mentionsAccount && [...(await consumers.listDeletedNames()), ...(await webhooks.listDeletedNames())].some(mentionsAccount)) {
    instructions.push('The name of a deleted consumer or webhook contains the account. That name stays in the store and in its backups.')
  }
  for (const reader of unnotifiedReaders) {
    instructions.push(
      `The ${reader} will not be notified of the erasure, because it does not subscribe to SubjectErased events. Delete its copies of the data manually.`,
    )
  }
  return instructions
}
