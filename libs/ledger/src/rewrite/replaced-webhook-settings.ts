import { isDeepStrictEqual } from 'node:util'
import type { EventReplacement, EventStore, JsonObject, RecordedEvent } from '#store'
import { webhooksStream } from '../common/streams.js'
import { retryOnConflict } from './retry-on-conflict.js'

/** The settings that can hold a secret or an account, and that a later change replaces as a whole. */
const replaceableSettings = ['url', 'headers', 'secrets']
/** Stands for the whole webhook among the replaced settings. */
const deletion = 'deletion'

type WebhookChange = { readonly name: string; readonly target?: JsonObject; readonly push?: JsonObject }

/** Returns an event's data without the replaced settings. A registration keeps the fields that every release requires. */
const withoutSettings = ({ type, data }: RecordedEvent, replaced: ReadonlySet<string>): JsonObject => {
  const { target, push } = data as WebhookChange
  const isDeleted = replaced.has(deletion)
  const isReplaced = (setting: string): boolean => replaced.has(setting) || (isDeleted && replaceableSettings.includes(setting))
  const remainingPush = Object.fromEntries(Object.entries(push ?? {}).filter(([setting]) => !isReplaced(setting)))
  if (type === 'ConsumerChanged') {
    return { ...data, push: remainingPush }
  }
  const registration = { ...data, push: { secrets: [], ...remainingPush } }
  if (isDeleted) {
    return { ...registration, from: 'start', cursor: 'start', target: { url: '' } }
  }
  return isReplaced('url') ? { ...registration, target: { ...target, url: '' } } : registration
}

async function* readReplacements(store: EventStore): AsyncGenerator<EventReplacement> {
  const replacedByName = new Map<string, Set<string>>()
  for await (const event of store.readStream(webhooksStream, { direction: 'backwards' })) {
    const { name, push = {} } = event.data as WebhookChange
    const replaced = replacedByName.getOrInsertComputed(name, () => new Set())
    if (event.type === 'ConsumerRemoved') {
      replaced.add(deletion)
      continue
    }
    const data = withoutSettings(event, replaced)
    if (!isDeepStrictEqual(data, event.data)) {
      yield { before: event, after: { ...event, data } }
    }
    replaceableSettings.filter((setting) => setting in push).forEach((setting) => replaced.add(setting))
  }
}

/**
 * Removes the replaced URLs, headers, and secrets of webhooks from the log, and the settings of deleted webhooks. The current settings
 * stay the same. These events are not in the Merkle tree, so the change needs no record.
 * @throws StoreUnavailableError
 */
export const emptyReplacedWebhookSettings = (store: EventStore): Promise<void> =>
  retryOnConflict(async () => {
    const replacements = await Array.fromAsync(readReplacements(store))
    return replacements.length === 0 || store.rewrite(replacements.toReversed())
  })
