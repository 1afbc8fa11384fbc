import { readConsumerRegistry, type ConsumerRegistration } from '#feed'
import { findAbsentUsers, findRemovedKeys, getWebhookSettings, maxAbsenceDays, webhookStreamNames } from '#feed/deliveries'
import { lostWebhookChangeReason, readLoggedKeys } from '#ledger'
import { openApiKeys, type ApiKeySummary, type Settings } from '#platform/settings'
import type { EventLog } from '#store'
import { describeRemovedKey } from '../keys/affected-webhooks.js'
import { createErrorFinding, createNoteFinding, type DoctorFinding } from './finding.js'

/** Names the webhooks that the service has paused or is about to pause, and that wait for an administrator. */
export const checkWebhooks = async ({ apiKeysFile }: Pick<Settings, 'apiKeysFile'>, log: EventLog): Promise<readonly DoctorFinding[]> => {
  const webhooks = await readConsumerRegistry(log, webhookStreamNames.registry)
  const { revocations } = await readLoggedKeys(log)
  const keys = tryReadKeys(apiKeysFile)
  return [...webhooks.values()].flatMap((webhook) => checkWebhook(webhook, keys ? findRemovedKeys(webhook, { keys, revocations }) : []))
}

/** The check of the API keys reports an unusable file. */
const tryReadKeys = (file: string | undefined): readonly ApiKeySummary[] | undefined => {
  try {
    return file === undefined ? [] : openApiKeys(file, { isSandbox: true }).list()
  } catch {
    return undefined
  }
}

const checkWebhook = (webhook: ConsumerRegistration, removedKeys: readonly string[]): readonly DoctorFinding[] => {
  const { name } = webhook
  const { state, why } = getWebhookSettings(webhook)
  const absences = findAbsentUsers(webhook, Date.now()).map(
    ({ id, expiresAt }) =>
      `${name} depends on the OIDC user ${id}, so it is paused from ${new Date(expiresAt).toISOString()}, when that user has not authenticated for ${maxAbsenceDays} days. With an admin key, run room-ledger webhooks resume ${name} if its receiver is yours, and room-ledger webhooks delete ${name} if not`,
  )
  const notes = [...removedKeys.map((id) => describeRemovedKey(name, id)), ...absences].map((text) => createNoteFinding('webhooks', text))
  if (state !== 'paused' || !why) {
    return notes
  }
  const pause = `${name} is paused, because ${why}. Run room-ledger webhooks resume ${name} if it should still receive events, and otherwise delete or pause it yourself`
  if (why === lostWebhookChangeReason) {
    // This pause outlasts the pause of retention.
    return [createErrorFinding('webhooks', pause), ...notes]
  }
  // A pause also outlasts its cause, such as a scope that a key lacked for a moment.
  return notes.length > 0 ? notes : [createNoteFinding('webhooks', pause)]
}
