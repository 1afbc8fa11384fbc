import { findRemovedKey, readConsumerRegistry } from '#feed'
import { webhookStreamNames } from '#feed/deliveries'
import { openApiKeys, type ApiKeySummary, type Settings } from '#platform/settings'
import type { EventLog } from '#store'
import { createNoteFinding, type DoctorFinding } from './finding.js'

/** Names the webhooks whose API key is gone. They are notes, because an operator may have kept such a webhook on purpose. */
export const checkWebhookKeys = async (
  { apiKeysFile }: Pick<Settings, 'apiKeysFile'>,
  log: EventLog,
): Promise<readonly DoctorFinding[]> => {
  let keys: readonly ApiKeySummary[]
  try {
    keys = apiKeysFile === undefined ? [] : openApiKeys(apiKeysFile, { isSandbox: true }).list()
  } catch {
    // The check of the API keys reports an unusable file.
    return []
  }
  const webhooks = await readConsumerRegistry(log, webhookStreamNames.registry)
  return [...webhooks].flatMap(([name, webhook]) => {
    const keyId = findRemovedKey(webhook, keys)
    const remedy = `If its target should not receive events, run room-ledger webhooks delete ${name} with an admin key`
    return keyId === undefined ? [] : createNoteFinding('webhooks', `${name} outlives the removed API key ${keyId}. ${remedy}`)
  })
}
