import vm from 'node:vm'
import { getErrorMessage, ProjectionFault } from './fault.js'

/** A separate JavaScript realm for one projection: plain ECMAScript without modules, timers, or eval. */
export interface Realm {
  readonly globals: Record<string, unknown>
  readonly parse: (json: string) => unknown
  /**
   * Runs the source as a script.
   * @throws ProjectionFault if the script does not parse or throws
   * @throws RealmTimeout if the script exceeds the limit
   */
  runScript(source: string, filename: string, limit: ExecutionLimit): void
  /**
   * Runs host code that calls into the realm.
   * @throws RealmTimeout if the code exceeds the limit, which leaves the realm unusable
   */
  run(step: () => void, limit: ExecutionLimit): void
}

/** Execution is aborted after `wallMs` of elapsed time. That counts as a fault only if the code used about `cpuMs` of CPU time. */
export interface ExecutionLimit {
  readonly cpuMs: number
  readonly wallMs: number
}

/** Thrown when code in a realm is aborted while running. The realm's state can no longer be trusted. */
export class RealmTimeout extends Error {
  override readonly name = 'RealmTimeout'
  /** True if the time was mostly spent waiting for a busy CPU, which is not the projection's fault. */
  readonly stalled: boolean

  constructor({ cpuMs }: ExecutionLimit, usedCpuMs: number) {
    super(`took more than ${cpuMs} ms`)
    this.stalled = usedCpuMs < cpuMs * 0.8
  }
}

/** Retries with double the wall-clock limit for as long as attempts time out because the machine is busy. */
export const retryWhileStalled = <T>(cpuMs: number, attempt: (limit: ExecutionLimit) => T): T => {
  for (let wallMs = cpuMs; ; wallMs *= 2) {
    try {
      return attempt({ cpuMs, wallMs })
    } catch (error) {
      if (!(error instanceof RealmTimeout && error.stalled)) {
        throw error
      }
    }
  }
}

const hook = Symbol.for('room-ledger.projection.step')
const callHook = new vm.Script("globalThis[Symbol.for('room-ledger.projection.step')]()")

/** Globals that EventStoreDB's embedded JavaScript engine does not provide. */
const unavailableGlobals = ['console', 'WebAssembly', 'SharedArrayBuffer', 'Atomics']

export const createRealm = (): Realm => {
  const context = vm.createContext(vm.constants.DONT_CONTEXTIFY, { codeGeneration: { strings: false, wasm: false } })
  const globals = vm.runInContext('globalThis', context) as Record<string | symbol, unknown>
  for (const name of unavailableGlobals) {
    delete globals[name]
  }
  const parse = vm.runInContext('JSON.parse', context) as Realm['parse']

  return {
    globals: globals as Record<string, unknown>,
    parse: (json) => parse(json),
    runScript: (source, filename, limit) => {
      try {
        const script = new vm.Script(source, { filename })
        runWithinLimit(limit, () => script.runInContext(context, { timeout: limit.wallMs }))
      } catch (error) {
        throw error instanceof RealmTimeout ? error : new ProjectionFault(getErrorMessage(error))
      }
    },
    run: (step, limit) => {
      globals[hook] = step
      try {
        runWithinLimit(limit, () => callHook.runInContext(context, { timeout: limit.wallMs }))
      } finally {
        delete globals[hook]
      }
    },
  }
}

const runWithinLimit = (limit: ExecutionLimit, run: () => void): void => {
  const before = process.threadCpuUsage()
  try {
    run()
  } catch (error) {
    if (!isTimeout(error)) {
      throw error
    }
    const { user, system } = process.threadCpuUsage(before)
    throw new RealmTimeout(limit, (user + system) / 1000)
  }
}

const isTimeout = (error: unknown): boolean => (error as { code?: unknown } | null)?.code === 'ERR_SCRIPT_EXECUTION_TIMEOUT'
