import { readConsumerRegistry } from '#feed'
import { findRemovedKeys, webhookStreamNames } from '#feed/deliveries'
import { openStore } from '#ledger/open'
import type { EventStoreSettings } from '#platform/settings'
import type { EventLog } from '#store'
import { checkStoreExists, readLedgerFile } from '../common/stores.js'

export const describeRemovedKey = (webhookName: string, keyId: string): string =>
  `${webhookName} depends on the API key ${keyId}, which has lost its access or has a new secret, so the service pauses it. With an admin key, run room-ledger webhooks resume ${webhookName} if its receiver is yours, and room-ledger webhooks delete ${webhookName} if not`

/** Describes the webhooks that the removal or rotation of one key pauses. It disturbs no running service. */
export const describeAffectedWebhooks = async (eventStore: EventStoreSettings, keyId: string): Promise<readonly string[]> => {
  const describe = async (log: EventLog): Promise<readonly string[]> =>
    [...(await readConsumerRegistry(log, webhookStreamNames.registry)).values()]
      .filter((webhook) => findRemovedKeys(webhook, { keys: [], revocations: new Map() }).includes(keyId))
      .map(({ name }) => describeRemovedKey(name, keyId))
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
