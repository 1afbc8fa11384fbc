// Runs the parts of the full test suite with new random cases, one after another, even if one fails.
//
//   npm run test:all                            every part
//   npm run test:all -- browser load            only these parts
//   TEST_SEED=4711 npm run test:all -- chaos    with the random cases of an earlier run
import { spawnSync } from 'node:child_process'
import { randomInt } from 'node:crypto'
import process from 'node:process'
import { exitWithError } from '../bin/supported-node.js'

const selectProjects = (...names) => names.flatMap((name) => ['--project', name])
/** Each chaos file keeps several processes busy, and some check time limits. Files that share a real server must run one at a time. */
const chaosWorkers = process.env['TEST_EVENTSTORE_URL'] === undefined ? 2 : 1
/** The arguments of `vitest run` for each part. Coverage is measured only in process, where it is cheap. */
const vitestArguments = {
  unit: [...selectProjects('unit', 'flows', 'flows:eventstoredb'), '--coverage'],
  service: selectProjects('service'),
  eventstoredb: selectProjects('adapter', 'instances'),
  'service:eventstoredb': selectProjects('service:eventstoredb'),
  programs: selectProjects('programs'),
  manual: selectProjects('manual'),
  browser: selectProjects('browser'),
  robustness: selectProjects('robustness'),
  chaos: [...selectProjects('chaos', 'chaos:eventstoredb'), `--maxWorkers=${chaosWorkers}`],
  load: selectProjects('load'),
}
const vitestCommand = ['node_modules/vitest/vitest.mjs', 'run']
const commands = {
  check: [process.env['npm_execpath'], 'run', 'check'],
  ...Object.fromEntries(Object.entries(vitestArguments).map(([part, args]) => [part, [...vitestCommand, ...args]])),
}

if (process.env['npm_execpath'] === undefined) {
  exitWithError('Start this script with: npm run test:all')
}

const parts = process.argv.length > 2 ? process.argv.slice(2) : Object.keys(commands)
const unknownPart = parts.find((part) => !Object.hasOwn(commands, part))
if (unknownPart !== undefined) {
  exitWithError(`There is no part named ${unknownPart}. The parts are: ${Object.keys(commands).join(', ')}.`)
}

const seed = process.env['TEST_SEED'] ?? String(randomInt(1, 1_000_000))
const results = parts.map((part) => {
  process.stdout.write(`\n== ${part}, with TEST_SEED=${seed}\n`)
  const startedAt = Date.now()
  const { status } = spawnSync(process.execPath, commands[part], {
    stdio: 'inherit',
    env: { ...process.env, TEST_ALL: '1', TEST_SEED: seed },
  })
  return { part, hasPassed: status === 0, minutes: (Date.now() - startedAt) / 60_000 }
})

process.stdout.write('\n')
for (const { part, hasPassed, minutes } of results) {
  const verdict = hasPassed ? 'passed' : `FAILED. Repeat it with: TEST_SEED=${seed} npm run test:all -- ${part}`
  process.stdout.write(`${part.padEnd(21)} ${minutes.toFixed(1).padStart(5)} min  ${verdict}\n`)
}
process.exitCode = results.every(({ hasPassed }) => hasPassed) ? 0 : 1
