import { onTestFinished } from 'vitest'
import type { EventStore } from '#store'
import { createAuditor, openCheckpointStream, type Auditor } from '../../src/index.js'
import type { AuditorOptions } from '../../src/checkpoints/auditor.js'
import { following, type adoptedKey } from './ledger.js'
import { collectMessages } from '../../../../test/support/test-logger.js'

export type Key = Awaited<ReturnType<typeof adoptedKey>>

/** An auditor of the store, with a tree of its own. */
export const auditorOf = async (store: EventStore, key: Key, options: Partial<AuditorOptions> = {}) => {
  const auditLog = await following(store)
  const messages: string[] = []
  const auditor = createAuditor({
    auditLog,
    store,
    ...key,
    intervalMs: 60_000,
    now: () => new Date().toISOString(),
    logger: collectMessages(messages),
    ...options,
  })
  onTestFinished(() => auditor.stop())
  return Object.assign(auditor, { messages, auditLog })
}
export const signed = (store: EventStore) => openCheckpointStream(store).page(500)
export const sizesIn = async (store: EventStore): Promise<number[]> => (await signed(store)).map(({ size }) => size).toReversed()
export const refusalOf = (auditor: Auditor) =>
  auditor.checkpointNow().then(
    () => undefined,
    (error: unknown) => error,
  )
