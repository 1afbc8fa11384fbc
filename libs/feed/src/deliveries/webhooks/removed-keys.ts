import type { ConsumerRegistration, TargetChoice } from '#feed'

/** The API keys as they are now, and their past removals. */
export interface KeyStatus {
  readonly keys: readonly { readonly id: string; readonly scopes: readonly string[] }[]
  /** The log position of each key's last removal, by key ID. */
  readonly removals: ReadonlyMap<string, bigint>
}

/**
 * Returns the IDs of the API keys that created or last moved a webhook, and that have since lost their access to events. A key that was
 * removed and added again counts, because its ID may now belong to someone else.
 */
export const findRemovedKeys = (
  { createdBy, createdAtPosition, lastMove }: ConsumerRegistration,
  { keys, removals }: KeyStatus,
): readonly string[] => {
  const choices: readonly TargetChoice[] = [{ by: createdBy, position: createdAtPosition }, ...(lastMove ? [lastMove] : [])]
  const removedIds = choices.flatMap(({ by, position }) => {
    const { kind, id = '' } = (by ?? {}) as { readonly kind?: string; readonly id?: string }
    const canReadEvents = keys.some((key) => key.id === id && key.scopes.includes('events:read'))
    const wasRemovedSince = (removals.get(id) ?? -1n) > position
    return kind === 'apiKey' && (!canReadEvents || wasRemovedSince) ? [id] : []
  })
  return [...new Set(removedIds)]
}
