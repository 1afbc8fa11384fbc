import { makeOutputNonBlocking, escapeControlCharacters, SettingsError, type Environment } from '#platform/settings'
import { checkedSettings } from './verify-settings.js'
import type { RunningService } from './start.js'

export { checkedSettings } from './verify-settings.js'

/** sysexits' EX_CONFIG. */
const badSettings = 78
const maxStopMs = 9000

const fail = (error: unknown): never => {
  process.stderr.write(`${escapeControlCharacters((error as Error).message)}\n`)
  process.exit(error instanceof SettingsError ? badSettings : 1)
}

/** Runs the service as a program: exit codes, signals, and one message when it cannot start. */
export const run = async (env: Environment): Promise<RunningService> => {
  makeOutputNonBlocking()
  let service: RunningService | undefined
  let stopping = false
  const stop = (): void => {
    // Nothing was accepted yet, and the files survive any exit.
    if (!service) {
      process.exit(0)
    }
    if (stopping) {
      return
    }
    stopping = true
    // Force exit if shutdown takes too long: ten seconds are promised.
    setTimeout(() => process.exit(1), maxStopMs).unref()
    void service.stop().then(() => process.exit(0), fail)
  }
  // From the beginning: a client may have an answer, and send a signal, before all here is done.
  process.on('SIGTERM', stop).on('SIGINT', stop)
  const started = start(env).catch(fail)
  process.on('SIGHUP', () => void started.then(({ reloadKeys }) => reloadKeys()))
  service = await started
  return service
}

/** Loading the framework takes a second: a mistake in the settings is reported before it. */
const start = async (env: Environment): Promise<RunningService> => {
  const settings = await checkedSettings(env)
  const { startWithSettings } = await import('./start.js')
  return startWithSettings(settings)
}
