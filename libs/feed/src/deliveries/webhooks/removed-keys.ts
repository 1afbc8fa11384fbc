import { getChooserId, getTargetChoices, type ConsumerRegistration } from '#feed'

/** The API keys as they are now, and their past revocations. */
export interface KeyStatus {
  readonly keys: readonly { readonly id: string; readonly scopes: readonly string[] }[]
  /** The log position of each key's last removal or rotation that did not keep its webhooks, by key ID. */
  readonly revocations: ReadonlyMap<string, bigint>
}

/**
 * Returns the IDs of the API keys that a webhook's deliveries depend on, and that have since lost their access to events. A key that was
 * removed and added again counts, because its ID may now belong to someone else. So does a rotation, because the secret may have leaked.
 */
export const findRemovedKeys = (webhook: ConsumerRegistration, { keys, revocations }: KeyStatus): readonly string[] => {
  const removedIds = Object.values(getTargetChoices(webhook)).flatMap((choice) => {
    const id = getChooserId(choice, 'apiKey')
    if (id === undefined) {
      return []
    }
    const hasScope = keys.some((key) => key.id === id && key.scopes.includes(choice.scope ?? 'events:read'))
    const wasRevokedSince = (revocations.get(id) ?? -1n) > choice.position
    return !hasScope || wasRevokedSince ? [id] : []
  })
  return [...new Set(removedIds)]
}
