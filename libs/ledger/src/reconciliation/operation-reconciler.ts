import { backoffDelay, PeriodicTask } from '#async'
import type { RoomIndex } from '#index'
import { getRequestedFields, type Life, type Operation, type RoomInfo, isSameValue } from '#room'
import { reconcileInBackground } from './reconcile-room.js'
import { resolveOperation, type ResolveOperationDeps } from './resolve-operation.js'

/** Returns true if a callback can still be expected to confirm the operation. */
const expectsCallback = (operation: Operation, life: Life | undefined): boolean => {
  const { kind, parameters, seen } = operation
  if (kind === 'change-owner') {
    return life?.owner !== parameters.newOwner
  }
  if (kind !== 'update-room') {
    return true
  }
  const missing = getRequestedFields(operation).filter((field) => !seen.includes(field))
  // The vendor's update callback includes every field that a command can set, except `notice`, which no known edition sends.
  return missing.some(
    (field) => field !== 'notice' && !isSameValue(parameters[field as keyof RoomInfo], life?.info[field as keyof RoomInfo]),
  )
}

interface OperationReconcilerDeps extends ResolveOperationDeps, Pick<RoomIndex, 'openOperations' | 'roomsToReconcile'> {
  /** Milliseconds to wait for the callback of an accepted operation. */
  readonly confirmationMs: number
  /** Milliseconds to wait before checking an accepted operation that no callback can confirm. */
  readonly promptMs: number
  /** Milliseconds to wait for the outcome of a call that may still be in flight, for example in another instance. */
  readonly callMs: number
  readonly onError: (error: unknown, roomId: string) => void
  /** Milliseconds between the two checks that must both show that an accepted command was not carried out. Default: 5,000. */
  readonly secondCheckMs?: number
}

const tickMs = 250
/** The page size for queries of the room index. */
const pageSize = 500
/** How often to query the index for rooms whose check was lost, because this or another process stopped before running it. */
const sweepIntervalMs = 30_000
/** Checks of different rooms run concurrently, so that a vendor that hangs on some rooms does not block the others. */
const maxConcurrent = 32
/** The backoff after a check that got no clear response. */
const retryBackoff = { initialMs: 500, maxMs: 30_000 }

/** The scheduling state of an open operation or a scheduled room. Times come from `performance.now()`, which is monotonic. */
interface Progress {
  readonly status: string
  /** When this process first saw the current status. */
  readonly seenAt: number
  /** When a check first showed that an accepted command was not carried out. After a restart, both checks are repeated. */
  firstCheckAt?: number
  /** When to retry, after a check that got no clear response. */
  retryAt?: number
  /** The number of consecutive checks without a clear response. */
  failures: number
}

const retryDelayOf = ({ failures }: Progress): number => backoffDelay(failures, retryBackoff)

interface Task {
  readonly progress: Progress
  readonly roomId: string
  readonly at: number
  /** Resolves to false if the task must be retried. */
  readonly work: () => Promise<boolean>
}

/**
 * Ensures that no operation stays open. It goes through the open operations several times a second and resolves those that are due. If
 * the vendor gives no clear response, the operation is retried with backoff, after operations with fewer failures. A restart loses
 * nothing, because open operations and rooms that need a check are derived from the ledger.
 */
