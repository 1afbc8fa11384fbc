import { setImmediate as yieldToEventLoop } from 'node:timers/promises'
import { LRUCache } from 'lru-cache'
import type { ParsedCallback } from '#live-engine'
import type { CallbackEvidence } from '#room'
import { readLastOwnEvent, readFirstOwnEvent, StreamAccessDeniedError, StreamDeleted, type EventStore, type RecordedEvent } from '#store'
import { erasureJournalStream } from '../rewrite/erasure-journal.js'
import { readBodyValues, readRoomAndTime } from '../stored-events/callback-body.js'
import { getCallbackEvidence } from '../stored-events/stored-callback.js'
import { callbackStreams, erasuresStream } from '../streams.js'
import { isPassthroughCallback } from './raw-callback.js'

/** How long the list of erased callbacks stays cached after the last batch of an import or a drain. */
const cacheTtlMs = 60_000
const eventsPerYield = 1_000
/**
 * Matches the original account ID in the part of a room ID that an erasure replaced with an alias. A room ID has at most 48 characters, so
 * the account ID cannot be longer than that.
 */
const wildcard = '.{1,48}'

/** The only details of a callback that remain after an erasure. */
interface CallbackIdentity {
  /** The event type if the callback was stored as a room event. Otherwise, the vendor's callback command. */
  readonly command: string
  readonly time: string | undefined
  readonly roomId: string | undefined
}

/** The room IDs of the erased callbacks, keyed by callback command and timestamp. */
type ErasedCallbacks = Map<string, Set<string>>

/** The versions are those of the store's cache invalidation. */
interface ErasedCallbackScan {
  readonly callbacks: ErasedCallbacks
  readonly scannedVersion: number
  updatedVersion: number
}

const toKey = ({ command, time = '' }: CallbackIdentity): string => `${command} ${time}`

const identifyEvent = (event: RecordedEvent): readonly CallbackIdentity[] => {
  const { type, data, metadata } = event
  if (typeof data['roomId'] === 'string' && metadata['source'] === 'callback') {
    return [{ command: type, time: String(metadata['claimedAt'] ?? metadata['occurredAt']), roomId: data['roomId'] }]
  }
  const callback = getCallbackEvidence(event)
  if (!callback) {
    return []
  }
  const identity = { command: String(data['command']), time: callback.eventTime ?? callback.receivedAt, roomId: callback.roomId }
  // A callback without a time of its own has its time of receipt in the inbox, but may have none in an imported file.
  return identity.time === undefined ? [identity, { ...identity, time: String(metadata['occurredAt']) }] : [identity]
}

const identifyOnAirEvent = (parsed: ParsedCallback): CallbackIdentity | undefined => {
  const onAir = 'onAir' in parsed ? parsed.onAir : undefined
  if (!onAir || onAir.type === 'InvalidPresence') {
    return undefined
  }
  return { command: onAir.type, time: onAir.claimedAt ?? onAir.occurredAt, roomId: onAir.data.roomId }
}

const identifyStoredCallback = (command: string, { body, receivedAt }: CallbackEvidence): CallbackIdentity => {
  const { roomId, eventTime } = readRoomAndTime(readBodyValues(body))
  return { command, time: eventTime ?? receivedAt, roomId }
}

/** Lists each combination of command, time, and room ID under which the ledger may have stored a callback. */
const identifyCallback = (parsed: ParsedCallback): readonly CallbackIdentity[] => {
  if (parsed.kind === 'fact') {
    const { fact, claimedAt, occurredAt, callback } = parsed.fact
    // A valid callback can be in quarantine too. Either the room's stream was deleted or restricted by an ACL, or the release that received
    // the callback could not parse it.
    return [
      { command: fact.type, time: claimedAt ?? occurredAt, roomId: fact.data.roomId },
      identifyStoredCallback(callback.command, callback),
    ]
  }
  return isPassthroughCallback(parsed) ? [identifyStoredCallback(parsed.command, parsed.callback)] : []
}

