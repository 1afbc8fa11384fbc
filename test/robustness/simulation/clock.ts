import { AsyncLocalStorage } from 'node:async_hooks'
import { setTimeout as sleepInRealTime } from 'node:timers/promises'

/** Stands for the process of one instance. Its timers end with it. */
export interface SimulatedProcess {
  hasExited: boolean
  clockErrorMs: number
  log(line: string): void
}
export const currentProcess = new AsyncLocalStorage<SimulatedProcess>()

const tickMs = 50
/** Time also advances while the event loop is never idle, but slower than real time. */
const defaultMaxRealMsPerTick = 250
/** Each reading takes a little time, so that time slices end and timestamps differ. */
const readingMs = 0.01

const timers = new Set<Timer>()
let elapsedMs = 0
let epochMs = 0
let isRealSpeed = false

class Timer {
  readonly #process = currentProcess.getStore()
  readonly #callback: () => void
  dueAt = 0

  constructor(
    callback: () => void,
    private readonly delayMs: number,
    private readonly repeats: boolean,
  ) {
    this.#callback = AsyncLocalStorage.bind(callback)
    this.refresh()
  }

  fire(): void {
    if (this.dueAt > elapsedMs || !timers.delete(this) || this.#process?.hasExited) {
      return
    }
    if (this.repeats) {
      this.refresh()
    }
    this.#callback()
  }

  refresh(): this {
    this.dueAt = elapsedMs + this.delayMs
    timers.add(this)
    return this
  }

  hasRef(): boolean {
    return true
  }

  ref(): this {
    return this
  }

  unref(): this {
    return this
  }

  [Symbol.dispose](): void {
    timers.delete(this)
  }
}

const readElapsedMs = (): number => (elapsedMs += readingMs)
const now = (): number => Math.floor(epochMs + readElapsedMs())
const readProcessClock = (): number => now() + (currentProcess.getStore()?.clockErrorMs ?? 0)
const clearTimer = (timer: Timer): void => void timers.delete(timer)
const createScheduler =
  (repeats: boolean) =>
  (callback: (...args: unknown[]) => void, delayMs = 0, ...args: unknown[]) =>
    new Timer(() => callback(...args), delayMs, repeats)

const sleep = async (delayMs = 0, value?: unknown, { signal }: { signal?: AbortSignal } = {}): Promise<unknown> => {
  const { promise, resolve } = Promise.withResolvers<unknown>()
  using _timer = new Timer(() => resolve(undefined), delayMs, false)
  if (!signal?.aborted) {
    signal?.addEventListener('abort', resolve)
    await promise
    signal?.removeEventListener('abort', resolve)
  }
  if (signal?.aborted) {
    throw new DOMException('The operation was aborted', 'AbortError')
  }
  return value
}

/** What the product uses in place of Node's globals. The test runner and the network libraries keep the real ones. */
export const simulatedGlobals = {
  Date: new Proxy(Date, {
    construct: (target, args) => Reflect.construct(target, args.length > 0 ? args : [readProcessClock()]),
    get: (target, name) => (name === 'now' ? readProcessClock : Reflect.get(target, name)),
  }),
  performance: { now: readElapsedMs },
  setTimeout: createScheduler(false),
  setInterval: createScheduler(true),
  clearTimeout: clearTimer,
  clearInterval: clearTimer,
}

export const createTimeoutSignal = (delayMs: number): AbortSignal => {
  const controller = new AbortController()
  simulatedGlobals.setTimeout(() => controller.abort(new DOMException('The operation timed out', 'TimeoutError')), delayMs)
  return controller.signal
}

/** Counts file operations and child processes, which leave the event loop idle although work is going on. */
const countOutsideWork = (): number => process.getActiveResourcesInfo().filter((type) => /^(FSReq|CloseReq|Process)/.test(type)).length

const waitUntilIdle = async (idleMs: number, outsideWorkBaseline: number, maxRealMsPerTick: number): Promise<void> => {
  for (const deadline = performance.now() + maxRealMsPerTick; performance.now() < deadline;) {
    const before = performance.eventLoopUtilization()
    await sleepInRealTime(idleMs)
    if (performance.eventLoopUtilization(before).utilization < 0.5 && countOutsideWork() <= outsideWorkBaseline) {
      return
    }
  }
}

/** Simulated time advances whenever the process has nothing to do. Waiting is therefore cheap, and a busy machine causes no timeouts. */
export const clock = {
  now,
  sleep,

  /** Jumps ahead, as if the machine had been suspended. Each overdue timer fires once. */
  skip: (ms: number): void => void (elapsedMs += ms),

  /** @param idleMs how long the process must be idle before each tick. A server in another process needs this time to respond. */
  start: (idleMs: number, maxRealMsPerTick = defaultMaxRealMsPerTick): AsyncDisposable => {
    epochMs = Date.now() - elapsedMs
    const outsideWorkBaseline = process.getActiveResourcesInfo().filter((type) => type === 'ProcessWrap').length
    const stopping = new AbortController()
    const run = async (): Promise<void> => {
      while (!stopping.signal.aborted) {
        await waitUntilIdle(isRealSpeed ? tickMs : idleMs, outsideWorkBaseline, maxRealMsPerTick)
        elapsedMs += tickMs
        const dueTimers = [...timers].filter(({ dueAt }) => dueAt <= elapsedMs)
        // A timer that throws must be an uncaught exception, and must not stop the clock.
        dueTimers.toSorted((a, b) => a.dueAt - b.dueAt).forEach((timer) => setImmediate(() => timer.fire()))
      }
      timers.clear()
    }
    const running = run()
    return {
      [Symbol.asyncDispose]: () => {
        stopping.abort()
        return running
      },
    }
  },

  /** Keeps time from racing ahead while `work` waits for another program. */
  atRealSpeed: async (work: () => unknown): Promise<void> => {
    isRealSpeed = true
    try {
      await work()
    } finally {
      isRealSpeed = false
    }
  },
}
