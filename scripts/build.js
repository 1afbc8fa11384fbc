// Checks the installation, and runs `build/main.ts`. This file is plain JavaScript, so that an older Node can print the error.
//
// A production install has no build tools. That is an error, except with one of these flags:
//   --if-possible  Do nothing, so that the install itself succeeds.
//   --or-reuse     Keep the existing build, if there is one.
import { spawnSync } from 'node:child_process'
import { existsSync } from 'node:fs'
import process from 'node:process'
import { exitUnlessNodeIsSupported, exitWithError } from '../bin/supported-node.js'

const hasBuildTools = ['node_modules/typescript-7', 'node_modules/vite'].every((path) => existsSync(path))
const hasRuntimeDependencies = existsSync('node_modules/@nestjs/core')
const isRunnable = hasRuntimeDependencies && existsSync('dist/apps/cli/src/main.js')
const canSkipBuild = process.argv.includes('--if-possible') || (process.argv.includes('--or-reuse') && isRunnable)

exitUnlessNodeIsSupported()
if (hasBuildTools) {
  const { status } = spawnSync(process.execPath, ['scripts/build/main.ts'], { stdio: 'inherit' })
  process.exitCode = status ?? 1
} else if (!canSkipBuild) {
  const isPnpm = process.env['npm_config_user_agent']?.startsWith('pnpm')
  const installCommand = isPnpm ? 'pnpm install --prod=false' : 'npm ci --include=dev'
  exitWithError(`Room Ledger needs its development dependencies to build itself, so run "${installCommand}" first.`)
}
