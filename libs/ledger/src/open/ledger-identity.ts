import { createNonRoomEvent, ledgerStreamName, appendPastForeignEvents, readFirstOwnEvent, type EventLog, type EventStore } from '#store'
import { merkleTreeStreams } from '../common/streams.js'

interface LedgerIdentity {
  readonly sdkAppId: number
  /** True if the rooms come from the sandbox. Undefined for a ledger from an earlier release, which did not record this. */
  readonly isSandbox: boolean | undefined
}

/**
 * Returns the application that the ledger belongs to, or undefined if the ledger is empty.
 * @throws StoreUnavailableError
 */
export const readLedgerIdentity = async (store: EventLog): Promise<LedgerIdentity | undefined> => {
  const firstEvent = await readFirstOwnEvent(store, ledgerStreamName)
  if (firstEvent) {
    return { sdkAppId: Number(firstEvent.data['sdkAppId']), isSandbox: firstEvent.data['isSandbox'] === true }
  }
  for await (const { metadata } of store.readAll({ prefixes: merkleTreeStreams })) {
    return typeof metadata['sdkAppId'] === 'number' ? { sdkAppId: metadata['sdkAppId'], isSandbox: undefined } : undefined
  }
  return undefined
}

/**
 * Records the application that the ledger belongs to, unless that is already recorded. Several instances can call this concurrently.
 * @param now returns the current time in RFC 3339 format
 * @returns the recorded identity, which the caller must compare with the expected one
 * @throws StoreUnavailableError
 */
export const initializeLedger = async (store: EventStore, identity: LedgerIdentity, now: () => string): Promise<LedgerIdentity> => {
  const existing = await readLedgerIdentity(store)
  if (existing && (existing.isSandbox !== undefined || existing.sdkAppId !== identity.sdkAppId)) {
    return existing
  }
  const { sdkAppId, isSandbox = false } = identity
  // Use a random event ID, so that two ledgers for the same vendor application can be told apart.
  const event = createNonRoomEvent('LedgerBegun', { sdkAppId, isSandbox, confirmsDefaultScope: !existing }, now())
  const { ok } = await appendPastForeignEvents(store, ledgerStreamName, [event], -1)
  // If another instance initialized the ledger first, return the identity that it stored.
  return ok ? identity : ((await readLedgerIdentity(store)) ?? identity)
}
