import { setImmediate } from 'node:timers/promises'
import { makeOutputNonBlocking, isVendorConfigured, SettingsError, type Environment } from '#platform/settings'
import { readEnv } from '../settings.js'
import { seedDemo } from './demo.js'
import { exitWhenNpmExits } from './exit-with-npm.js'
import { enterSandboxMode, type CheckSettings } from './sandbox-mode.js'
import { reportFailure, print } from '../run-command.js'

/** The service's entry. It is another program: run in this process, so that signals and exit codes are its own, but never imported. */
const serviceEntry = new URL('../../../service/src/startup/run.js', import.meta.url).href
interface ServiceProgram {
  checkedSettings: CheckSettings
  run(env: Environment): Promise<{ url: string }>
}

/** sysexits' EX_CONFIG. */
const badSettings = 78

/** Starts the service. A failed start prints one message on standard error, and sets the exit code. */
export const serve = async (): Promise<void> => {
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
    await start(() => (isServiceStarted = true))
  } catch (error) {
    // A signal to the whole process group also stops the sandbox, and the resulting error may arrive just before the signal does.
    await setImmediate()
    // Shutdown interrupts the requests that create the demo rooms. That is not a failure.
    if (isStopping) {
      return
    }
    reportFailure(error, error instanceof SettingsError ? badSettings : 1)
    // Parts that have started already would keep the process alive.
    process.exit()
  }
}

/**
 * Without any `LIVE_*` setting but the limits, a stand-in of the vendor is started beside it, and the settings name the
 * stand-in as the vendor: the service knows no difference.
 */
const start = async (onServiceStart: () => void): Promise<void> => {
  exitWhenNpmExits()
  // Set by `bin/room-ledger.js` where it had to find another Node: it waits for this process, which ends with it.
  process.once('disconnect', () => process.kill(process.pid, 'SIGTERM'))
  const env = readEnv()
  const { run, checkedSettings } = (await import(serviceEntry)) as ServiceProgram
  const sandbox = isVendorConfigured(env) ? undefined : await enterSandboxMode(env, checkedSettings)
  onServiceStart()
  const [{ url }] = await Promise.all([run(sandbox?.env ?? env), sandbox?.ready])
  if (!sandbox) {
    return
  }
  await sandbox.callBack(url)
  const roomId = await seedDemo(url, sandbox.url, sandbox.apiKey)
  print(`${banner(url, sandbox.url, sandbox.apiKey, roomId)}\n`)
}

/**
 * A newcomer's next steps: the console, signed in already, the addresses, three lines that work as they stand, and one to watch their
 * effect.
 */
const banner = (serviceUrl: string, sandboxUrl: string, apiKey: string | undefined, roomId: string): string => {
  const key = apiKey ?? 'YOUR_API_KEY'
  const auth = `-H 'Authorization: Bearer ${key}'`
  const room = `${serviceUrl}/v1/rooms/${encodeURIComponent(roomId)}`
  // Behind the #, which browsers send to nobody: the console takes the key from there and out of the address.
  const signedIn = apiKey === undefined ? '' : `#key=${apiKey}`
  return `
Open ${serviceUrl}/${signedIn}

Room Ledger is ready, with a sandbox of the vendor (no LIVE_BASE_URL is set).

  Service   ${serviceUrl}   API page ${serviceUrl}/docs
  Sandbox   ${sandboxUrl}   its rooms ${sandboxUrl}/_sandbox/rooms
  API key   ${key}

Try it:

  curl -s ${auth} ${room}
  curl -s -X PUT ${auth} -H 'Content-Type: application/json' -H 'Prefer: wait=5' -d '{"newOwner":"dora","reason":"trying it out"}' ${room}/owner
  curl -s ${auth} ${room}/owners

Watch it happen, in another window:

  curl -N ${auth} ${serviceUrl}/v1/events/stream
`
}
