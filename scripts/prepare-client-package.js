// Builds the repository and copies the client's part of `dist` into `libs/client`, for `npm pack ./libs/client`.
import { execFileSync } from 'node:child_process'
import { cpSync, rmSync } from 'node:fs'
import process from 'node:process'
import { fileURLToPath } from 'node:url'

process.chdir(fileURLToPath(new URL('..', import.meta.url)))
// `npm pack` prints the file name on stdout, so the build's output goes to stderr.
execFileSync(process.execPath, ['scripts/build.js'], { stdio: ['ignore', process.stderr, process.stderr] })

rmSync('libs/client/dist', { recursive: true, force: true })
for (const path of ['libs/client', 'commonjs/libs/client', 'commonjs/client.js', 'commonjs/licenses.md', 'commonjs/package.json']) {
  cpSync(`dist/${path}`, `libs/client/dist/${path}`, { recursive: true })
}
cpSync('LICENSE', 'libs/client/dist/LICENSE')
