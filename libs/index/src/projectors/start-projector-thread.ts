import { setTimeout as sleep } from 'node:timers/promises'
import type { MessagePort, Worker } from 'node:worker_threads'
import type { Level, Logger } from 'pino'
import { Backoff } from '#async'
import { createThrottle, StoreUnavailableError, type CacheInvalidation } from '#store'
import type { ProjectorStatus, Projector } from './projector.js'
import { createPositionTracker } from './position-tracker.js'
import type { ProjectorRequest, ProjectorThreadMessage } from './serve-projectors.js'

/**
 * The minimum time between two requests for the projectors to read new events. More frequent requests would cause many tiny transactions.
 */
const minWakeIntervalMs = 20

/** A worker thread that runs `serveProjectors`, or an in-process substitute for one. */
export interface ProjectorThread {
  readonly port: Worker | MessagePort
  /** Resolves when the thread has exited. After a crash, it resolves to the error. */
  readonly ended: Promise<Error | undefined>
  end(): Promise<unknown>
}

/** Forwards a log line from the worker thread to the main logger, so that the main logger's level, bindings, and destination apply. */
const relayLogLine = (line: string, logger: Logger): void => {
  const {
    level,
    msg,
    time: _time,
    pid: _pid,
    hostname: _hostname,
    ...fields
  } = JSON.parse(line) as { level: number; msg: string } & Record<string, unknown>
  logger[logger.levels.labels[level] as Level](fields, msg)
}

/** Recreates an error that was thrown in the thread, with its original stack. */
const restoreError = ({ name, message, stack }: Pick<Error, 'name' | 'message' | 'stack'>): Error => {
  const error = name === 'StoreUnavailableError' ? new StoreUnavailableError(message) : new Error(message)
  return stack ? Object.assign(error, { stack }) : error
}

/**
 * Starts the worker thread that runs the projectors. If the thread crashes, it is restarted, and its projectors resume from their
 * checkpoints. Until then, they report that they are not caught up.
 * @param invalidation The main thread's signal, which receives the invalidations of the projectors.
 * @throws the thread's error if it cannot open the projectors on the first start
 */
export const startProjectorThread = async (spawn: () => ProjectorThread, logger: Logger, invalidation?: CacheInvalidation) => {
  const projectors = new Map<string, { status: ProjectorStatus; readonly progress: ReturnType<typeof createPositionTracker> }>()
  const started = new Set<string>()
  const pending = new Map<number, PromiseWithResolvers<unknown>>()
  let lastRequestId = 0
  let thread: ProjectorThread
  let isOpen = false
  let isStopping = false

  const waitForResponse = (id: number): Promise<unknown> => pending.set(id, Promise.withResolvers()).get(id)!.promise
  const sendRequest = async <Result = void>(request: ProjectorRequest): Promise<Result> => {
    if (!isOpen) {
      throw new Error('The read-model worker thread is restarting.')
    }
    lastRequestId += 1
    thread.port.postMessage({ ...request, id: lastRequestId }, [])
    return waitForResponse(lastRequestId) as Promise<Result>
  }
  // A failed wake-up request can be ignored, because the worker thread reads all new events when it restarts.
  const wakeProjectors = createThrottle(
    () => void sendRequest({ method: 'hurry' }).catch(() => undefined),
    new Backoff({ initialMs: minWakeIntervalMs, maxMs: minWakeIntervalMs }),
  )
  const handleMessage = (message: ProjectorThreadMessage): void => {
    if ('logLine' in message) {
      return relayLogLine(message.logLine, logger)
    }
    if ('outdated' in message) {
      return invalidation?.invalidate(message.outdated)
    }
    if ('status' in message) {
      const { name, status } = message
      const progress = projectors.get(name)?.progress ?? createPositionTracker(-1n, wakeProjectors)
      projectors.set(name, { status, progress })
      return progress.set(status.position)
    }
    const { id, result, error } = message
    if (error) {
      pending.get(id)?.reject(restoreError(error))
    } else {
      pending.get(id)?.resolve(result)
    }
    pending.delete(id)
  }

  const open = async (): Promise<void> => {
    thread = spawn()
    thread.port.on('message', handleMessage)
    const { ended, end } = thread
    try {
      await Promise.race([
        waitForResponse(0),
        ended.then((error) => Promise.reject(error ?? new Error('The read-model worker thread exited during startup.'))),
      ])
    } catch (error) {
      await end()
      throw error
    }
    isOpen = true
    void ended.then((error) => (isStopping ? undefined : restart(error)))
  }
  const restart = async (cause: Error | undefined): Promise<void> => {
    logger.error({ err: cause }, 'The read-model worker thread stopped unexpectedly and will restart')
    const message = `The read-model worker thread stopped (${cause?.message ?? 'no reason given'}) and will restart.`
    isOpen = false
    for (const { reject } of pending.values()) {
      reject(new Error(message))
    }
    pending.clear()
    for (const projector of projectors.values()) {
      projector.status = { ...projector.status, caughtUp: false }
    }
    const logFailure = (err: unknown) => logger.error({ err }, 'Could not restart the read-model worker thread')
    for (const backoff = new Backoff({ initialMs: 200, maxMs: 10_000 }); ;) {
      await sleep(backoff.next())
      if (isStopping) {
        return
      }
      await open().catch(logFailure)
      if (isOpen) {
        break
      }
    }
    // The new thread may have replaced its files while it opened them.
    invalidation?.invalidate('all')
    // If the thread crashes again during this call, `open` has already arranged the next restart.
    await Promise.all([...started].map((name) => sendRequest({ name, method: 'start' }))).catch((err: unknown) =>
      logger.error({ err }, 'Could not resume the read models after the read-model worker thread restarted'),
    )
  }

  await open()
  return {
    /** Returns a proxy for one of the thread's projectors. */
    getProjector: (name: string): Projector => {
      const { progress } = projectors.get(name)!
      return {
        start: async () => {
          started.add(name)
          // If the thread is currently restarting, do nothing here. `restart` will start the projector.
          if (isOpen) {
            await sendRequest({ name, method: 'start' })
          }
        },
        stop: async () => {
          started.delete(name)
          progress.endWaits()
          // If the thread has exited, the projector has already stopped.
          if (isOpen) {
            await sendRequest({ name, method: 'stop' })
          }
        },
        status: () => projectors.get(name)!.status,
        waitFor: (position, timeoutMs) => progress.waitFor(position, started.has(name) ? timeoutMs : 0),
        hurry: wakeProjectors,
        readToEnd: (timeoutMs) => sendRequest<boolean>({ name, method: 'readToEnd', timeoutMs }),
        rebuild: () => sendRequest({ name, method: 'rebuild' }),
        rewrite: (change) => sendRequest({ name, method: 'rewrite', change }),
        compact: () => sendRequest({ name, method: 'compact' }),
      }
    },
    /** Runs one of the thread's tasks. The input and the result are cloned. */
    runTask: (task: string, input: unknown): Promise<unknown> => sendRequest<unknown>({ method: 'run', task, input }),
    /** Closes the read-model databases cleanly and ends the thread. */
    stop: async (): Promise<void> => {
      isStopping = true
      if (isOpen) {
        await Promise.race([sendRequest({ method: 'close' }), thread.ended])
      }
      await thread.end()
    },
  }
}
