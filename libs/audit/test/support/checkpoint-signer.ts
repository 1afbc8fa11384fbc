import { onTestFinished } from 'vitest'
import type { EventStore } from '#store'
import { createCheckpointSigner, openCheckpointStream, type CheckpointSigner } from '../../src/index.js'
import type { CheckpointSignerOptions } from '../../src/signing/checkpoint-signer.js'
import { startAuditLog, type registerTestKey } from './ledger.js'
import { collectMessages } from '../../../../test/support/service/test-logger.js'

export type TestSigningKey = Awaited<ReturnType<typeof registerTestKey>>

/** Creates a checkpoint signer for the store, with its own audit log. */
export const createTestSigner = async (store: EventStore, key: TestSigningKey, options: Partial<CheckpointSignerOptions> = {}) => {
  const auditLog = await startAuditLog(store)
  const messages: string[] = []
  const signer = createCheckpointSigner({
    auditLog,
    store,
    ...key,
    intervalMs: 60_000,
    now: () => new Date().toISOString(),
    onLoss: async () => undefined,
    logger: collectMessages(messages),
    ...options,
  })
  onTestFinished(() => signer.stop())
  return Object.assign(signer, { messages, auditLog })
}
export const readSignedCheckpoints = (store: EventStore) => openCheckpointStream(store).page(500)
export const readCheckpointSizes = async (store: EventStore): Promise<number[]> =>
  (await readSignedCheckpoints(store)).map(({ size }) => size).toReversed()
export const captureSigningError = (signer: CheckpointSigner) =>
  signer.checkpointNow().then(
    () => undefined,
    (error: unknown) => error,
  )
