import { openApiKeys, type ApiKeySummary, type Settings } from '#platform/settings'
import type { EventLog } from '#store'
import { describeWebhooksOfRemovedKeys } from '../keys/affected-webhooks.js'
import { createNoteFinding, type DoctorFinding } from './finding.js'

/** Names the webhooks that depend on an API key that has lost its access. They are notes, because such a webhook delivers nothing. */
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
  return (await describeWebhooksOfRemovedKeys(log, keys)).map(({ description }) => createNoteFinding('webhooks', description))
}
