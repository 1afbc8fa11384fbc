import { getChoosingKeyId, getTargetChoices, type ConsumerRegistration } from '#feed'

/** The API keys as they are now, and their past removals. */
export interface KeyStatus {
  readonly keys: readonly { readonly id: string; readonly scopes: readonly string[] }[]
  /** The log position of each key's last removal, by key ID. */
  readonly removals: ReadonlyMap<string, bigint>
}

/**
 * Returns the IDs of the API keys that a webhook's deliveries depend on, and that have since lost their access to events. A key that was
 * removed and added again counts, because its ID may now belong to someone else.
 */
export const findRemovedKeys = (webhook: ConsumerRegistration, { keys, removals }: KeyStatus): readonly string[] => {
  const removedIds = Object.values(getTargetChoices(webhook)).flatMap((choice) => {
    const id = getChoosingKeyId(choice)
    if (id === undefined) {
      return []
    }
    const hasScope = keys.some((key) => key.id === id && key.scopes.includes(choice.scope ?? 'events:read'))
    const wasRemovedSince = (removals.get(id) ?? -1n) > choice.position
    return !hasScope || wasRemovedSince ? [id] : []
  })
  return [...new Set(removedIds)]
}
