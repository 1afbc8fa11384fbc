import { readConsumerRegistry } from '#feed'
import { getWebhookSettings, webhookStreamNames } from '#feed/deliveries'
import { lostWebhookChangeReason } from '#ledger'
import { openApiKeys, type ApiKeySummary, type Settings } from '#platform/settings'
import type { EventLog } from '#store'
import { describeWebhooksOfRemovedKeys } from '../keys/affected-webhooks.js'
import { createErrorFinding, createNoteFinding, type DoctorFinding } from './finding.js'

/** Names the webhooks that the service has paused, and that wait for an administrator. */
export const checkWebhooks = async (settings: Pick<Settings, 'apiKeysFile'>, log: EventLog): Promise<readonly DoctorFinding[]> => [
  ...(await checkPausesAfterLoss(log)),
  ...(await checkWebhookKeys(settings, log)),
]

/** These pauses outlast the pause of retention, and no alert reports a paused webhook. */
const checkPausesAfterLoss = async (log: EventLog): Promise<readonly DoctorFinding[]> => {
  const webhooks = await readConsumerRegistry(log, webhookStreamNames.registry)
  return [...webhooks].flatMap(([name, webhook]) => {
    const { state, why } = getWebhookSettings(webhook)
    const remedy = `Run room-ledger webhooks resume ${name} if it should still receive events, and otherwise delete or pause it yourself`
    return state === 'paused' && why === lostWebhookChangeReason
      ? [createErrorFinding('webhooks', `${name} is paused, because ${why}. ${remedy}`)]
      : []
  })
}

/** Names the webhooks that depend on an API key that has lost its access. They are notes, because such a webhook delivers nothing. */
const checkWebhookKeys = async ({ apiKeysFile }: Pick<Settings, 'apiKeysFile'>, log: EventLog): Promise<readonly DoctorFinding[]> => {
  let keys: readonly ApiKeySummary[]
  try {
    keys = apiKeysFile === undefined ? [] : openApiKeys(apiKeysFile, { isSandbox: true }).list()
  } catch {
    // The check of the API keys reports an unusable file.
    return []
  }
  return (await describeWebhooksOfRemovedKeys(log, keys)).map(({ description }) => createNoteFinding('webhooks', description))
}