/** Compares room IDs, treating an erased account's alias as a wildcard. For example, `live_erased:7` matches `live_ann`. */
const matchesRoomId = (erasedRoomId: string, roomId: string): boolean => {
  const parts = erasedRoomId.split(/erased(?::|%3A)\d+/).map((part) => part.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&'))
  return new RegExp(`^${parts.join(wildcard)}$`, 's').test(roomId)
}

const addErasedCallbacks = async (roomIdsByKey: ErasedCallbacks, events: AsyncIterable<RecordedEvent>): Promise<void> => {
  let scanned = 0
  for await (const event of events) {
    for (const identity of event.metadata['erasure'] === undefined ? [] : identifyEvent(event)) {
      const roomIds = roomIdsByKey.get(toKey(identity)) ?? new Set()
      roomIds.add(identity.roomId ?? '')
      roomIdsByKey.set(toKey(identity), roomIds)
    }
    scanned += 1
    if (scanned % eventsPerYield === 0) {
      await yieldToEventLoop()
    }
  }
}

const scanLog = async (store: EventStore): Promise<ErasedCallbackScan> => {
  const { version } = store.invalidation
  const callbacks: ErasedCallbacks = new Map()
  await addErasedCallbacks(callbacks, store.readAll({ prefixes: callbackStreams }))
  return { callbacks, scannedVersion: version, updatedVersion: version }
}

/** Reads the streams that were rewritten since the last update. Returns false if the log must be scanned again instead. */
const updateScan = async (store: EventStore, scan: ErasedCallbackScan): Promise<boolean> => {
  const { version } = store.invalidation
  const streams = store.invalidation.listOutdated(scan.updatedVersion)
  if (streams === 'all') {
    return false
  }
  try {
    for (const stream of streams.filter((name) => callbackStreams.some((prefix) => name.startsWith(prefix)))) {
      await addErasedCallbacks(scan.callbacks, store.readStream(stream))
    }
  } catch (error) {
    if (error instanceof StreamAccessDeniedError || error instanceof StreamDeleted) {
      return false
    }
    throw error
  }
  scan.updatedVersion = version
  return true
}

/** Returns true if an account was being erased at any moment since the given time. */
const hasErasedSince = async (store: EventStore, time: string): Promise<boolean> => {
  for await (const event of store.readStream(erasureJournalStream)) {
    // The journal keeps a request only until its erasure has finished.
    if (event.type === 'ErasureBegun' && ('encrypted' in event.data || 'account' in event.data)) {
      return true
    }
  }
  const lastRecord = await readLastOwnEvent(store, erasuresStream)
  return lastRecord !== undefined && String(lastRecord.metadata['recordedAt']) >= time
}

/** Returns true if the callback was stored earlier and then erased. */
export type ErasedCallbackTest = (callback: ParsedCallback) => boolean

/**
 * Creates a function that loads the erased callbacks. An erasure replaces event IDs, so the usual duplicate detection cannot recognize
 * them. With `receivedSince`, nothing is loaded if all erasures ended before that time, because a later callback is new data.
 */
export const createErasedCallbackFinder = (store: EventStore) => {
  const cache = new LRUCache<'scan', ErasedCallbackScan>({ max: 1, ttl: cacheTtlMs, ttlAutopurge: true, updateAgeOnGet: true })
  /** Saves reading the journal for each page of a drain. */
  let journalCheck: { readonly since: string; readonly version: number; readonly hasErased: boolean } | undefined

  const hasErased = async (since: string | undefined): Promise<boolean> => {
    if (since === undefined) {
      return (await readFirstOwnEvent(store, erasuresStream)) !== undefined
    }
    const { version } = store.invalidation
    if (journalCheck?.since !== since || journalCheck.version !== version) {
      journalCheck = { since, version, hasErased: await hasErasedSince(store, since) }
    }
    return journalCheck.hasErased
  }

  return async (receivedSince?: string): Promise<ErasedCallbackTest> => {
    await store.syncRewrites?.()
    if (!(await hasErased(receivedSince))) {
      return () => false
    }
    const cachedScan = cache.get('scan')
    // An import cannot use an update, because it may repeat old events that a truncated stream no longer returns.
    const isCurrent =
      cachedScan &&
      (receivedSince === undefined ? !store.invalidation.isOutdated(cachedScan.scannedVersion) : await updateScan(store, cachedScan))
    const scan = isCurrent ? cachedScan : await scanLog(store)
    cache.set('scan', scan)

    const isErased = (identity: CallbackIdentity | undefined): boolean => {
      const erasedRoomIds = identity && scan.callbacks.get(toKey(identity))
      return erasedRoomIds?.values().some((erasedRoomId) => matchesRoomId(erasedRoomId, identity?.roomId ?? '')) ?? false
    }
    return (callback) => identifyCallback(callback).some(isErased) || isErased(identifyOnAirEvent(callback))
  }
}
