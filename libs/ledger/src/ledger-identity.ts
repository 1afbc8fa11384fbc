import { createNonRoomEvent, ledgerStream, type EventLog, type EventStore } from '#store'
import { evidenceStreams } from './streams.js'

interface Beginning {
  readonly sdkAppId: number
  /** The rooms are those of a stand-in of the vendor. Undefined in a ledger of an earlier release, which did not say. */
  readonly isSandbox: boolean | undefined
}

/** Reads one event, two at the most. @returns undefined when nothing was recorded yet. @throws StoreUnavailable */
export const readLedgerIdentity = async (store: EventLog): Promise<Beginning | undefined> => {
  for await (const { data } of store.readStream(ledgerStream, { limit: 1 })) {
    return { sdkAppId: Number(data['sdkAppId']), isSandbox: data['isSandbox'] === true }
  }
  for await (const { metadata } of store.readAll({ prefixes: evidenceStreams, limit: 1 })) {
    return typeof metadata['sdkAppId'] === 'number' ? { sdkAppId: metadata['sdkAppId'], isSandbox: undefined } : undefined
  }
  return undefined
}

/**
 * Records the application that the ledger belongs to, unless it is recorded already. Instances may do so at the same time.
 * @param now RFC 3339
 * @returns the recorded application, for the caller to compare with the wanted one
 * @throws StoreUnavailable
 */
export const initializeLedger = async (store: EventStore, wanted: Beginning, now: () => string): Promise<Beginning> => {
  const found = await readLedgerIdentity(store)
  if (found && (found.isSandbox !== undefined || found.sdkAppId !== wanted.sdkAppId)) {
    return found
  }
  const { sdkAppId, isSandbox = false } = wanted
  // Its id is random, not derived: it distinguishes ledgers of the same application.
  const { ok } = await store.append(ledgerStream, [createNonRoomEvent('LedgerBegun', { sdkAppId, isSandbox }, now())], 'noStream')
  // Another instance was faster: its event counts.
  return ok ? wanted : ((await readLedgerIdentity(store)) ?? wanted)
}
