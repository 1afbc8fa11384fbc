import type { KeyObject } from 'node:crypto'
import { setTimeout as pause } from 'node:timers/promises'
import type { Logger } from 'pino'
import { KeyedMutex, PeriodicTask } from '#async'
import { type EventStore } from '#store'
import { readAdoptedKeys } from '../keys/key-stream.js'
import type { AuditLog } from '../log/audit-log.js'
import { formatCheckpoint } from '../notes/checkpoint.js'
import { signNote } from '../notes/sign.js'
import type { NoteVerifier } from '../notes/verifier.js'
import type { CheckpointSink } from './sink.js'
import { CheckpointRefused, createContinuityCheck, type CheckpointRefusalKind } from './continuity.js'
import { openCheckpointStream, type SignedCheckpoint } from './checkpoint-stream.js'
import { createSinkPublisher } from './sink-publisher.js'

export interface CheckpointSignerOptions {
  readonly auditLog: AuditLog
  readonly store: EventStore
  readonly privateKey: KeyObject
  /** The public half of it, adopted (`adoptKey`). Its name is the origin of the checkpoints. */
  readonly verifier: NoteVerifier
  readonly sink?: CheckpointSink | undefined
  readonly intervalMs: number
  /** RFC 3339; never falls within one process. */
  readonly now: () => string
  readonly logger: Logger
}

const minPauseMs = 50
/** The service ends within ten seconds, and this is only a part of it. */
const maxEndMs = 3_000
const maxTries = 10

/** Signs checkpoints of the tree and keeps them, in the store and outside of it. */
export type CheckpointSigner = ReturnType<typeof createCheckpointSigner>

/** Makes the auditor; it does nothing before `start` or the first question. */
export const createCheckpointSigner = (options: CheckpointSignerOptions) => {
  const { auditLog, store, privateKey, verifier, intervalMs, now, logger } = options
  const { name: origin } = verifier
  const checkpoints = openCheckpointStream(store)
  const sink = options.sink && createSinkPublisher(options.sink, checkpoints, origin, logger)
  const assertContinues = createContinuityCheck(auditLog, logger)
  let last: SignedCheckpoint | undefined
  /** The largest that this process has seen: the store may be replaced by an older copy while it runs. */
  let largest: SignedCheckpoint | undefined
  let sinkReachedAt: string | undefined
  let refused: { readonly kind: CheckpointRefusalKind; readonly reason: string } | undefined

  const dueInMs = (): number => (last ? Date.parse(last.createdAt) + intervalMs - Date.parse(now()) : 0)

  /** @returns false when another instance has signed in between */
  const signOnce = async (wanted: 'due' | 'now'): Promise<boolean> => {
    const keys = (await readAdoptedKeys(store)).map((key) => key.verifier)
    if (keys.at(-1)?.vkey !== verifier.vkey) {
      throw new CheckpointRefused('key-replaced', `another key signs by now (${keys.at(-1)?.vkey}): start this instance with it`)
    }
    // The memory is read first: a checkpoint that is signed later is then in the log too when the tree is looked at.
    last = await checkpoints.last()
    if (last && last.size >= (largest?.size ?? 0)) {
      largest = last
    }
    await assertContinues({ 'the store': last, 'this instance': largest, 'the sink': await sink?.recall(keys, last) })
    const { size } = auditLog.status()
    if (last?.size === size || (wanted === 'due' && (dueInMs() > 0 || size === 0))) {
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
  const noteRefusal = (next: typeof refused): void => {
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
  const sign = (wanted: 'due' | 'now'): Promise<SignedCheckpoint | undefined> =>
    mutex.runExclusive('sign', async () => {
      try {
        for (let tries = 1; !(await signOnce(wanted)); tries += 1) {
          if (tries === maxTries) {
            throw new Error('other instances sign faster than this one')
          }
        }
        if (last) {
          await sink?.bring(last)
        }
        if (sink && sink.failure() === undefined) {
          sinkReachedAt = now()
        }
        noteRefusal(undefined)
        return last
      } catch (error) {
        if (error instanceof CheckpointRefused) {
          noteRefusal({ kind: error.kind, reason: error.message })
        }
        throw error
      }
    })

  const periodicSigning = new PeriodicTask({
    runOnStart: true,
    intervalMs: () => {
      const waitMs = dueInMs()
      return waitMs > 0 ? Math.min(intervalMs, Math.max(minPauseMs, waitMs)) : intervalMs
    },
    run: () => sign('due'),
    onError: (error) => {
      // `sign` has already logged a refusal.
      if (!(error instanceof CheckpointRefused)) {
        logger.warn({ err: error }, 'Could not sign a checkpoint')
      }
    },
  })
  const stopAndSignLast = async (): Promise<void> => {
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
        stopped ??= stopAndSignLast()
        await Promise.race([stopped, pause(maxEndMs, undefined, { ref: false })])
      }
    },
    /**
     * `last`: the last checkpoint that this process has seen. `refused`: why the last attempt signed nothing. `sinkFailure`:
     * why checkpoints do not reach the sink. `sinkReachedAt`: when it last had all of them. Each is undefined when there is none.
     */
    status: () => ({ last, refused, sinkFailure: sink?.failure(), sinkReachedAt }),
    /**
     * A checkpoint of exactly what is in the log now; the last one, when nothing was added since.
     * @throws CheckpointRefused
     * @throws StoreUnavailable
     */
    checkpointNow: async (): Promise<SignedCheckpoint> => (await sign('now'))!,
  }
}
