import type { KeyObject } from 'node:crypto'
import type { Logger } from 'pino'
import { Mutex, PeriodicTask, withTimeout } from '#async'
import { type EventStore } from '#store'
import { readRegisteredSigningKeys } from '../keys/key-stream.js'
import type { AuditLog } from '../log/audit-log.js'
import { formatCheckpoint, verifyCheckpoint } from '../notes/checkpoint.js'
import { signNote } from '../notes/sign.js'
import type { NoteVerifier } from '../notes/verifier.js'
import type { RestoreRecord } from '../restore-record.js'
import { appendRestore, readRestores, type RestoreAcknowledgment } from '../restores/restore-stream.js'
import type { CheckpointSink } from '../checkpoints/sink.js'
import {
  CheckpointRefusedError,
  getLossId,
  wasCheckpointLostInRestore,
  selectTreeHeadsToVerify,
  toSigningRefusal,
  UnacknowledgedLossError,
  waitForMerkleTreeOrThrow,
  type SignedTreeHead,
  type SigningRefusal,
} from '../checkpoints/continuity.js'
import { ContinuityGuard } from './continuity-guard.js'
import { openCheckpointStream, type SignedCheckpoint } from '../checkpoints/checkpoint-stream.js'
import { assertSinkRestoreRecorded, createCheckpointPublisher, readSinkState } from '../checkpoints/sink-publisher.js'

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
  /** Called whenever a check finds lost events, and before the loss can be acknowledged. The same loss always has the same ID. */
  readonly onLoss: (lossId: string) => Promise<void>
  readonly logger: Logger
}

const minIntervalMs = 50
/** How long to wait for the final checkpoint. It must fit within the service's ten-second shutdown timeout. */
const shutdownTimeoutMs = 3_000
const maxAttempts = 10
/**
 * How often to check whether EventStoreDB has run a scavenge (which removes deleted events), or has been rolled back, or whether another
 * instance has reported or acknowledged a loss of events.
 */
const watchIntervalMs = 5_000

/** A restore that an administrator reports, whether or not it was detected. */
interface RestoreDeclaration {
  /** When the restored copy was made, in RFC 3339 format. */
  readonly lostSince: string
  /** Records the consequences first, so that a failure cannot leave a restore record without them. */
  readonly beforeRecord: () => Promise<void>
}

type SigningMode = 'if-due' | 'now'

/** Signs checkpoints of the Merkle tree, and saves them to the event store and to external storage (the sink). */
export type CheckpointSigner = ReturnType<typeof createCheckpointSigner>

