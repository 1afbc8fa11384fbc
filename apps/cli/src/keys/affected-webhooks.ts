import { readConsumerRegistry } from '#feed'
import { findRemovedKeys, webhookStreamNames, type KeyStatus } from '#feed/deliveries'
import { readLoggedKeys } from '#ledger'
import { openStore } from '#ledger/open'
import type { EventStoreSettings } from '#platform/settings'
import type { EventLog } from '#store'
import { checkStoreExists, readLedgerFile } from '../common/stores.js'

/** Returns one entry for each webhook and each of its keys that has lost its access. */
export const describeWebhooksOfRemovedKeys = async (log: EventLog, keys: KeyStatus['keys']) => {
  const webhooks = await readConsumerRegistry(log, webhookStreamNames.registry)
  const { removals } = await readLoggedKeys(log)
  return [...webhooks].flatMap(([name, webhook]) =>
    findRemovedKeys(webhook, { keys, removals }).map((keyId) => ({
      keyId,
      description: `${name} depends on the API key ${keyId}, which has lost its access, so the service pauses it. With an admin key, run room-ledger webhooks resume ${name} if its receiver is yours, and room-ledger webhooks delete ${name} if not`,
    })),
  )
}

/** Describes the webhooks that the removal of one key pauses. It disturbs no running service. */
export const describeAffectedWebhooks = async (
  eventStore: EventStoreSettings,
  removedId: string,
  keys: KeyStatus['keys'],
): Promise<readonly string[]> => {
  const describe = async (log: EventLog): Promise<readonly string[]> =>
    (await describeWebhooksOfRemovedKeys(log, keys)).flatMap(({ keyId, description }) => (keyId === removedId ? [description] : []))
  const problem = checkStoreExists(eventStore)
  if (problem !== undefined) {
    throw new Error(problem)
  }
  if (eventStore.kind === 'sqlite') {
    return readLedgerFile(eventStore.path, describe)
  }
  const { store } = await openStore(eventStore)
  return describe(store).finally(() => store.close())
}
