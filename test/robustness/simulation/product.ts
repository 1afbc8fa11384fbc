import { createRequire } from 'node:module'
import { join } from 'node:path'
import type { Plugin } from 'vite'
import { buildProgram } from '../../support/programs/build-program.js'
import { callProgram } from '../../support/programs/call-program.js'
import { clock, createTimeoutSignal, currentProcess, simulatedGlobals } from './clock.js'

/** New values for the product's constants of these names, so that a few dozen events fill every page and cache. */
const loweredLimits = {
  busyTimeoutMs: 10,
  callbacksPerBatch: 2,
  compactionThreshold: 3,
  defaultFactsPerSegment: 3,
  eventsPerFold: 5,
  eventsPerPage: 3,
  foldChunkSize: 5,
  leavesPerPage: 20,
  maxBuiltRoomBytes: 8_000,
  maxCachedIds: 250,
  maxCachedItems: 20,
  maxCachedRevisions: 2,
  maxCachedRoomBytes: 16_000,
  maxCachedSegmentBytes: 8_000,
  maxEventsPerRecord: 4,
  maxEventsPerShortRoom: 5,
  maxRowsPerLogPage: 20,
  maxRowsPerStreamPage: 4,
  maxTrackedStreams: 3,
  maxUpdatedRoomBytes: 8_000,
  pageSize: 3,
  preferredTailLength: 3,
  roomsPerBatch: 2,
  socketCount: 1,
}

const timersModule = 'simulated-timers'
const limitReplacements = Object.entries(loweredLimits).map(([name, value]) => [new RegExp(`(?<=const ${name} = )\\d.*`), String(value)])
const clockReplacements = [
  [/node:timers\/promises/, timersModule],
  [/AbortSignal\.timeout/g, 'simulation.createTimeoutSignal'],
  [/(?<=DestinationStream = )process\.stdout/, 'simulation.logDestination'],
  // A worker thread would not share the clock, so the read models run on the main thread, as they do from source.
  [/import\.meta\.url\.endsWith\('\.ts'\)(?= \? runOnCurrentThread)/, 'true'],
]
const entries = { service: 'apps/service/src/startup/start.ts', cli: 'apps/cli/src/program.ts' }

export type Limits = 'lowered' | 'real'

const createPlugin = (limits: Limits): Plugin => {
  const replacements = new Map<RegExp, string>([...(limits === 'lowered' ? limitReplacements : []), ...clockReplacements])
  const unusedPatterns = new Set(replacements.keys())
  return {
    name: `simulation-with-${limits}-limits`,
    enforce: 'pre',
    config: (config) => {
      config.define = Object.fromEntries(Object.keys(simulatedGlobals).map((name) => [name, `simulation.${name}`]))
      // Cache entries must expire in simulated time.
      config.ssr!.noExternal = ['lru-cache']
      const { input, output } = config.build!.rolldownOptions!
      Object.assign(input!, entries)
      // The product's child processes and worker threads use real time.
      Object.assign(output!, { intro: 'const simulation = globalThis.roomLedgerSimulation ?? globalThis;' })
    },
    resolveId: (id) => (id === timersModule ? id : undefined),
    load: (id) =>
      id === timersModule ? `export { setImmediate } from 'node:timers/promises'; export const setTimeout = simulation.sleep` : undefined,
    transform: {
      filter: { id: /\/(apps|libs)\/.*\.ts$/ },
      handler: (source) => {
        let code = source
        for (const [pattern, replacement] of replacements) {
          code = code.replace(pattern, () => {
            unusedPatterns.delete(pattern)
            return replacement
          })
        }
        return code
      },
    },
    generateBundle: () => {
      if (unusedPatterns.size > 0) {
        throw new Error(`No source file matches ${[...unusedPatterns].join(' or ')}. Update ${import.meta.filename}.`)
      }
    },
  }
}

const buildAndLoad = async (limits: Limits) => {
  const directory = await buildProgram({ plugin: createPlugin(limits), source: 'test/robustness/simulation/product.ts' })
  const logDestination = { write: (line: string) => currentProcess.getStore()?.log(line) }
  Object.assign(globalThis, { roomLedgerSimulation: { ...simulatedGlobals, sleep: clock.sleep, createTimeoutSignal, logDestination } })
  // Vitest would transform an imported bundle again.
  const require = createRequire(join(directory, 'package.json'))
  const { startService }: typeof import('../../../apps/service/src/startup/start.js') = require('./dist/service.js')
  const { createProgram } = require('./dist/cli.js')
  return {
    startService,
    runCommand: (args: readonly string[], env: Record<string, string>, cwd: string) => callProgram(args, env, cwd, createProgram),
  }
}

const products: Partial<Record<Limits, ReturnType<typeof buildAndLoad>>> = {}

/** Loads the real service and command into this process, with the simulated clock. */
export const loadProduct = (limits: Limits = 'lowered') => (products[limits] ??= buildAndLoad(limits))
