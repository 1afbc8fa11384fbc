import { setTimeout as pause } from 'node:timers/promises'
import type { MessagePort, Worker } from 'node:worker_threads'
import type { Level, Logger } from 'pino'
import { Backoff } from '#async'
import { createThrottle, StoreUnavailable } from '#store'
import type { ProjectorStatus, Projector } from './projector.js'
import { createPositionTracker } from './position-tracker.js'
import type { ProjectorRequest, ProjectorThreadMessage } from './serve-projectors.js'

/** Milliseconds: however many wait for the followers, their transactions are no smaller than what comes in this time. */
const hurryEveryMs = 20

/** A thread that serves followers, or what stands in for one. */
export interface ProjectorThread {
  readonly port: Worker | MessagePort
  /** Resolves when it has ended, with what ended it if it was not told to. */
  readonly ended: Promise<Error | undefined>
  end(): Promise<unknown>
}

/** Logs a line from the thread's logger again, so that the main logger's level, bindings, and destination apply. */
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
  const error = name === 'StoreUnavailable' ? new StoreUnavailable(message) : new Error(message)
  return stack ? Object.assign(error, { stack }) : error
}

/**
 * Starts the thread that follows the log. When it ends by itself, that is logged, it is started again, and its followers go on from their
 * checkpoints; meanwhile they have not caught up.
 *
 * @throws what the thread could not open at first
 */
export const startProjectorThread = async (spawn: () => ProjectorThread, logger: Logger) => {
  const known = new Map<string, { status: ProjectorStatus; readonly progress: ReturnType<typeof createPositionTracker> }>()
  const started = new Set<string>()
  const pending = new Map<number, PromiseWithResolvers<void>>()
  let asked = 0
  let thread: ProjectorThread
  let isOpen = false
  let isStopping = false

  const answerTo = (id: number): Promise<void> => pending.set(id, Promise.withResolvers()).get(id)!.promise
  const ask = async (call: ProjectorRequest): Promise<void> => {
    if (!isOpen) {
      throw new Error('the thread that reads the log is being started again')
    }
    asked += 1
    thread.port.postMessage({ ...call, id: asked })
    return answerTo(asked)
  }
  // A thread that is being started again reads on anyway.
  const hurry = createThrottle(
    () => void ask({ method: 'hurry' }).catch(() => undefined),
    new Backoff({ initialMs: hurryEveryMs, maxMs: hurryEveryMs }),
  )
  const hear = (message: ProjectorThreadMessage): void => {
    if ('logLine' in message) {
      return relayLogLine(message.logLine, logger)
    }
    if ('status' in message) {
      const { name, status } = message
      const progress = known.get(name)?.progress ?? createPositionTracker(-1n, hurry)
      known.set(name, { status, progress })
      return progress.set(status.position)
    }
    const { id, error } = message
    if (error) {
      pending.get(id)?.reject(restoreError(error))
    } else {
      pending.get(id)?.resolve()
    }
    pending.delete(id)
  }

  const open = async (): Promise<void> => {
    thread = spawn()
    thread.port.on('message', hear)
    const { ended, end } = thread
    try {
      await Promise.race([answerTo(0), ended.then((error) => Promise.reject(error ?? new Error('the thread that reads the log ended')))])
    } catch (error) {
      await end()
      throw error
    }
    isOpen = true
    void ended.then((error) => (isStopping ? undefined : openAgain(error)))
  }
  const openAgain = async (cause: Error | undefined): Promise<void> => {
    logger.error({ err: cause }, 'The read-side thread stopped unexpectedly and will restart')
    const why = `the thread that reads the log ended (${cause?.message ?? 'no reason given'}); it is started again`
    isOpen = false
    for (const { reject } of pending.values()) {
      reject(new Error(why))
    }
    pending.clear()
    for (const one of known.values()) {
      one.status = { ...one.status, caughtUp: false }
    }
    const report = (err: unknown) => logger.error({ err }, 'Could not restart the read-side thread')
    for (const pauses = new Backoff({ initialMs: 200, maxMs: 10_000 }); ;) {
      await pause(pauses.next())
      if (isStopping) {
        return
      }
      await open().catch(report)
      if (isOpen) {
        break
      }
    }
    // Should it end meanwhile, it is started again from there.
    await Promise.all([...started].map((name) => ask({ name, method: 'start' }))).catch((err: unknown) =>
      logger.error({ err }, 'Could not resume the read models after the read-side thread restarted'),
    )
  }

  await open()
  return {
    /** @param name one of those that the thread serves */
    follower: (name: string): Projector => {
      const { progress } = known.get(name)!
      return {
        start: async () => {
          started.add(name)
          // A thread that is being started again starts it too.
          if (isOpen) {
            await ask({ name, method: 'start' })
          }
        },
        stop: async () => {
          started.delete(name)
          progress.endWaits()
          // One that has ended with its thread needs no stopping.
          if (isOpen) {
            await ask({ name, method: 'stop' })
          }
        },
        status: () => known.get(name)!.status,
        waitFor: (position, timeoutMs) => progress.waitFor(position, started.has(name) ? timeoutMs : 0),
        rebuild: () => ask({ name, method: 'rebuild' }),
        rewrite: (change) => ask({ name, method: 'rewrite', change }),
        compact: () => ask({ name, method: 'compact' }),
      }
    },
    /** Closes their files in good order and ends the thread. */
    stop: async (): Promise<void> => {
      isStopping = true
      if (isOpen) {
        await Promise.race([ask({ method: 'close' }), thread.ended])
      }
      await thread.end()
    },
  }
}
