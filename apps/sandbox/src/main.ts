import { createSandbox } from './sandbox.js'
import { readSandboxSettings } from './settings.js'

/** EX_CONFIG from sysexits.h: the settings are invalid. */
const EXIT_INVALID_SETTINGS = 78

// Make new files private, because the state file contains the callback token.
process.umask(0o077)

const parsed = readSandboxSettings(process.env)
if ('problems' in parsed) {
  console.error(`The sandbox cannot start: ${parsed.problems.join('; ')}.`)
  process.exit(EXIT_INVALID_SETTINGS)
}

const sandbox = createSandbox(parsed.settings)
let isShuttingDown = false
const shutDown = (): void => {
  if (isShuttingDown) {
    return
  }
  isShuttingDown = true
  void listening.then(() => sandbox.close()).then(() => process.exit(0))
}
// Register the signal handlers before listening, because a supervisor may send a signal as soon as the port is open.
process.on('SIGTERM', shutDown)
process.on('SIGINT', shutDown)
// Ignore SIGHUP when running as a child of the service. The signal may be sent to the whole process group. It does not stop the service, so
// it must not stop the sandbox either.
if (process.send) {
  process.on('SIGHUP', () => undefined)
}

const listening = sandbox.listen().catch((error: NodeJS.ErrnoException) => {
  if (error.code !== 'EADDRINUSE') {
    throw error
  }
  console.error(`Port ${parsed.settings.port} is in use by another program: set SANDBOX_PORT to another port, or to 0 for any free one.`)
  process.exit(EXIT_INVALID_SETTINGS)
})
const url = await listening
console.log(`Vendor sandbox listening at ${url}`)

// Shut down when the parent process exits or crashes, because nothing else uses this sandbox.
process.on('disconnect', shutDown)
process.on('message', ({ callbackUrl }: { readonly callbackUrl: string }) =>
  sandbox.setCallback(callbackUrl, parsed.settings.callbackToken),
)
// Sending fails if the parent process exited before the sandbox was ready.
process.send?.({ url }, (error: Error | null) => error && shutDown())
