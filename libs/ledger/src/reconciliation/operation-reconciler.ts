import { backoffDelay, PeriodicTask } from '#async'
import type { RoomIndex } from '#index'
import {
  clearsCategory,
  getOpenOperations,
  getRequestedFields,
  isSameValue,
  sharesField,
  type Life,
  type Operation,
  type RoomInfo,
  type RoomState,
} from '#room'
import { getClockOffsetMs } from '../common/vendor-time.js'
import { reconcileInBackground } from './reconcile-room.js'
import { resolveOperation, type ResolveOperationDeps } from './resolve-operation.js'

/** Returns true if a callback can still be expected to confirm the operation. */
const expectsCallback = (operation: Operation, life: Life | undefined): boolean => {
  const { kind, parameters, seen, hasCallback } = operation
  if (kind === 'change-owner') {
    return life?.owner !== parameters.newOwner
  }
  if (kind !== 'update-room') {
    return true
  }
  const missing = getRequestedFields(operation).filter((field) => !seen.includes(field))
  // No known API version has `notice` in its update callback. It can also omit an empty category, or give the seat mode as `None`.
  const isOmitted = (field: string): boolean =>
    field === 'notice' ||
    (hasCallback === true && (field === 'category' ? clearsCategory(operation) : field === 'takeSeatMode' && life?.info[field] === 'None'))
  return missing.some(
    (field) => !isOmitted(field) && !isSameValue(parameters[field as keyof RoomInfo], life?.info[field as keyof RoomInfo]),
  )
}

/** True if an earlier command for the same field is open. Until it ends, the ledger cannot tell whether the operation changed anything. */
const followsOpenCommand = (operation: Operation, room: RoomState): boolean => {
  const open = getOpenOperations(room)
  const index = open.findIndex(({ operationId }) => operationId === operation.operationId)
  return open.slice(0, Math.max(0, index)).some((earlier) => earlier.status === 'accepted' && sharesField(earlier, operation))
}

/** True if another fact has shown the operation's effect first, so that its own callback may still be on its way. */
const isCallbackOvertaken = ({ evidence = [], hasCallback, parameters }: Operation): boolean =>
  !hasCallback && parameters.notice === undefined && evidence.some(({ kind }) => kind === 'as-asked')

interface OperationReconcilerDeps extends ResolveOperationDeps, Pick<RoomIndex, 'openOperations' | 'roomsToReconcile'> {
  /** How long to wait for a confirming callback after the vendor accepts an operation, in milliseconds. */
  readonly confirmationMs: number
  /** Milliseconds to wait before checking an accepted operation with the vendor, if no callback is expected to confirm it. */
  readonly promptMs: number
  /** Milliseconds to wait for the outcome of a call that may still be in flight, for example in another instance. */
  readonly callMs: number
  readonly onError: (error: unknown, roomId: string) => void
  /**
   * The delay between two reconciliation checks, in milliseconds. An accepted command is rejected only if both checks show that it had no
   * effect. Default: 5,000.
   */
  readonly secondCheckMs?: number
}

const tickMs = 250
/** The page size for queries of the room index. */
const pageSize = 500
/** How often to query the index for rooms that were left unreconciled, because a process stopped before it could check them. */
const sweepIntervalMs = 30_000
/** Rooms are reconciled concurrently, so that a vendor request that hangs for one room does not block the others. */
const maxConcurrent = 32
/** The retry backoff for a reconciliation check that got no clear response from the vendor. */
const retryBackoff = { initialMs: 500, maxMs: 30_000 }

/**
 * The scheduling state of an open operation, or of a room that is waiting for reconciliation. Times come from the monotonic
 * `performance.now()`.
 */
