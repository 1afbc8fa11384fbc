import { relative } from 'node:path'
import { defineConfig } from 'vitest/config'
import { BaseSequencer, type TestSpecification } from 'vitest/node'
import { isAll } from './test/support/random-cases.js'

/** Source is run as it is written: package imports (`#room`, …) resolve to TypeScript, not to the build. */
export const conditions = ['source', 'node', 'import', 'default']

/** A real server is shared by all files, whose services would settle each other's operations: they go one after another there. */
const real = process.env['TEST_EVENTSTORE_URL'] !== undefined
const eventStoreDb = {
  env: { TEST_ENGINE: 'eventstoredb' },
  ...(real && { maxWorkers: 1, sequence: { groupOrder: 1 } }),
}
const sqlite = { env: { TEST_ENGINE: 'sqlite' } }

/** What a store makes a difference to. The rest (HTTP, the vendor, a process, a file) runs on one. */
const onBothStores = ['test/e2e/{audit,callbacks,commands,feed,operating,rooms,webhooks}/*.test.ts', 'test/chaos/*.test.ts']
/** Of these, the one that `npm test` runs on both. */
const mainJob = 'test/e2e/rooms/main-job.test.ts'
const onEventStoreDbAlone = 'test/e2e/eventstoredb/*.test.ts'
/** A real server neither refuses on demand nor takes its files back. */
const onDoubleAlone = 'test/e2e/eventstoredb/{unusable-server,restored-copy}.test.ts'
/** nestjs-pino keeps the first logger of a process: tests that read the log must not share one with a service. */
const readingTheLog = 'libs/platform/test/{key-in-query,observability,problems}.test.ts'
/** Slow, since they start a browser, other programs or many processes: `.ci/run` runs them after `npm test`. */
const atEachPush = [
  'test/{browser,deploy,e2e/documented}/*.test.ts',
  'test/chaos/*.test.ts',
  'test/chaos/sqlite/{damaged-files,disk-full,read-side-thread,torn-file}.test.ts',
  'test/e2e/process/{as-built,program,whose-ledger,with-a-vendor}.test.ts',
  'test/e2e/{sqlite/restored-backup,vendor/hanging,vendor/missing-callbacks}.test.ts',
  'libs/store/test/eventstoredb/{defects/defects,projections/hostile}.test.ts',
  'test/equality/texts.test.ts',
  ...(real ? [] : ['test/e2e/eventstoredb/{erased-accounts,operators-hands,subscribe-directly,unusable-server}.test.ts']),
]
/** A service under more than it bears. */
const sieges = ['test/chaos/sqlite/{feed-fanout,feed-never-reads,flood,fuzz,siege}.test.ts']
/** What takes longest for the little that only it would find. */
const long = [
  'test/architecture/site.test.ts',
  'test/browser/{analysts-day,busy-feed,long-history}.test.ts',
  'test/chaos/sqlite/altered-export.test.ts',
  'test/deploy/{build,installed}.test.ts',
  'test/e2e/documented/warehouse-views.test.ts',
  'test/equality/equality.test.ts',
]

/**
 * `npm test` leaves out the projects that begin with "more"; `npm run test:all` runs them too. Each project has processes of its own,
 * which load the framework again: there are few.
 */
const projects = [
  {
    name: 'main',
    include: ['{apps,libs}/*/test/**/*.test.ts', 'test/**/*.test.ts'],
    exclude: [...sieges, ...long, ...atEachPush, readingTheLog, 'test/chaos/eventstoredb/*', ...(real ? [onEventStoreDbAlone] : [])],
    globalSetup: 'test/browser/build-console.ts',
    ...sqlite,
  },
  {
    name: 'service on EventStoreDB',
    include: real ? [mainJob, onEventStoreDbAlone] : [mainJob],
    exclude: [onDoubleAlone],
    ...eventStoreDb,
  },
  { name: 'the log', include: [readingTheLog] },
  { name: 'more: at each push', include: atEachPush, exclude: long, globalSetup: 'test/browser/build-console.ts', ...sqlite },
  { name: 'more: long', include: long, globalSetup: 'test/browser/build-console.ts', ...sqlite },
  { name: 'more: sieges and floods', include: sieges, ...sqlite },
  // npm fetches all that builds the package: a minute and a half of work.
  { name: 'more: installed from a git address', include: ['test/deploy/installed.test.ts'], env: { INSTALL_FROM: 'git' } },
  {
    name: 'more: service on EventStoreDB',
    include: [...onBothStores, 'test/chaos/eventstoredb/*.test.ts'],
    // All files share the rooms and the erasures of a real server: three files count them.
    exclude: [mainJob, ...(real ? ['test/e2e/{operating/drift-held,operating/erasures,callbacks/missing-callbacks}.test.ts'] : [])],
    ...eventStoreDb,
  },
].map((test) => ({ extends: true as const, test }))

/** Files that start services, programs or servers. */
const slow = /^(test|apps\/cli|libs\/store\/test\/eventstoredb)\//

/** Vitest takes a small file for a quick one, and would end with the chaos suites while the other processes are idle. */
class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const rank = ({ moduleId }: TestSpecification): number => Number(!slow.test(relative(this.ctx.config.root, moduleId)))
    // oxlint-disable-next-line unicorn/no-array-sort -- not an array's
    const byProject = Map.groupBy(await super.sort(files), ({ project }) => project)
    return [...byProject.values()].flatMap((some) => some.toSorted((a, b) => rank(a) - rank(b)))
  }
}

export default defineConfig({
  resolve: { conditions },
  ssr: { resolve: { conditions } },
  test: {
    projects,
    setupFiles: './test/support/each-file.ts',
    // Much of the time is spent waiting: for a disk, a process, a time-out under test. With all random cases, little is.
    maxWorkers: isAll ? 4 : 5,
    sequence: { sequencer: LongestFirst },
    // Loading the framework for each file took half of the processor's time. What a file starts it ends; it changes nothing global.
    isolate: false,
    testTimeout: 300_000,
    hookTimeout: 300_000,
    // Tests that wait for something wait as long as it takes on a busy machine.
    expect: { poll: { timeout: 120_000 } },
    reporters: ['default', './test/support/summary-reporter.ts'],
    coverage: {
      provider: 'v8',
      include: ['libs/*/src/**/*.ts'],
      reporter: ['text-summary', ['text', { file: 'coverage.txt' }]],
      thresholds: { lines: 90 },
    },
  },
})
