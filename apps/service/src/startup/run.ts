import { makeOutputNonBlocking, escapeControlCharacters, getStartupExitCode, type Environment } from '#platform/settings'
import { loadAndVerifySettings } from './verify-settings.js'
import type { RunningService, StartOptions } from './start.js'

export { loadAndVerifySettings } from './verify-settings.js'

const shutdownTimeoutMs = 9000

const fail = (error: unknown): never => {
  process.stderr.write(`${escapeControlCharacters((error as Error).message)}\n`)
  process.exit(getStartupExitCode(error))
}

/** A slow disk or store can use up the time. That is not a failure, because the next startup continues as it would after a crash. */
const abandonShutdown = (): never => {
  process.stderr.write(
    'The shutdown reached its time limit and skipped its last steps. Keep DATA_DIR, because the inbox may have a backlog.\n',
  )
  process.exit(0)
}

/** Runs the service as a process. Handles signals and exit codes, and prints a single message if startup fails. */
export const run = async (env: Environment, options: StartOptions = {}): Promise<RunningService> => {
  makeOutputNonBlocking()
  let stopService: (() => Promise<void>) | undefined
  let isStopping = false
  const stop = (): void => {
    // Until the port opens, exit immediately. This is safe because no request has been accepted yet and the data files are crash-safe.
    if (!stopService) {
      process.exit(0)
    }
    if (isStopping) {
      return
    }
    isStopping = true
    // Shutdown is documented to take at most ten seconds, so force an exit before then.
    setTimeout(abandonShutdown, shutdownTimeoutMs).unref()
    void stopService().then(() => process.exit(0), fail)
  }
  // Register the signal handlers first, because the service can respond to requests, and be told to stop, before `start` returns.
  process.on('SIGTERM', stop).on('SIGINT', stop)
  const started = start(env, { ...options, onAcceptingCallbacks: (close) => (stopService = close) }).catch((error: unknown) =>
    isStopping ? process.exit(0) : fail(error),
  )
  process.on('SIGHUP', () => void started.then(({ reloadKeys }) => reloadKeys()))
  const service = await started
  stopService = service.stop
  return service
}

/** Validates the settings before loading the framework, which takes a second, so that mistakes are reported immediately. */
const start = async (env: Environment, options: StartOptions): Promise<RunningService> => {
  const settings = await loadAndVerifySettings(env)
  const { startWithSettings } = await import('./start.js')
  return startWithSettings(settings, options)
}
