import { cp, glob, mkdtemp, open } from 'node:fs/promises'
import { join, resolve } from 'node:path'
import { startChild, type BenchProcess } from './child.js'
import { startGenerator, type Generator } from './generator/index.js'
import { createLedgers, createDirectoryCache, type DirectoryCache, type Ledger } from './ledger.js'
import { startService, type Service } from './service.js'

export interface BenchOptions {
  /** The directory for all files of this run. */
  readonly directory: string
  /** The directory for generated ledgers. An existing ledger is reused. */
  readonly ledgers: string
  readonly isQuick: boolean
  readonly rounds: number
  /** The number of events in the largest ledger. */
  readonly events: number
  /** A built checkout of an earlier release, for the benchmarks that compare with one. */
  readonly release: string | undefined
  /** The directory for the service's CPU profiles. */
  readonly profile: string | undefined
}

/** The context that each benchmark receives. Processes that a benchmark starts are stopped when it ends. */
export interface Bench extends Pick<BenchOptions, 'isQuick' | 'rounds' | 'events' | 'release'> {
  /** The duration of one measurement. */
  readonly seconds: number
  /** Creates an empty directory. */
  createDirectory(name: string): Promise<string>
  /** Copies a data directory, for a benchmark that changes it. */
  copyDirectory(original: string): Promise<string>
  ledger(size: Size): Promise<Ledger>
  /** Provides a ledger with a custom workload. */
  readonly keep: DirectoryCache
  service(directory: string, env?: Readonly<Record<string, string>>, build?: string): Promise<Service>
  /** Starts a bare Fastify server that acknowledges callbacks and, if a store is given, appends them first. */
  baseline(store?: string): Promise<BaselineServer>
  /** @param program a path relative to test/bench */
  child(program: string, args?: readonly string[]): BenchProcess
  /** Sends requests from a separate process. Supports one caller at a time. */
  generator(): Generator
}

export interface BaselineServer {
  readonly url: string
  readonly pid: number
}

type Size = 'small' | 'middle' | 'large'

export const createBench = ({ directory, ledgers, isQuick, rounds, events, release, profile }: BenchOptions) => {
  const sizes: Readonly<Record<Size, number>> = {
    small: isQuick ? 1_000 : 10_000,
    middle: isQuick ? 5_000 : 200_000,
    large: events,
  }
  const createDirectory = (name: string): Promise<string> => mkdtemp(join(directory, `${name}-`))
  const directoryCache = createDirectoryCache(ledgers)
  const getLedger = createLedgers(directoryCache)
  return (cleanup: AsyncDisposableStack): Bench => {
    const child: Bench['child'] = (program, args) => {
      const childProcess = startChild(program, args)
      cleanup.defer(childProcess.stop)
      return childProcess
    }
    return {
      isQuick,
      rounds,
      events,
      release,
      copyDirectory: async (original) => {
        const copy = await createDirectory('copy')
        // Preserve timestamps, because the service treats a file with a different modification time as altered.
        await cp(original, copy, { recursive: true, preserveTimestamps: true })
        // Otherwise, the service's first sync would wait for the whole copy to reach the disk.
        for await (const path of glob(join(copy, '**/*.db'))) {
          await using file = await open(path, 'r+')
          await file.sync()
        }
        return copy
      },
      seconds: isQuick ? 1 : 3,
      createDirectory,
      ledger: (size) => getLedger(sizes[size]),
      keep: directoryCache,
      child,
      service: async (directory, env, build) => {
        // At the default interval, the profiler alone keeps the service from ever counting as idle.
        const profilingEnv = profile && { NODE_OPTIONS: `--cpu-prof --cpu-prof-interval=5000 --cpu-prof-dir=${resolve(profile)}` }
        const service = await startService(directory, { ...env, ...profilingEnv }, build)
        cleanup.defer(service.stop)
        return service
      },
      baseline: async (store) => {
        const program = child('baselines/main.ts', store === undefined ? [] : [store])
        return { pid: program.pid, ...(await program.request<{ url: string }>({})) }
      },
      generator: () => startGenerator(child('generator/main.ts')),
    }
  }
}
