// Type-checks the source. The console and each projection have their own globals, so they are separate projects.
import { spawnSync } from 'node:child_process'
import process from 'node:process'

const projects = [
  'tsconfig.check.json',
  'apps/console/tsconfig.check.json',
  'libs/store/dialect',
  'libs/store/dialect/tsconfig.owner-trail.json',
]

for (const project of projects) {
  const { status } = spawnSync(process.execPath, ['node_modules/typescript-7/bin/tsc', '--project', project], { stdio: 'inherit' })
  if (status !== 0) {
    process.exitCode = 1
  }
}
