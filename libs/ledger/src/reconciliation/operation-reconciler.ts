import { backoffDelay, PeriodicTask } from '#async'
import type { RoomIndex } from '#index'
import { getRequestedFields, type Life, type Operation, type RoomInfo, isSameValue } from '#room'
import { reconcileInBackground } from './reconcile-room.js'
import { resolveOperation, type ResolveOperationDeps } from './resolve-operation.js'

/** True if a callback can still be expected to show the missing fields. */
const expectsCallback = (operation: Operation, life: Life | undefined): boolean => {
  const { kind, parameters, seen } = operation
  if (kind === 'change-owner') {
    return life?.owner !== parameters.newOwner
  }
  if (kind !== 'update-room') {
    return true
  }
  const missing = getRequestedFields(operation).filter((field) => !seen.includes(field))
  // The vendor's update callback carries all that a command can set, but in no known edition `notice`.
  return missing.some(
    (field) => field !== 'notice' && !isSameValue(parameters[field as keyof RoomInfo], life?.info[field as keyof RoomInfo]),
  )
}

interface SettlerParts extends ResolveOperationDeps, Pick<RoomIndex, 'openOperations' | 'roomsToReconcile'> {
  /** Milliseconds to wait for the callback of an accepted operation. */
  readonly confirmationMs: number
  /** Before a look that no callback can replace. */
  readonly promptMs: number
  /** For the answer of a call that this process did not make, or no longer makes. */
  readonly callMs: number
  readonly onError: (error: unknown, roomId: string) => void
  /** Between two looks that show that an accepted command was not carried out, in milliseconds. Default 5000. */
  readonly secondCheckMs?: number
}

const tickMs = 250
/** Of a page of the directory. */
const limit = 500
/** Between two looks for rooms that were to be asked about and were not: this process, or another one, ended before. */
const sweepMs = 30_000
/** Looks under way at the same time, each of another room: so that a vendor which hangs on some does not keep the others waiting. */
const maxConcurrent = 32
/** Applies after a check that got no clear response. */
const retryBackoff = { initialMs: 500, maxMs: 30_000 }

/** State of an operation, or of a room, that waits. Times are those of `performance.now()`, which never jumps. */
interface Progress {
  readonly status: string
  /** Since when it has that status, as far as this process knows. */
  readonly seenAt: number
  /** A first look showed that an accepted command was not carried out. A restart looks twice again. */
  firstLookAt?: number
  /** When to retry, after a check that got no clear response. */
  retryAt?: number
  /** The number of such checks in a row. */
  failures: number
}

const retryDelayOf = ({ failures }: Progress): number => backoffDelay(failures, retryBackoff)

interface Task {
  readonly progress: Progress
  readonly roomId: string
  readonly at: number
  /** @returns whether it needs no retry */
  readonly work: () => Promise<boolean>
}

/**
 * Makes sure that no operation stays open: checks all open ones a few times a second and settles those that are
 * due, backing off from those that the vendor gives no answer on: they go behind those that were not tried as often.
 * A restart loses nothing: open operations and rooms to ask about stand in the ledger.
 */