export const createOperationReconciler = (deps: OperationReconcilerDeps) => {
  const { ledger, openOperations, roomsToReconcile, confirmationMs, promptMs, callMs, secondCheckMs = 5000, onError } = deps
  const progressByKey = new Map<string, Progress>()
  const scheduledRooms = new Set<string>()
  const inFlight = new Map<string, Promise<void>>()
  let nextSweep = 0

  const track = (key: string, status = ''): Progress => {
    const existing = progressByKey.get(key)
    if (existing?.status === status) {
      return existing
    }
    const progress = { failures: 0, ...existing, status, seenAt: performance.now() }
    progressByKey.set(key, progress)
    return progress
  }

  /** Returns the time at which an open operation should be checked against the vendor. */
  const getDueTime = async (operation: Operation, { retryAt, firstCheckAt, seenAt }: Progress): Promise<number> => {
    if (retryAt !== undefined) {
      return retryAt
    }
    const { roomId, status, answeredAt, requestedAt } = operation
    // The wall clock may have been adjusted since the recorded time, so the wait never starts later than when this process saw the status.
    const afterWaiting = (waitMs: number): number =>
      Math.min(performance.now() + Date.parse(answeredAt ?? requestedAt) - Date.now(), seenAt) + waitMs
    // Even if the first check did not wait for a callback, the second one waits for the full confirmation timeout.
    if (firstCheckAt !== undefined) {
      return Math.max(firstCheckAt + secondCheckMs, afterWaiting(confirmationMs))
    }
    const minWaitMs = status === 'accepted' ? promptMs : callMs
    const soonest = afterWaiting(status === 'unresolved' ? 0 : minWaitMs)
    if (soonest > performance.now()) {
      return soonest
    }
    const { life } = await ledger.loadCurrent(roomId)
    return status === 'accepted' && expectsCallback(operation, life) ? afterWaiting(confirmationMs) : soonest
  }

  /** Returns true if no retry is needed, because the operation has ended or its second check is scheduled. */
  const tryResolve = async (operation: Operation, progress: Progress): Promise<boolean> => {
    const { firstCheckAt = Infinity } = progress
    const result = await resolveOperation(deps, operation, performance.now() - firstCheckAt >= secondCheckMs)
    if (result === 'contradicted') {
      progress.firstCheckAt ??= performance.now()
    }
    return result !== 'open'
  }

  const checkRoom = async (roomId: string): Promise<boolean> => {
    const wasChecked = (await reconcileInBackground(deps, roomId)).outcome === 'checked'
    if (wasChecked) {
      scheduledRooms.delete(roomId)
    }
    return wasChecked
  }

  const collectDueTasks = async (signal: AbortSignal): Promise<readonly Task[]> => {
    const tasks: Task[] = []
    for (let page = openOperations({ limit: pageSize }); page.length > 0; page = openOperations({ limit: pageSize, after: page.at(-1) })) {
      for (const operation of page) {
        if (signal.aborted) {
          return []
        }
        const progress = track(operation.operationId, operation.status)
        tasks.push({
          progress,
          roomId: operation.roomId,
          at: await getDueTime(operation, progress),
          work: () => tryResolve(operation, progress),
        })
      }
    }
    for (const roomId of scheduledRooms) {
      const progress = track(`room ${roomId}`)
      tasks.push({ progress, roomId, at: progress.retryAt ?? 0, work: () => checkRoom(roomId) })
    }
    const tracked = new Set(tasks.map(({ progress }) => progress))
    for (const [key, progress] of progressByKey) {
      if (!tracked.has(progress)) {
        progressByKey.delete(key)
      }
    }
    const now = performance.now()
    return tasks
      .filter(({ at, roomId }) => at <= now && !inFlight.has(roomId))
      .toSorted((a, b) => retryDelayOf(a.progress) - retryDelayOf(b.progress) || a.at - b.at)
  }

  const attempt = async ({ progress, roomId, work }: Task): Promise<void> => {
    const done = await work().catch((error: unknown) => {
      onError(error, roomId)
      return false
    })
    progress.failures = done ? 0 : progress.failures + 1
    if (done) {
      delete progress.retryAt
    } else {
      progress.retryAt = performance.now() + retryDelayOf(progress)
    }
  }

  const sweep = (): void => {
    if (performance.now() < nextSweep) {
      return
    }
    for (
      let page = roomsToReconcile({ limit: pageSize });
      page.length > 0;
      page = roomsToReconcile({ limit: pageSize, after: page.at(-1) })
    ) {
      for (const roomId of page) {
        scheduledRooms.add(roomId)
      }
    }
    nextSweep = performance.now() + sweepIntervalMs
  }

  const startDueTasks = async (signal: AbortSignal): Promise<void> => {
    sweep()
    for (const task of await collectDueTasks(signal)) {
      if (signal.aborted || inFlight.size >= maxConcurrent) {
        return
      }
      if (inFlight.has(task.roomId)) {
        continue
      }
      const attempted = attempt(task).finally(() => inFlight.delete(task.roomId))
      inFlight.set(task.roomId, attempted)
    }
  }

  const ticker = new PeriodicTask({ intervalMs: tickMs, run: startDueTasks, onError: (error) => onError(error, '') })

  return {
    start: (): void => ticker.start(),
    /** Stops the reconciler and waits for the checks in flight. */
    stop: async (): Promise<void> => {
      await ticker.stop()
      await Promise.all(inFlight.values())
    },
    /** Schedules a reconciliation check of the room for the next tick. */
    scheduleReconcile: (roomId: string): void => void scheduledRooms.add(roomId),
    /** Returns true if a check of the room is in flight or scheduled. */
    isReconciling: (roomId: string): boolean => inFlight.has(roomId) || scheduledRooms.has(roomId),
  }
}
