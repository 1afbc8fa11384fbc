// A pause lasts until an administrator ends it. Every function can throw StoreUnavailableError.
import type { Requester } from '#room'
import { createNonRoomEvent, readLastOwnEvent, type EventLog, type EventStore } from '#store'
import { markRestored } from '../common/history-marks.js'
import { retentionPausesStream } from '../common/streams.js'

/** Why legal holds may have been lost. */
export type HoldLossCause = 'restored' | 'events-lost'

export const readRetentionPause = async (log: EventLog): Promise<HoldLossCause | undefined> => {
  const last = await readLastOwnEvent(log, retentionPausesStream)
  if (last?.type !== 'RetentionPaused') {
    return undefined
  }
  return last.data['cause'] === 'restored' ? 'restored' : 'events-lost'
}

/**
 * Pauses retention on all instances, even if it is enabled only later. Clients may have seen the lost events, so the ledger is also marked
 * as restored.
 * @param lossId Identifies a loss that is reported repeatedly. Each loss pauses retention only once.
 */
export const pauseRetention = async (store: EventStore, cause: HoldLossCause, now: () => string, lossId?: string): Promise<void> => {
  const knownIds = await Array.fromAsync(store.readStream(retentionPausesStream), ({ data }) => data['lossId'])
  if (lossId === undefined || !knownIds.includes(lossId)) {
    await markRestored(store, now)
    await store.append(retentionPausesStream, [createNonRoomEvent('RetentionPaused', { cause, lossId: lossId ?? null }, now())], 'any')
  }
}

/** Does nothing if retention is not paused. */
export const resumeRetention = async (store: EventStore, reason: string, by: Requester, now: () => string): Promise<void> => {
  if (await readRetentionPause(store)) {
    await store.append(retentionPausesStream, [createNonRoomEvent('RetentionResumed', { reason, requestedBy: { ...by } }, now())], 'any')
  }
}
