// Runs a TypeScript program against the sources, without a build: node scripts/run-source.js FILE [ARGUMENT…]
import { spawnSync } from 'node:child_process'
import process from 'node:process'

const args = [
  '--conditions=source',
  `--import=${import.meta.resolve('../test/support/programs/run-typescript.mjs')}`,
  ...process.argv.slice(2),
]

if (process.platform === 'win32') {
  process.exitCode = spawnSync(process.execPath, args, { stdio: 'inherit' }).status ?? 1
} else {
  // The program replaces this process, so that it receives signals.
  process.execve(process.execPath, [process.execPath, ...args], process.env)
}
