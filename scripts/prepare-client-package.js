// Builds the repository and copies the client's part of `dist` into `libs/client`, for `npm pack ./libs/client`.
import { execFileSync } from 'node:child_process'
import { cpSync, rmSync } from 'node:fs'
import process from 'node:process'
import { fileURLToPath } from 'node:url'

process.chdir(fileURLToPath(new URL('..', import.meta.url)))
// `npm pack` prints the file name on stdout, so the build's output goes to stderr.
execFileSync(process.execPath, ['scripts/build.js'], { stdio: ['ignore', process.stderr, process.stderr] })

rmSync('libs/client/dist', { recursive: true, force: true })
cpSync('dist/libs/client', 'libs/client/dist/libs/client', { recursive: true })
cpSync('LICENSE', 'libs/client/dist/LICENSE')
