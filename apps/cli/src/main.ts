#!/usr/bin/env node
import module from 'node:module'
import { dirname } from 'node:path'
import { restartWithServiceFlags } from './node-flags.js'

// This comes before the program is loaded, because a restart repeats everything up to here.
if (process.argv[2] === 'serve') {
  restartWithServiceFlags()
}

// Only the owner may read the files that the program creates, including those of SQLite.
process.umask(0o077)

// The compile cache makes every command start a third faster. The variable passes it on to worker threads and the sandbox.
const { directory } = module.enableCompileCache()
if (directory !== undefined) {
  process.env['NODE_COMPILE_CACHE'] ??= dirname(directory)
}

const { createProgram } = await import('./program.js')
await createProgram().parseAsync()
