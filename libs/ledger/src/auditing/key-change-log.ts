import { randomUUID } from 'node:crypto'
import {
  appendPastForeignEvents,
  createDeduplicatingAppender,
  createNonRoomEvent,
  type EventLog,
  type EventStore,
  type EventToAppend,
  type JsonObject,
  type RecordedEvent,
} from '#store'
import { createApiClientEventMetadata, type EnvelopeContext } from '../common/envelope.js'
import { accessEventType, accessLogStream, apiKeyChangesStream } from '../common/streams.js'

const maxAttempts = 20
/** The service cannot know who edited the file. */
const requestedBy = { kind: 'apiKey', id: 'room-ledger' } as const

type KeyVersion = {
  readonly id: string
  readonly scopes: readonly string[]
  readonly mayActFor: boolean
  /** Changes with the secret. It stays out of the access log, where a reader could use it to test guesses. */
  readonly fingerprint: string
  /** The fingerprint of the previous secret, if its webhooks outlast the rotation. */
  readonly keepsWebhooksOf?: string
}

/** A secret is often replaced because it leaked, so its webhooks stop unless the new version of the key says otherwise. */
export const isSecretRevoked = (
  before: Pick<KeyVersion, 'fingerprint'>,
  after: Pick<KeyVersion, 'fingerprint' | 'keepsWebhooksOf'>,
): boolean => after.fingerprint !== before.fingerprint && after.keepsWebhooksOf !== before.fingerprint

type KeyChange = {
  readonly change: 'found' | 'added' | 'changed' | 'removed'
  readonly key: KeyVersion
  readonly hasNewSecret: boolean
  /** The event ID of the entry in the access log, so that any instance can write it exactly once. */
  readonly entryId: string
}

const toComparable = (key: KeyVersion | undefined): string =>
  JSON.stringify(key ? [[...new Set(key.scopes)].toSorted(), key.mayActFor, key.fingerprint] : [])

const isChange = ({ type }: RecordedEvent): boolean => type === 'ApiKeyChanged'
const readChange = ({ data }: RecordedEvent): KeyChange => data as KeyChange
const readResult = (event: RecordedEvent | undefined): KeyVersion | undefined =>
  event && readChange(event).change !== 'removed' ? readChange(event).key : undefined

/**
 * Returns the API keys as they were last logged by any instance, and the log position of each key's last revocation, by key ID.
 * A revocation is a removal, or a rotation that does not keep the key's webhooks.
 * @throws StoreUnavailableError
 */
export const readLoggedKeys = async (log: EventLog) => {
  const history = (await Array.fromAsync(log.readStream(apiKeyChangesStream))).filter(isChange)
  const keysById = new Map<string, KeyVersion | undefined>()
  const revocations = new Map<string, bigint>()
  for (const event of history) {
    const { id } = readChange(event).key
    const [before, after] = [keysById.get(id), readResult(event)]
    if (!after || (before && isSecretRevoked(before, after))) {
      revocations.set(id, event.position)
    }
    keysById.set(id, after)
  }
  return { keys: [...keysById.values()].filter((key) => key !== undefined), revocations }
}

/**
 * Returns the log position at which each key ID last ceased to mean the same credential. That is a removal, unless the key came back with
 * the same secret, as after a start with an outdated keys file.
 * @param loadedKeys This instance's keys. They decide while a removal is a key's last entry, because only a reload logs a key again.
 * @throws StoreUnavailableError
 */
export const readKeyRetirements = async (
  log: EventLog,
  loadedKeys: readonly Pick<KeyVersion, 'id' | 'fingerprint'>[],
): Promise<ReadonlyMap<string, bigint>> => {
  const history = (await Array.fromAsync(log.readStream(apiKeyChangesStream))).filter(isChange)
  const retirements = new Map<string, bigint>()
  for (const [id, events] of Map.groupBy(history, (event) => readChange(event).key.id)) {
    const retirement = events.findLast((event, index) => {
      const { change, key } = readChange(event)
      const nextKey = readResult(events[index + 1]) ?? loadedKeys.find((loaded) => loaded.id === id)
      return change === 'removed' && nextKey?.fingerprint !== key.fingerprint
    })
    if (retirement) {
      retirements.set(id, retirement.position)
    }
  }
  return retirements
}

