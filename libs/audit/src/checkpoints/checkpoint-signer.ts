import type { KeyObject } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import type { Logger } from 'pino'
import { KeyedMutex, PeriodicTask } from '#async'
import { type EventStore } from '#store'
import { readRegisteredSigningKeys } from '../keys/key-stream.js'
import type { AuditLog } from '../log/audit-log.js'
import { formatCheckpoint } from '../notes/checkpoint.js'
import { signNote } from '../notes/sign.js'
import type { NoteVerifier } from '../notes/verifier.js'
import type { CheckpointSink } from './sink.js'
import { CheckpointRefusedError, createLogConsistencyCheck, type SigningRefusalReason } from './continuity.js'
import { openCheckpointStream, type SignedCheckpoint } from './checkpoint-stream.js'
import { createCheckpointPublisher } from './sink-publisher.js'

export interface CheckpointSignerOptions {
  readonly auditLog: AuditLog
  readonly store: EventStore
  readonly privateKey: KeyObject
  /** The public key for `privateKey`, already registered with `registerSigningKey`. The key's name is used as each checkpoint's `origin`. */
  readonly verifier: NoteVerifier
  readonly sink?: CheckpointSink | undefined
  readonly intervalMs: number
  /** Returns the current time in RFC 3339 format. It must never go backward within one process. */
  readonly now: () => string
  readonly logger: Logger
}

const minIntervalMs = 50
/** How long to wait for the final checkpoint. It must fit within the service's ten-second shutdown timeout. */
const shutdownTimeoutMs = 3_000
const maxAttempts = 10

type SigningMode = 'if-due' | 'now'

/** Signs checkpoints of the Merkle tree, and saves them to the event store and to external storage (the sink). */
export type CheckpointSigner = ReturnType<typeof createCheckpointSigner>

/** The signer does nothing until `start` or `checkpointNow` is called. */
export const createCheckpointSigner = (options: CheckpointSignerOptions) => {
  const { auditLog, store, privateKey, verifier, intervalMs, now, logger } = options
  const { name: origin } = verifier
  const checkpoints = openCheckpointStream(store)
  const sink = options.sink && createCheckpointPublisher(options.sink, checkpoints, origin, logger)
  const assertContinuity = createLogConsistencyCheck(auditLog, logger)
  let last: SignedCheckpoint | undefined
  /**
   * The largest checkpoint that this process has seen. It reveals whether the store was replaced with an older copy while the process was
   * running.
   */
  let largest: SignedCheckpoint | undefined
  let sinkReachedAt: string | undefined
  let refused: { readonly kind: SigningRefusalReason; readonly reason: string } | undefined

  const dueInMs = (): number => (last ? Date.parse(last.createdAt) + intervalMs - Date.parse(now()) : 0)

  /** Returns false if another instance saved a checkpoint first. */
  const trySign = async (mode: SigningMode): Promise<boolean> => {
    const keys = (await readRegisteredSigningKeys(store)).map((key) => key.verifier)
    if (keys.at(-1)?.vkey !== verifier.vkey) {
      throw new CheckpointRefusedError(
        'key-replaced',
        `the signing key has been replaced by ${keys.at(-1)?.vkey}; restart this instance with the new key`,
      )
    }
    // Read the last checkpoint before updating the tree. Otherwise, a checkpoint signed in between could be ahead of the tree.
    last = await checkpoints.last()
    if (last && last.size >= (largest?.size ?? 0)) {
      largest = last
    }
    await assertContinuity({ 'the store': last, 'this instance': largest, 'the sink': await sink?.readLatest(keys, last) })
    const { size } = auditLog.status()
    if (last?.size === size || (mode === 'if-due' && (dueInMs() > 0 || size === 0))) {
      return true
    }
    const root = auditLog.root(size)
    const note = signNote(formatCheckpoint({ origin, size, root }), { name: origin, privateKey })
    const next = { size, root, note, createdAt: now(), revision: (last?.revision ?? -1) + 1 }
    if (!(await checkpoints.add(next, verifier.keyId))) {
      return false
    }
    last = next
    largest = next
    return true
  }
  const setRefusal = (next: typeof refused): void => {
    if (next && next.reason !== refused?.reason) {
      const level = next.kind === 'behind' ? 'warn' : 'error'
      logger[level]({ kind: next.kind }, `Checkpoint signing is suspended: ${next.reason}`)
    }
    if (!next && refused) {
      logger.info('Checkpoint signing has resumed')
    }
    refused = next
  }
  const mutex = new KeyedMutex()
  const sign = (mode: SigningMode): Promise<SignedCheckpoint | undefined> =>
    mutex.runExclusive('sign', async () => {
      try {
        for (let attempt = 1; !(await trySign(mode)); attempt += 1) {
          if (attempt === maxAttempts) {
            throw new Error(`Could not save a checkpoint: all ${maxAttempts} attempts conflicted with other instances`)
          }
        }
        if (last) {
          await sink?.publish(last)
        }
        if (sink && sink.failure() === undefined) {
          sinkReachedAt = now()
        }
        setRefusal(undefined)
        return last
      } catch (error) {
        if (error instanceof CheckpointRefusedError) {
          setRefusal({ kind: error.kind, reason: error.message })
        }
        throw error
      }
    })

  const periodicSigning = new PeriodicTask({
    runOnStart: true,
    intervalMs: () => {
      const waitMs = dueInMs()
      return waitMs > 0 ? Math.min(intervalMs, Math.max(minIntervalMs, waitMs)) : intervalMs
    },
    run: () => sign('if-due'),
    onError: (error) => {
      // `sign` has already logged `CheckpointRefusedError` errors.
      if (!(error instanceof CheckpointRefusedError)) {
        logger.warn({ err: error }, 'Could not sign a checkpoint')
      }
    },
  })
  const stopAndSignFinalCheckpoint = async (): Promise<void> => {
    await periodicSigning.stop()
    if (refused?.kind === 'inconsistent' || refused?.kind === 'key-replaced') {
      return
    }
    await sign('now').catch((err: unknown) => logger.warn({ err }, 'Could not sign the final checkpoint at shutdown'))
  }
  let isStarted = false
  let stopped: Promise<void> | undefined
  return {
    /** Signs a checkpoint once per interval, if the tree has grown. */
    start: (): void => {
      isStarted = true
      periodicSigning.start()
    },
    /** Stops, and waits up to three seconds for a final checkpoint that covers the remaining events. */
    stop: async (): Promise<void> => {
      if (isStarted) {
        stopped ??= stopAndSignFinalCheckpoint()
        await Promise.race([stopped, sleep(shutdownTimeoutMs, undefined, { ref: false })])
      }
    },
    /**
     * Returns the signer's status. Each field is undefined if it does not apply.
     * - `last`: the most recent checkpoint that this process has seen.
     * - `refused`: why the signer refused to sign on its last attempt.
     * - `sinkFailure`: why checkpoints are not reaching external storage (the sink).
     * - `sinkReachedAt`: when the sink was last up to date.
     */
    status: () => ({ last, refused, sinkFailure: sink?.failure(), sinkReachedAt }),
    /**
     * Returns a checkpoint that covers every event now in the log. It reuses the last checkpoint if no event has been added since.
     * @throws CheckpointRefusedError
     * @throws StoreUnavailableError
     */
    checkpointNow: async (): Promise<SignedCheckpoint> => (await sign('now'))!,
  }
}
