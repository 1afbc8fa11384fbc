#!/usr/bin/env node
// Starts the CLI on a supported Node version. This file is plain JavaScript because an older Node must be able to run it.
import { spawn } from 'node:child_process'
import { existsSync } from 'node:fs'
import process from 'node:process'
import { fileURLToPath } from 'node:url'
import { exitWithError, findSupportedNode } from './supported-node.js'

const main = new URL('../dist/apps/cli/src/main.js', import.meta.url)

if (!existsSync(main)) {
  exitWithError('Room Ledger is not built: its "prepare" script did not run. In its directory, run: npm run build')
}

const node = findSupportedNode()
if (node === process.execPath) {
  await import(main.href)
} else {
  // A process with an IPC channel cannot restart itself with the service's flags, so they are passed here.
  const { findMissingFlags } = await import(new URL('node-flags.js', main).href)
  const flags = process.argv[2] === 'serve' ? findMissingFlags() : []
  // Sockets from systemd follow the three standard streams.
  const socketCount = process.env.LISTEN_PID === String(process.pid) ? Number(process.env.LISTEN_FDS) || 0 : 0
  const descriptors = Array.from({ length: 3 + socketCount }, (_, descriptor) => descriptor)
  const child = spawn(node, [...flags, fileURLToPath(main), ...process.argv.slice(2)], {
    stdio: [...descriptors, 'ipc'],
  })
  for (const signal of ['SIGTERM', 'SIGINT', 'SIGHUP']) {
    // On Windows, the console signals both processes, and `kill` would end the child without a graceful shutdown.
    process.on(signal, () => process.platform === 'win32' || child.kill(signal))
  }
  child.on('exit', (code, signal) => {
    if (signal) {
      process.removeAllListeners(signal).kill(process.pid, signal)
    } else {
      process.exit(code)
    }
  })
}