/** The signer does nothing until `start` or `checkpointNow` is called. */
export const createCheckpointSigner = (options: CheckpointSignerOptions) => {
  const { auditLog, store, privateKey, verifier, intervalMs, now, logger } = options
  const { name: origin } = verifier
  const checkpoints = openCheckpointStream(store)
  const createPublisher = (restore?: RestoreRecord) =>
    options.sink && createCheckpointPublisher(options.sink, checkpoints, origin, restore, logger)
  let publisher = createPublisher()
  let guard = new ContinuityGuard(store, auditLog, undefined, logger)
  let last: SignedCheckpoint | undefined
  /**
   * The largest checkpoint that this process has seen. It reveals whether the store was replaced with an older copy while the process was
   * running.
   */
  let largest: SignedCheckpoint | undefined
  let sinkReachedAt: string | undefined
  let refused: SigningRefusal | undefined

  // A checkpoint from the future was signed under a wrong clock, and must not postpone the next one.
  const dueInMs = (): number => (last ? intervalMs - Math.abs(Date.parse(now()) - Date.parse(last.createdAt)) : 0)

  /**
   * Loads the latest restore record. If any instance has acknowledged a restore since the previous call, the signer's cached state is
   * reset.
   */
  const loadLatestRestore = async (): Promise<RestoreRecord | undefined> => {
    const restore = (await readRestores(store)).at(-1)
    if (restore?.number === guard.restore?.number) {
      return restore
    }
    // Discard the cached checkpoint only if the restore number increased. A lower number means that the store was replaced with an older
    // backup, and the cached checkpoint may be the only evidence of that.
    if ((restore?.number ?? 0) > (guard.restore?.number ?? 0)) {
      largest = undefined
    }
    publisher = createPublisher(restore)
    guard = guard.withRestore(restore)
    return restore
  }

  const isIntact = ({ size, root }: SignedTreeHead): boolean => size <= auditLog.status().size && auditLog.root(size).equals(root)

  /**
   * Stores a lost checkpoint that only this process knows of, so that the other instances stop signing too, and a restart does not clear
   * the alarm. If another instance stores a checkpoint first, the next check tries again.
   */
  const reportLostCheckpoint = async (restore: RestoreRecord | undefined): Promise<void> => {
    const isLost = (checkpoint: SignedTreeHead): boolean => !isIntact(checkpoint) && !wasCheckpointLostInRestore(checkpoint, restore)
    if (largest && isLost(largest) && !(last && isLost(last))) {
      await checkpoints.add(
        { ...largest, revision: (last?.revision ?? -1) + 1, restore: restore?.number, reportedLostAt: now() },
        verifier.keyId,
      )
    }
  }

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
    const restore = await loadLatestRestore()
    const sinkCheckpoint = await publisher?.readLatest(keys, last).catch(async (error: unknown) => {
      // A CSV export continues without a checkpoint, and would be incomplete if the tree were behind.
      await waitForMerkleTreeOrThrow(auditLog)
      throw error
    })
    const earlierCheckpoints = { 'the store': last, 'this instance': largest, 'the sink': sinkCheckpoint }
    const loss = await guard.checkContinuity(selectTreeHeadsToVerify(earlierCheckpoints, restore)).catch(async (error: unknown) => {
      if (error instanceof UnacknowledgedLossError) {
        await reportLostCheckpoint(restore)
      }
      throw error
    })
    // This must follow the check, because another instance may have signed a longer log that does not extend `largest`.
    if (last && last.size >= (largest?.size ?? 0) && !wasCheckpointLostInRestore(last, restore)) {
      largest = last
    }
    if (options.sink) {
      assertSinkRestoreRecorded(options.sink, restore)
    }
    const { size } = auditLog.status()
    const coversRestore = last?.restore === restore?.number
    if (loss) {
      // When missing events are first detected, sign one last checkpoint, so that the remaining events can still be exported.
      if (refused?.kind !== 'inconsistent' && last?.size !== size && (await saveCheckpoint(size, restore))) {
        await publisher?.publish(last!)
      }
      throw loss
    }
    if (coversRestore && (last?.size === size || (mode === 'if-due' && (dueInMs() > 0 || size === 0)))) {
      return true
    }
    return saveCheckpoint(size, restore)
  }
  /** Returns false if another instance saved a checkpoint first. */
  const saveCheckpoint = async (size: number, restore: RestoreRecord | undefined): Promise<boolean> => {
    const root = auditLog.root(size)
    const note = signNote(formatCheckpoint({ origin, size, root }), { name: origin, privateKey })
    const next = { size, root, note, createdAt: now(), revision: (last?.revision ?? -1) + 1, restore: restore?.number }
    const revision = await checkpoints.add(next, verifier.keyId)
    if (revision === undefined) {
      return false
    }
    last = { ...next, revision }
    largest = last
    return true
  }
  const setRefusal = (next: typeof refused): void => {
    if (next && next.reason !== refused?.reason) {
      const level = next.kind === 'behind' ? 'warn' : 'error'
      logger[level]({ kind: next.kind }, `Checkpoint signing is suspended: ${next.reason}. ${next.remedy}`)
    }
    if (!next && refused) {
      logger.info('Checkpoint signing has resumed')
    }
    refused = next
  }
  const mutex = new Mutex()
  const firstAttempt = Promise.withResolvers<void>()
  const sign = (mode: SigningMode): Promise<SignedCheckpoint | undefined> =>
    mutex.runExclusive(async () => {
      try {
        for (let attempt = 1; !(await trySign(mode)); attempt += 1) {
          if (attempt === maxAttempts) {
            throw new Error(`Could not save a checkpoint: all ${maxAttempts} attempts conflicted with other instances`)
          }
        }
        if (last) {
          await publisher?.publish(last)
        }
        if (publisher && publisher.failure() === undefined) {
          sinkReachedAt = now()
        }
        setRefusal(undefined)
        return last
      } catch (error) {
        if (error instanceof CheckpointRefusedError) {
          setRefusal(toSigningRefusal(error))
        }
        if (error instanceof UnacknowledgedLossError) {
          await options.onLoss(getLossId(guard.restore, error.missingEvents))
        }
        throw error
      } finally {
        firstAttempt.resolve()
      }
    })

  /** Returns the size of the newest stored checkpoint from before the loss that is consistent with the log, or 0 if there is none. */
  const findIntactSize = async (lostSince: string | undefined): Promise<number> => {
    // An instance that had not noticed the loss may have signed again since.
    const lostTimes = [last, largest].flatMap((checkpoint) => (checkpoint && !isIntact(checkpoint) ? checkpoint.createdAt : []))
    const isUnaffected = (checkpoint: SignedCheckpoint): boolean =>
      isIntact(checkpoint) && [...lostTimes, lostSince].every((time) => time === undefined || checkpoint.createdAt <= time)
    const checkpoint = last && isUnaffected(last) ? last : await checkpoints.findLast(isUnaffected)
    return checkpoint?.size ?? 0
  }
  const recordRestore = async (
    acknowledgment: RestoreAcknowledgment,
    declaration?: RestoreDeclaration,
  ): Promise<RestoreRecord | undefined> => {
    // A concurrent request may have acknowledged the loss while this request waited for the mutex.
    if (!refused?.canAcknowledge && !declaration) {
      return undefined
    }
    const previous = guard.restore
    const sinkState =
      options.sink && (await readSinkState(options.sink, origin, { mustExist: last !== undefined, knownRestore: previous?.number ?? 0 }))
    const heads = selectTreeHeadsToVerify({ 'the store': last, 'this instance': largest, 'the sink': sinkState?.checkpoint }, previous)
    const { missing, mismatches } = await guard.measureLoss(heads)
    const lostCheckpoints = mismatches.flatMap(({ checkpoint }) => checkpoint ?? [])
    const keys = (await readRegisteredSigningKeys(store)).map((key) => key.verifier)
    // Treat the sink's checkpoint as lost if an unknown key signed it. Otherwise, that checkpoint would keep the ledger from signing, even
    // if it matches the log.
    if (sinkState && !verifyCheckpoint(sinkState.checkpoint.note, keys).ok) {
      lostCheckpoints.push(sinkState.checkpoint)
    }
    const { size } = auditLog.status()
    const log = {
      head: { size, root: auditLog.root(size) },
      intactSize: await findIntactSize(declaration?.lostSince),
      lostCheckpoints,
      missing,
      previous,
      lastNumberElsewhere: sinkState?.lastRestoreNumber ?? 0,
    }
    await declaration?.beforeRecord()
    return appendRestore(store, log, acknowledgment)
  }
  const ignoreRefusal = (error: unknown): void => {
    // `sign` has already logged `CheckpointRefusedError` errors.
    if (!(error instanceof CheckpointRefusedError)) {
      logger.warn({ err: error }, 'Could not sign a checkpoint')
    }
  }
  const acknowledgeRestore = async (
    acknowledgment: RestoreAcknowledgment,
    declaration?: RestoreDeclaration,
  ): Promise<RestoreRecord | undefined> => {
    try {
      await sign('if-due')
      if (!declaration) {
        return undefined
      }
    } catch (error) {
      if (!(error instanceof UnacknowledgedLossError)) {
        throw error
      }
    }
    const restore = await mutex.runExclusive(() => recordRestore(acknowledgment, declaration))
    // The restore has been recorded, so a signing failure must not fail the request. Signing is retried at the next interval.
    await sign('now').catch(ignoreRefusal)
    return restore
  }

  const periodicSigning = new PeriodicTask({
    runOnStart: true,
    intervalMs: () => {
      const waitMs = dueInMs()
      return waitMs > 0 ? Math.min(intervalMs, Math.max(minIntervalMs, waitMs)) : intervalMs
    },
    run: () => sign('if-due'),
    onError: ignoreRefusal,
  })
  const storeWatcher = new PeriodicTask({
    intervalMs: () => watchIntervalMs,
    run: async () => {
      if (refused?.canAcknowledge || (await guard.lossDetector.isOutdated()) || (await checkpoints.last())?.note !== last?.note) {
        await sign('if-due')
      }
    },
    // Ignore errors here, because the periodic signing task encounters and logs the same errors.
    onError: () => undefined,
  })
  const stopAndSignFinalCheckpoint = async (): Promise<void> => {
    await Promise.all([periodicSigning.stop(), storeWatcher.stop()])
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
      if (store.isShared) {
        storeWatcher.start()
      }
    },
    /** Stops, and waits up to three seconds for a final checkpoint that covers the remaining events. */
    stop: async (): Promise<void> => {
      if (isStarted) {
        stopped ??= stopAndSignFinalCheckpoint()
        await withTimeout(shutdownTimeoutMs, () => stopped, { fallback: undefined })
      }
    },
    /**
     * Waits until the log has been compared with its checkpoints for the first time since startup. Until then, `status` cannot report that
     * the store was restored from a backup.
     */
    waitForFirstCheck: (timeoutMs: number): Promise<void> => withTimeout(timeoutMs, () => firstAttempt.promise, { fallback: undefined }),
    /** Compares the log with its checkpoints now. Returns false if that is not possible yet. @throws StoreUnavailableError */
    checkForLoss: async (): Promise<boolean> => {
      try {
        await sign('if-due')
        return true
      } catch (error) {
        if (!(error instanceof CheckpointRefusedError)) {
          throw error
        }
        return error instanceof UnacknowledgedLossError
      }
    },
    /**
     * Returns the signer's status. Each field is undefined if it does not apply.
     * - `last`: the most recent checkpoint that this process has seen.
     * - `refused`: why the signer refused to sign on its last attempt.
     * - `sinkFailure`: why checkpoints are not reaching external storage (the sink).
     * - `sinkReachedAt`: when the sink was last up to date.
     */
    status: () => ({ last, refused, sinkFailure: publisher?.failure(), sinkReachedAt }),
    /**
     * Returns a checkpoint that covers every event now in the log. It reuses the last checkpoint if no event has been added since.
     * @throws CheckpointRefusedError
     * @throws StoreUnavailableError
     */
    checkpointNow: async (): Promise<SignedCheckpoint> => (await sign('now'))!,
    /**
     * Records that an administrator has accepted the loss of events, such as after restoring a backup, and resumes signing.
     * @returns Undefined if no loss was detected or declared, or if another instance has just recorded one.
     * @throws CheckpointRefusedError if something else prevents signing, such as an unreachable sink.
     * @throws StoreUnavailableError
     */
    acknowledgeRestore,
    /**
     * Makes the next signing attempt scan the log for missing events. Call this when events read from the log do not match the Merkle
     * tree.
     */
    suspectLoss: (): void => guard.lossDetector.invalidate(),
  }
}