export const createOperationReconciler = (parts: SettlerParts) => {
  const {
    ledger,
    openOperations,
    roomsToReconcile: roomsToAskAbout,
    confirmationMs,
    promptMs,
    callMs,
    secondCheckMs: secondLookMs = 5000,
    onError,
  } = parts
  const progressByKey = new Map<string, Progress>()
  const rooms = new Set<string>()
  const underWay = new Map<string, Promise<void>>()
  let nextSweep = 0

  const track = (key: string, status = ''): Progress => {
    const known = progressByKey.get(key)
    if (known?.status === status) {
      return known
    }
    const progress = { failures: 0, ...known, status, seenAt: performance.now() }
    progressByKey.set(key, progress)
    return progress
  }

  /** When an open operation is to be settled by asking the vendor. */
  const dueOf = async (operation: Operation, { retryAt, firstLookAt, seenAt }: Progress): Promise<number> => {
    if (retryAt !== undefined) {
      return retryAt
    }
    const { roomId, status, answeredAt, requestedAt } = operation
    // The recorded time may come from a clock that has been set since: nothing waits longer than its time from when this process first saw
    // it.
    const after = (waitMs: number): number =>
      Math.min(performance.now() + Date.parse(answeredAt ?? requestedAt) - Date.now(), seenAt) + waitMs
    // Also where the first look did not wait for a callback, the last one gives it its whole time.
    if (firstLookAt !== undefined) {
      return Math.max(firstLookAt + secondLookMs, after(confirmationMs))
    }
    const soonest = after(status === 'unresolved' ? 0 : status === 'accepted' ? promptMs : callMs)
    if (soonest > performance.now()) {
      return soonest
    }
    const { life } = await ledger.loadCurrent(roomId)
    return status === 'accepted' && expectsCallback(operation, life) ? after(confirmationMs) : soonest
  }

  /** @returns whether it needs no retry: it has ended, or its second look has its time. */
  const settleOne = async (operation: Operation, progress: Progress): Promise<boolean> => {
    const { firstLookAt = Infinity } = progress
    const settled = await resolveOperation(parts, operation, performance.now() - firstLookAt >= secondLookMs)
    if (settled === 'contradicted') {
      progress.firstLookAt ??= performance.now()
    }
    return settled !== 'open'
  }

  const askAboutRoom = async (roomId: string): Promise<boolean> => {
    const answered = (await reconcileInBackground(parts, roomId)).outcome === 'looked'
    if (answered) {
      rooms.delete(roomId)
    }
    return answered
  }

  const dueTasks = async (signal: AbortSignal): Promise<readonly Task[]> => {
    const tasks: Task[] = []
    for (let page = openOperations({ limit }); page.length > 0; page = openOperations({ limit, after: page.at(-1) })) {
      for (const operation of page) {
        if (signal.aborted) {
          return []
        }
        const progress = track(operation.operationId, operation.status)
        tasks.push({ progress, roomId: operation.roomId, at: await dueOf(operation, progress), work: () => settleOne(operation, progress) })
      }
    }
    for (const roomId of rooms) {
      const progress = track(`room ${roomId}`)
      tasks.push({ progress, roomId, at: progress.retryAt ?? 0, work: () => askAboutRoom(roomId) })
    }
    const wanted = new Set(tasks.map(({ progress }) => progress))
    for (const [key, progress] of progressByKey) {
      if (!wanted.has(progress)) {
        progressByKey.delete(key)
      }
    }
    const now = performance.now()
    return tasks
      .filter(({ at, roomId }) => at <= now && !underWay.has(roomId))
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
    for (let page = roomsToAskAbout({ limit }); page.length > 0; page = roomsToAskAbout({ limit, after: page.at(-1) })) {
      for (const roomId of page) {
        rooms.add(roomId)
      }
    }
    nextSweep = performance.now() + sweepMs
  }

  const startDueTasks = async (signal: AbortSignal): Promise<void> => {
    sweep()
    for (const task of await dueTasks(signal)) {
      if (signal.aborted || underWay.size >= maxConcurrent) {
        return
      }
      if (underWay.has(task.roomId)) {
        continue
      }
      const attempted = attempt(task).finally(() => underWay.delete(task.roomId))
      underWay.set(task.roomId, attempted)
    }
  }

  const ticker = new PeriodicTask({ intervalMs: tickMs, run: startDueTasks, onError: (error) => onError(error, '') })

  return {
    start: (): void => ticker.start(),
    /** Waits for the checks in flight. */
    stop: async (): Promise<void> => {
      await ticker.stop()
      await Promise.all(underWay.values())
    },
    /** The ledger and the vendor seem to differ on a room: ask at the next tick. */
    scheduleReconcile: (roomId: string): void => void rooms.add(roomId),
    /** True if the vendor is being asked about a room from here, or will soon be. */
    isReconciling: (roomId: string): boolean => underWay.has(roomId) || rooms.has(roomId),
  }
}
