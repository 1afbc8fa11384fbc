import { setTimeout as delay } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { readResidentMb } from '../support/programs/process-stats.js'
import { runProgram, waitForUrl } from '../support/programs/program.js'
import { buildTestSettings, writeKey } from '../support/service/test-settings.js'
import { waitUntilIdle } from './idle.js'

/** The directory that contains the `dist` that users run. Tests use a bundle instead, which starts faster and uses less memory. */
export const checkout = fileURLToPath(new URL('../..', import.meta.url))

/** The built service, started the same way as by `npm start`. */
export interface Service {
  readonly url: string
  readonly pid: number
  readonly secret: string
  memoryMb(): number
  readLog(): string
  /** Waits until all derived data has caught up with the log. */
  caughtUp(): Promise<void>
  get(path: string): Promise<Response>
  /** Sends a request that changes something, and throws if it fails. */
  send(method: string, path: string, body?: object): Promise<void>
  suspend(): void
  resume(): void
  /** Suspends the service while something else is measured, then waits until it has processed the resulting events. */
  whileSuspended<Result>(measure: () => Promise<Result>): Promise<Result>
  stop(): Promise<void>
}

/**
 * @param directory the data directory; existing data is reopened
 * @param build a built checkout of the version to run
 */
export const startService = async (directory: string, env: Readonly<Record<string, string>> = {}, build = checkout): Promise<Service> => {
  const { secret } = await writeKey(directory)
  const program = runProgram(['serve'], { ...buildTestSettings(directory), NODE_ENV: 'production', ...env }, directory, build)
  const suspend = (): void => void program.kill('SIGSTOP')
  const resume = (): void => void program.kill('SIGCONT')
  const stopWithSignal = async (signal: NodeJS.Signals): Promise<void> => {
    resume()
    program.kill(signal)
    await program.ended
  }
  const url = await waitForUrl(program).catch(async (error: unknown) => {
    await stopWithSignal('SIGKILL')
    throw error
  })
  const get = (path: string): Promise<Response> => fetch(url + path, { headers: { Authorization: `Bearer ${secret}` } })
  const waitUntilCaughtUp = async (): Promise<void> => {
    for (const path of ['/health/ready', '/v1/projections', '/metrics']) {
      while (!(await isCaughtUp(await get(path)))) {
        await delay(50)
      }
    }
  }
  return {
    url,
    secret,
    pid: program.pid,
    memoryMb: () => readResidentMb(program.pid),
    readLog: program.output,
    get,
    send: async (method, path, body) => {
      const headers = { Authorization: `Bearer ${secret}`, ...(body && { 'Content-Type': 'application/json' }) }
      const response = await fetch(url + path, { method, headers, ...(body && { body: JSON.stringify(body) }) })
      if (!response.ok) {
        throw new Error(await response.text())
      }
    },
    caughtUp: waitUntilCaughtUp,
    suspend,
    resume,
    whileSuspended: async (measure) => {
      suspend()
      const result = await measure().finally(resume)
      await waitUntilIdle(program.pid)
      return result
    },
    stop: () => stopWithSignal('SIGTERM'),
  }
}

/** Every component that follows the log reports either whether it has caught up or how far behind it is. */
const isCaughtUp = async (response: Response): Promise<boolean> => {
  const body = await response.text()
  return response.ok && !body.includes('"caughtUp":false') && !/^room_ledger_(directory|audit)_lag [^0]/m.test(body)
}
