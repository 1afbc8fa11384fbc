#!/usr/bin/env node
import module from 'node:module'
import { dirname } from 'node:path'
import { restartWithServiceFlags } from './node-flags.js'

// Restart with the service's Node flags before importing the rest of the program, so that the modules are not loaded twice.
if (process.argv[2] === 'serve') {
  restartWithServiceFlags()
}

// Make every new file accessible only to its owner, including the files that SQLite creates.
process.umask(0o077)

// The compile cache speeds up startup by about a third. NODE_COMPILE_CACHE enables it for worker threads and the sandbox too.
const { directory } = module.enableCompileCache()
if (directory !== undefined) {
  process.env['NODE_COMPILE_CACHE'] ??= dirname(directory)
}

const { createProgram } = await import('./program.js')
await createProgram().parseAsync()
