#!/usr/bin/env node
// Checks the installation, and starts the CLI.
import { existsSync } from 'node:fs'
import { exitUnlessNodeIsSupported, exitWithError } from './supported-node.js'

const main = new URL('../dist/apps/cli/src/main.js', import.meta.url)

exitUnlessNodeIsSupported()
if (!existsSync(main)) {
  exitWithError('Room Ledger is not built: its "prepare" script did not run. In its directory, run: npm run build')
}
await import(main.href)
