// The entry point of `nest start`. It runs `room-ledger serve`, so that the service starts the same way everywhere,
// with a sandbox if no vendor is set. The service itself starts in `startup/run.ts`.

import { fileURLToPath } from 'node:url'

// Apps do not import each other, so the command line is loaded by path.
const commandLineEntry = new URL('../../cli/src/main.js', import.meta.url)

process.argv.splice(1, 1, fileURLToPath(commandLineEntry), 'serve')
await import(commandLineEntry.href)
