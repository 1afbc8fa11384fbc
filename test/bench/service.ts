import { setTimeout as delay } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { residentMb } from '../support/process-stats.js'
import { runProgram, urlOf } from '../support/program.js'
import { settingsFor, writeKey } from '../support/settings-for.js'
import { waitUntilIdle } from './idle.js'

/** The directory that contains the `dist` that users run. Tests use a bundle instead, which starts faster and uses less memory. */
export const checkout = fileURLToPath(new URL('../..', import.meta.url))

/** The built service, started the same way as by `npm start`. */
export interface Service {
  readonly url: string
  readonly pid: number
  readonly secret: string
  memoryMb(): number
  /** Waits until all derived data has caught up with the log. */
  caughtUp(): Promise<void>
  get(path: string): Promise<Response>
  /** Suspends the service while something else is measured, then waits until it has processed the resulting events. */
  paused<Measured>(measure: () => Promise<Measured>): Promise<Measured>
  stop(): Promise<void>
}

/** @param folder the data directory; existing data is reopened */
export const startService = async (folder: string, env: Readonly<Record<string, string>> = {}): Promise<Service> => {
  const { secret } = await writeKey(folder)
  const program = runProgram(['serve'], { ...settingsFor(folder), NODE_ENV: 'production', ...env }, folder, checkout)
  const end = async (signal: NodeJS.Signals): Promise<void> => {
    program.kill(signal)
    await program.ended
  }
  const url = await urlOf(program).catch(async (error: unknown) => {
    await end('SIGKILL')
    throw error
  })
  const get = (path: string): Promise<Response> => fetch(url + path, { headers: { Authorization: `Bearer ${secret}` } })
  const caughtUp = async (): Promise<void> => {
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
    memoryMb: () => residentMb(program.pid),
    get,
    caughtUp,
    paused: async (measure) => {
      program.kill('SIGSTOP')
      const measured = await measure().finally(() => program.kill('SIGCONT'))
      await waitUntilIdle(program.pid)
      return measured
    },
    stop: () => end('SIGTERM'),
  }
}

/** Every component that follows the log reports either whether it has caught up or how far behind it is. */
const isCaughtUp = async (answer: Response): Promise<boolean> => {
  const text = await answer.text()
  return answer.ok && !text.includes('"caughtUp":false') && !/^room_ledger_(directory|audit)_lag [^0]/m.test(text)
}