const describeChange = (before: KeyVersion | undefined, after: KeyVersion | undefined, isBaseline: boolean): KeyChange => {
  const entry = { key: (after ?? before)!, hasNewSecret: false, entryId: randomUUID() }
  if (!before) {
    return { ...entry, change: isBaseline ? 'found' : 'added' }
  }
  return after ? { ...entry, change: 'changed', hasNewSecret: before.fingerprint !== after.fingerprint } : { ...entry, change: 'removed' }
}

/** An entry has the form of a request, because older releases accept nothing else. No release erases a parameter called `name`. */
const toAccessRecord = ({ change, key, hasNewSecret, entryId }: KeyChange): JsonObject => ({
  method: change.toUpperCase(),
  route: '/v1/keys',
  path: '/v1/keys',
  query: { name: key.id, scopes: key.scopes.join(','), mayActFor: String(key.mayActFor), ...(hasNewSecret && { rotated: 'true' }) },
  requestId: entryId,
  requestedBy,
})

/**
 * Writes each change of the API keys to the access log once, however many instances see it. The instances first agree on a change in a short
 * stream of its own, so that none has to search the access log.
 */
export class KeyChangeLog {
  readonly #store: EventStore
  readonly #stamp: EnvelopeContext
  /** For each key, the revision of the change that this instance saw last. Undefined until its first keys are recorded. */
  #seenRevisions: ReadonlyMap<string, number> | undefined

  constructor(store: EventStore, stamp: EnvelopeContext) {
    this.#store = store
    this.#stamp = stamp
  }

  /**
   * Records the keys that this instance has loaded. Serialize the calls, and repeat a call that fails.
   * @throws StoreUnavailableError
   */
  async record(keys: readonly KeyVersion[]): Promise<void> {
    for (let attempt = 1; attempt <= maxAttempts; attempt += 1) {
      const history = await Array.fromAsync(this.#store.readStream(apiKeyChangesStream))
      const append = (events: readonly EventToAppend[]) =>
        appendPastForeignEvents(this.#store, apiKeyChangesStream, events, history.at(-1)?.revision ?? -1)
      const unlogged = history.slice(history.findLastIndex((event) => !isChange(event)) + 1)
      if (unlogged.length > 0) {
        await this.#writeEntries(unlogged)
        await append([createNonRoomEvent('ApiKeyChangesLogged', {}, this.#stamp.now())])
        continue
      }
      const { changes, seenRevisions } = this.#compare(keys, history.filter(isChange))
      if (changes.length === 0) {
        this.#seenRevisions = seenRevisions
        return
      }
      await append(changes.map((change) => createNonRoomEvent('ApiKeyChanged', change, this.#stamp.now())))
    }
    throw new Error(`Could not append to ${apiKeyChangesStream}. Check that the event store does not hide the events of that stream.`)
  }

  #compare(keys: readonly KeyVersion[], history: readonly RecordedEvent[]) {
    const keysById = new Map(keys.map((key) => [key.id, key]))
    const historyById = Map.groupBy(history, (event) => readChange(event).key.id)
    const changes: KeyChange[] = []
    const seenRevisions = new Map<string, number>()
    for (const id of new Set([...historyById.keys(), ...keysById.keys()])) {
      const key = keysById.get(id)
      const events = historyById.get(id) ?? []
      const latest = events.at(-1)
      // A new file reaches the instances at different times. One that lags behind passes through versions that are already logged.
      const since = this.#seenRevisions ? (this.#seenRevisions.get(id) ?? -1) : Infinity
      if (!key && since === -1) {
        continue
      }
      const match = events.find(
        (event) => (event.revision >= since || event === latest) && toComparable(readResult(event)) === toComparable(key),
      )
      if (match) {
        seenRevisions.set(id, match.revision)
      } else {
        changes.push(describeChange(readResult(latest), key, history.length === 0 && !this.#seenRevisions))
      }
    }
    return { changes, seenRevisions }
  }

  async #writeEntries(changeEvents: readonly RecordedEvent[]): Promise<void> {
    const { sdkAppId, now } = this.#stamp
    const entries = changeEvents.map(readChange).map((change) => ({
      id: change.entryId,
      type: accessEventType,
      data: toAccessRecord(change),
      metadata: { ...createApiClientEventMetadata(requestedBy.id, now), sdkAppId },
    }))
    await createDeduplicatingAppender(this.#store)(accessLogStream, entries, ({ position }) => position < changeEvents[0]!.position)
  }
}
