import { createSandbox } from './sandbox.js'
import { readSandboxSettings } from './settings.js'

/** sysexits' EX_CONFIG: the settings are at fault. */
const BAD_SETTINGS = 78

// The state holds the callback token.
process.umask(0o077)

const read = readSandboxSettings(process.env)
if ('problems' in read) {
  console.error(`The sandbox cannot start: ${read.problems.join('; ')}.`)
  process.exit(BAD_SETTINGS)
}

const sandbox = createSandbox(read.settings)
let ending = false
const end = (): void => {
  if (ending) {
    return
  }
  ending = true
  void listening.then(() => sandbox.close()).then(() => process.exit(0))
}
// Register before listening: a supervisor may send a signal as soon as the port is open.
process.on('SIGTERM', end)
process.on('SIGINT', end)

const listening = sandbox.listen().catch((error: NodeJS.ErrnoException) => {
  if (error.code !== 'EADDRINUSE') {
    throw error
  }
  console.error(`Port ${read.settings.port} is in use by another program: set SANDBOX_PORT to another port, or to 0 for any free one.`)
  process.exit(BAD_SETTINGS)
})
const url = await listening
console.log(`Sandbox of the vendor listens at ${url}`)

// Started by another program and left alone by it, even by its crash: there is nobody to stand in for any more.
process.on('disconnect', end)
process.on('message', ({ callbackUrl }: { readonly callbackUrl: string }) => sandbox.setCallback(callbackUrl, read.settings.callbackToken))
// The other program may have ended before this one was ready.
process.send?.({ url }, (error: Error | null) => error && end())
