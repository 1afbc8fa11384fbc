import { readConsumerRegistry } from '#feed'
import { findRemovedKeys, webhookStreamNames } from '#feed/deliveries'
import { readKeyRemovals } from '#ledger'
import { openApiKeys, type ApiKeySummary, type Settings } from '#platform/settings'
import type { EventLog } from '#store'
import { createNoteFinding, type DoctorFinding } from './finding.js'

/**
 * Names the webhooks that were created or last moved by an API key that has lost its access. They are notes, because an operator may have
 * kept such a webhook on purpose.
 */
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
  const removals = await readKeyRemovals(log)
  return [...webhooks].flatMap(([name, webhook]) => {
    const remedy = `If its target should not receive events, run room-ledger webhooks delete ${name} with an admin key`
    return findRemovedKeys(webhook, { keys, removals }).map((keyId) =>
      createNoteFinding(
        'webhooks',
        `${name} was created or moved by the API key ${keyId}, which has since been removed or lost events:read. ${remedy}`,
      ),
    )
  })
}
