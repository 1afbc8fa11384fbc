// The entry point for `nest start`. It delegates to `room-ledger serve`, so that startup is the same everywhere. That command starts
// a sandbox if no vendor is configured. The startup code is in `startup/run.ts`.

import { fileURLToPath } from 'node:url'

// Load the CLI by file path, because apps are not allowed to import each other.
const commandLineEntry = new URL('../../cli/src/main.js', import.meta.url)

process.argv.splice(1, 1, fileURLToPath(commandLineEntry), 'serve')
await import(commandLineEntry.href)
