import type { Logger } from 'pino'
import type { AuditLog } from '../log/audit-log.js'
import type { Checkpoint } from '../notes/checkpoint.js'

/**
 * Why nothing is signed.
 * - `inconsistent`: the log does not continue what was signed before: a restored backup, or an altered store.
 * - `sink-away`: the sink could not be asked what it holds.
 * - `key-replaced`: another key was adopted while this process ran.
 * - `behind`: the tree has not read the whole log in time.
 */
export type CheckpointRefusalKind = 'inconsistent' | 'sink-away' | 'key-replaced' | 'behind'

/** The message is for an operator: plain words, no secret. */
export class CheckpointRefused extends Error {
  override readonly name = 'CheckpointRefused'
  constructor(
    readonly kind: CheckpointRefusalKind,
    message: string,
  ) {
    super(message)
  }
}

export type TreeHead = Pick<Checkpoint, 'size' | 'root'>

/** Milliseconds to wait for the tree to have what is in the log. */
const timeoutMs = 10_000

/**
 * Checks that the log continues what was signed before: all of it is still there, and in its place. Should it not, the tree
 * is rebuilt once, since the fault may be in its file.
 */
export const createContinuityCheck = (auditLog: AuditLog, logger: Logger) => {
  let isRebuilt = false

  const findFlaw = async (memories: Readonly<Record<string, TreeHead | undefined>>): Promise<string | undefined> => {
    const isCaughtUp = await auditLog.catchUp(timeoutMs)
    const { size: has } = auditLog.status()
    if (!isCaughtUp) {
      throw new CheckpointRefused('behind', `the tree has not read the whole log yet; it has ${has} events`)
    }
    for (const [who, remembered] of Object.entries(memories)) {
      if (!remembered) {
        continue
      }
      const { size, root } = remembered
      if (has < size) {
        return `${who} has a checkpoint of ${size} events, the log has ${has}`
      }
      const now = auditLog.root(size)
      if (!now.equals(root)) {
        return `${who} has a checkpoint of ${size} events with the root ${root.toString('base64')}, those in the log have ${now.toString('base64')}`
      }
    }
    return undefined
  }
  /** @param memories what each remembers, by its name in messages @throws CheckpointRefused @throws StoreUnavailable */
  return async (memories: Readonly<Record<string, TreeHead | undefined>>): Promise<void> => {
    let flaw = await findFlaw(memories)
    if (flaw !== undefined && !isRebuilt) {
      logger.warn(`The Merkle tree does not match a checkpoint and will be rebuilt from the event log: ${flaw}`)
      isRebuilt = true
      await auditLog.rebuild()
      flaw = await findFlaw(memories)
    }
    if (flaw !== undefined) {
      throw new CheckpointRefused('inconsistent', `${flaw}: the store is a restored backup, or was altered; nothing is signed`)
    }
    isRebuilt = false
  }
}