interface Progress {
  readonly status: string
  /** When this process first saw the operation in its current status. */
  readonly seenAt: number
  /**
   * When a reconciliation check first showed that an accepted command had no effect. This time is not persisted, so after a restart, both
   * the first check and the confirming second check are repeated.
   */
  firstCheckAt?: number
  /** When to retry if the vendor gave no clear response. */
  retryAt?: number
  /** The number of consecutive attempts that got no clear response from the vendor. */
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
 * Ensures that every operation eventually completes. It polls the open operations several times a second, or less often if there are
 * thousands, and resolves those that are due. If the vendor gives no clear response, the operation is retried with backoff, and operations
 * with fewer failures go first. No work is lost on restart, because the open operations and the rooms to reconcile are derived from the
 * ledger.
 */
export const createOperationReconciler = (deps: OperationReconcilerDeps) => {
  const { ledger, openOperations, roomsToReconcile, confirmationMs, promptMs, callMs, secondCheckMs = 5000, onError } = deps
  const progressByKey = new Map<string, Progress>()
  const scheduledRooms = new Set<string>()
  const inFlight = new Map<string, Promise<void>>()
  let nextSweep = 0
  /** The tasks that were due at the last poll, and have not been started. */
  let dueTasks = new Set<Task>()
  let ticksUntilPoll = 0

  const track = (key: string, status = ''): Progress => {
    const existing = progressByKey.get(key)
    if (existing?.status === status) {
      return existing
    }
    const progress = { failures: 0, ...existing, status, seenAt: performance.now() }
    progressByKey.set(key, progress)
    return progress
  }

  /**
   * Returns when an operation began to wait, by `performance.now()`. That is its stored time, or the moment when this process first saw
   * its status if that is earlier.
   */
  const getWaitingSince = ({ answeredAt, requestedAt, clockOffsetMs = 0 }: Operation, { seenAt }: Progress): number => {
    // Another instance may have stored the time, so the age is measured on the vendor's clock, which all instances share.
    const vendorNow = Date.parse(deps.now()) + getClockOffsetMs(deps)
    const ageMs = vendorNow - (Date.parse(answeredAt ?? requestedAt) + clockOffsetMs)
    return Math.min(performance.now() - ageMs, seenAt)
  }

  /** Returns how long an accepted operation waits for its callback, in milliseconds. */
  const getCallbackWaitMs = async (indexed: Operation): Promise<number> => {
    const room = await ledger.loadCurrent(indexed.roomId)
    // The room index can lag behind the room.
    const operation = room.operations.find(({ operationId }) => operationId === indexed.operationId) ?? indexed
    if (expectsCallback(operation, room.life) || followsOpenCommand(operation, room)) {
      return confirmationMs
    }
    return isCallbackOvertaken(operation) ? deps.graceMs : promptMs
  }

  /** Returns when an open operation should be checked against the vendor, by `performance.now()`. */
  const getDueTime = async (operation: Operation, progress: Progress): Promise<number> => {
    const { retryAt, firstCheckAt } = progress
    if (retryAt !== undefined) {
      return retryAt
    }
    const waitingSince = getWaitingSince(operation, progress)
    // Do not run the second reconciliation check until the confirmation timeout has fully elapsed, even if the first check ran early.
    if (firstCheckAt !== undefined) {
      return Math.max(firstCheckAt + secondCheckMs, waitingSince + confirmationMs)
    }
    if (operation.status !== 'accepted') {
      return waitingSince + (operation.status === 'unresolved' ? 0 : callMs)
    }
    // Most callbacks arrive within `promptMs`. Until then, the operation is not due, and its room need not be loaded.
    const isTooEarly = waitingSince + promptMs > performance.now()
    return isTooEarly ? Infinity : waitingSince + (await getCallbackWaitMs(operation))
  }

  /** Returns true if no retry is needed, because the operation has ended or a second reconciliation check is scheduled. */
  const tryResolve = async (operation: Operation, progress: Progress): Promise<boolean> => {
    const { firstCheckAt = Infinity } = progress
    const result = await resolveOperation(deps, operation, performance.now() - firstCheckAt >= secondCheckMs)
    if (result === 'contradicted') {
      progress.firstCheckAt ??= performance.now()
    }
    return result !== 'open'
  }

  const checkRoom = async (roomId: string): Promise<boolean> => {
    const wasChecked = await reconcileInBackground(deps, roomId)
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
    if (deps.hasBacklog?.()) {
      ticksUntilPoll = 0
      return
    }
    ticksUntilPoll -= 1
    if (ticksUntilPoll <= 0) {
      sweep()
      dueTasks = new Set(await collectDueTasks(signal))
      // A poll reads every open operation, so polls are spread out to cost one page a tick.
      ticksUntilPoll = Math.ceil(progressByKey.size / pageSize)
    }
    for (const task of dueTasks) {
      if (signal.aborted || deps.hasBacklog?.() || inFlight.size >= maxConcurrent) {
        return
      }
      if (inFlight.has(task.roomId)) {
        continue
      }
      dueTasks.delete(task)
      const attempted = attempt(task).finally(() => inFlight.delete(task.roomId))
      inFlight.set(task.roomId, attempted)
    }
  }

  const ticker = new PeriodicTask({ intervalMs: tickMs, run: startDueTasks, onError: (error) => onError(error, '') })

  return {
    start: (): void => ticker.start(),
    /** Stops the reconciler and waits for pending reconciliation checks to finish. */
    stop: async (): Promise<void> => {
      await ticker.stop()
      await Promise.all(inFlight.values())
    },
    /** Schedules a reconciliation check of the room for the next poll. */
    scheduleReconcile: (roomId: string): void => void scheduledRooms.add(roomId),
    /** Returns true if a reconciliation check of the room is running or scheduled. */
    isReconciling: (roomId: string): boolean => inFlight.has(roomId) || scheduledRooms.has(roomId),
  }
}
