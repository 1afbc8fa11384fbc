// If decisions may have been lost, retention, erasures, and webhooks wait for an administrator. Every function can throw
// StoreUnavailableError.
import type { Requester } from '#room'
import { createNonRoomEvent, readLastOwnEvent, type EventLog, type EventStore } from '#store'
import { markRestored } from '../common/history-marks.js'
import { retentionPausesStream, webhooksStream } from '../common/streams.js'
import { isDefaultScopeConfirmed } from '../retention/default-scope.js'

/** Why decisions, such as legal holds or the deletion of a webhook, may have been lost. */
export type DecisionLossCause = 'restored' | 'events-lost'

interface DecisionLoss {
  readonly cause: DecisionLossCause
  /** Identifies a loss that is reported repeatedly. Each loss causes only one pause. */
  readonly lossId?: string
  /** When the lost period begins, in Unix milliseconds, if a restore could tell. */
  readonly lostSince?: number | undefined
}

/** Returns the cause of the pause that is in effect, if any. */
export const readLossPause = async (log: EventLog): Promise<DecisionLossCause | undefined> => {
  const last = await readLastOwnEvent(log, retentionPausesStream)
  if (last?.type !== 'RetentionPaused') {
    return undefined
  }
  return last.data['cause'] === 'restored' ? 'restored' : 'events-lost'
}

/** Returns true if this loss has paused the ledger before, even if an administrator has ended that pause. */
export const hasCausedPause = async (log: EventLog, lossId: string | undefined): Promise<boolean> =>
  lossId !== undefined && (await Array.fromAsync(log.readStream(retentionPausesStream), ({ data }) => data['lossId'])).includes(lossId)

/**
 * Pauses retention and erasures on all instances, and every webhook. Clients may have seen the lost events, so the ledger is also marked as
 * restored.
 */
export const pauseAfterLoss = async (store: EventStore, { cause, lossId, lostSince }: DecisionLoss, now: () => string): Promise<void> => {
  if (await hasCausedPause(store, lossId)) {
    return
  }
  // The loss counts as handled once the pause is recorded, so that write comes last.
  await pauseWebhooks(store, now)
  await markRestored(store, now, lostSince)
  await store.append(retentionPausesStream, [createNonRoomEvent('RetentionPaused', { cause, lossId: lossId ?? null }, now())], 'any')
}

/** The `why` of a webhook that was paused because decisions may have been lost. */
export const lostWebhookChangeReason = 'the ledger may have lost a later change to this webhook, such as its deletion'

const webhookPause = { state: 'paused', why: lostWebhookChangeReason, whyCode: 'change-lost' }

/** Pauses each active webhook. It keeps its waiting events until someone resumes it. */
export const pauseWebhooks = async (store: EventStore, now: () => string): Promise<void> => {
  const states = new Map<string, unknown>()
  for await (const { type, data } of store.readStream(webhooksStream)) {
    const { name, push } = data as { readonly name: string; readonly push?: { readonly state?: string } }
    states.set(name, type === 'ConsumerRemoved' ? 'deleted' : (push?.state ?? states.get(name)))
  }
  for (const [name, state] of states) {
    if (state === 'active') {
      await store.append(webhooksStream, [createNonRoomEvent('ConsumerChanged', { name, push: webhookPause, by: null }, now())], 'any')
    }
  }
}

interface Resumption {
  readonly reason: string
  readonly by: Requester
  /** True if retention is enabled without `RETENTION_SCOPE`. */
  readonly usesDefaultScope?: boolean
}

/** Ends the pause of retention and erasures, and confirms the default scope. Does nothing if neither is needed. */
export const resumeRetention = async (
  store: EventStore,
  { reason, by, usesDefaultScope }: Resumption,
  now: () => string,
): Promise<void> => {
  const confirmsDefaultScope = usesDefaultScope === true && !(await isDefaultScopeConfirmed(store))
  if (confirmsDefaultScope || (await readLossPause(store))) {
    const data = { reason, requestedBy: { ...by }, ...(confirmsDefaultScope && { confirmsDefaultScope }) }
    await store.append(retentionPausesStream, [createNonRoomEvent('RetentionResumed', data, now())], 'any')
  }
}
