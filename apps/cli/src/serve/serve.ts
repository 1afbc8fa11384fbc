import { setImmediate } from 'node:timers/promises'
import { makeOutputNonBlocking, isVendorConfigured, getStartupExitCode, type Environment, type StartupSettings } from '#platform/settings'
import { snapshotFileOwnership } from '../common/file-ownership.js'
import { readEnv, readOverrideWarnings, readStartupSettings } from '../common/settings.js'
import { prepareComposeDemo } from './compose-demo.js'
import { seedDemo } from './demo.js'
import { exitWhenNpmExits } from './exit-with-npm.js'
import { enterSandboxMode, type SettingsValidator } from './sandbox-mode.js'
import { reportFailure, print, printError } from '../common/run-command.js'

/**
 * The service's entry point. It runs in this process, so that it handles signals and sets exit codes itself. It is a separate app, so
 * it is loaded by URL instead of with a static import.
 */
const serviceEntry = new URL('../../../service/src/startup/run.js', import.meta.url).href
interface ServeOptions {
  readonly inboxOnly?: boolean
}
interface RunOptions extends ServeOptions {
  readonly hasBuiltInSandbox: boolean
  readonly startupSettings: StartupSettings
}
interface ServiceProgram {
  loadAndVerifySettings: SettingsValidator
  run(env: Environment, options: RunOptions): Promise<{ url: string }>
}

/** Runs `room-ledger serve`. If startup fails, it prints one message to standard error and sets the exit code. */
export const serve = async (options: ServeOptions = {}): Promise<void> => {
  makeOutputNonBlocking()
  let isServiceStarted = false
  let isStopping = false
  const onSignal = (): void => {
    isStopping = true
    // Once started, the service shuts down and exits by itself.
    if (!isServiceStarted) {
      process.exit(0)
    }
  }
  process.on('SIGTERM', onSignal).on('SIGINT', onSignal)

  try {
    await start(options, () => (isServiceStarted = true))
  } catch (error) {
    // Let a pending signal handler run first. A signal that is sent to the process group also stops the sandbox. The error that this causes
    // can reach this process just before the signal does.
    await setImmediate()
    // Shutdown interrupts the requests that create the demo rooms. That is not a failure.
    if (isStopping) {
      return
    }
    reportFailure(error, getStartupExitCode(error))
    // Exit explicitly, because components that have already started would keep the process alive.
    process.exit()
  }
}

/**
 * Starts the service. If no vendor is configured, also starts a sandbox, which the service uses in place of the real vendor. The vendor
 * counts as configured if any `LIVE_*` setting is set, except for the settings that also apply to the sandbox (see `listVendorVariables`).
 */
const start = async (options: ServeOptions, onServiceStart: () => void): Promise<void> => {
  exitWhenNpmExits()
  // Restore file ownership when the process exits, because the service keeps writing files after this function returns.
  process.once('exit', snapshotFileOwnership())
  const startupSettings = readStartupSettings()
  const env = readEnv()
  readOverrideWarnings().forEach((warning) => printError(`Warning: ${warning}`))
  const { run, loadAndVerifySettings } = (await import(serviceEntry)) as ServiceProgram
  const sandbox = isVendorConfigured(env) ? undefined : await enterSandboxMode(env, loadAndVerifySettings)
  const composeDemo = sandbox || options.inboxOnly ? undefined : prepareComposeDemo(env)
  onServiceStart()
  const [{ url }] = await Promise.all([
    run((sandbox ?? composeDemo)?.env ?? env, { ...options, hasBuiltInSandbox: sandbox !== undefined, startupSettings }),
    sandbox?.ready,
  ])
  if (!sandbox) {
    await composeDemo?.seed(url)
    return
  }
  await sandbox.setServiceUrl(url)
  if (options.inboxOnly) {
    return
  }
  const roomId = await seedDemo(url, sandbox.url, sandbox.apiKey)
  print(`${formatBanner(url, sandbox.url, sandbox.apiKey, roomId)}\n`)
}

/**
 * Formats the startup banner. It contains a sign-in link for the console, the service and sandbox URLs, three example commands, and a
 * command that streams the resulting events.
 */
const formatBanner = (serviceUrl: string, sandboxUrl: string, apiKey: string | undefined, roomId: string): string => {
  const key = apiKey ?? 'YOUR_API_KEY'
  const auth = `-H 'Authorization: Bearer ${key}'`
  const room = `${serviceUrl}/v1/rooms/${encodeURIComponent(roomId)}`
  // The key goes in the URL fragment, which browsers never send. The console reads it and removes it from the address bar.
  const signInFragment = apiKey === undefined ? '' : `#key=${apiKey}`
  return `
Open ${serviceUrl}/${signInFragment}

Room Ledger is ready, with a sandbox in place of the vendor because LIVE_BASE_URL is not set.

  Service   ${serviceUrl}   API page ${serviceUrl}/docs
  Sandbox   ${sandboxUrl}   its rooms ${sandboxUrl}/_sandbox/rooms
  API key   ${key}

Try it:

  curl -s ${auth} ${room}
  curl -s -X PUT ${auth} -H 'Content-Type: application/json' -H 'Prefer: wait=5' -d '{"newOwner":"dora","reason":"trying it out"}' ${room}/owner
  curl -s ${auth} ${room}/owners

Watch the room's events from another terminal:

  curl -N ${auth} --get -d 'roomId=${encodeURIComponent(roomId)}' ${serviceUrl}/v1/events/stream
`
}
