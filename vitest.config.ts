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

/** Matches the test files with a suffix. Suffixes combine: `a.isolated.slow.test.ts` has two. CONTRIBUTING.md lists them. */
const withSuffix = (suffix: string): string[] => [`{apps,libs,test}/**/*.${suffix}.{test,*.test}.ts`]

/** Tests that start a browser, other programs, or many processes. CI runs them after `npm test`. */
const slowTests = [...withSuffix('slow'), 'test/{browser,deploy,e2e/documented}/**/*.test.ts', 'test/chaos/*.test.ts']
const longTests = withSuffix('long')
const loadTests = withSuffix('load')
const packageTests = withSuffix('package')
/** `npm test` runs these on both stores. */
const smokeTests = withSuffix('smoke')

/** Tests whose result can depend on the store. The rest (HTTP, the vendor, processes, files) run on SQLite only. */
const bothStoresTests = ['test/e2e/{audit,callbacks,commands,feed,operating,rooms,webhooks}/*.test.ts', 'test/chaos/*.test.ts']
const eventStoreDbChaosTests = ['test/chaos/eventstoredb/*.test.ts']
/** With a real server, these tests move from the SQLite projects, where they start the double, to the serialized project. */
const realServerTests = real ? ['test/e2e/eventstoredb/*.test.ts'] : []
/** An isolated test counts everything in its store or injects faults, so it cannot use the shared real server. */
const notOnRealServer = real ? withSuffix('isolated') : []

const buildConsole = { globalSetup: 'test/browser/build-console.ts' }

/**
 * `npm test` skips the projects whose names begin with "more", and `npm run test:all` runs all of them.
 * Keep the list short, because each project starts its own processes and loads the framework again.
 */
const projects = [
  {
    name: 'main',
    include: ['{apps,libs}/*/test/**/*.test.ts', 'test/**/*.test.ts'],
    exclude: [...slowTests, ...longTests, ...loadTests, ...packageTests, ...eventStoreDbChaosTests, ...realServerTests],
    ...buildConsole,
    ...sqlite,
  },
  { name: 'service on EventStoreDB', include: [...smokeTests, ...realServerTests], exclude: notOnRealServer, ...eventStoreDb },
  {
    name: 'more: at each push',
    include: slowTests,
    exclude: [...longTests, ...loadTests, ...packageTests, ...eventStoreDbChaosTests, ...realServerTests],
    ...buildConsole,
    ...sqlite,
  },
  { name: 'more: long', include: longTests, ...buildConsole, ...sqlite },
  { name: 'more: sieges and floods', include: loadTests, ...sqlite },
  { name: 'more: installed from a tarball', include: packageTests, ...buildConsole, ...sqlite },
  // npm downloads everything that builds the package, which takes about 90 seconds.
  { name: 'more: installed from a git address', include: packageTests, env: { INSTALL_FROM: 'git' } },
  {
    name: 'more: service on EventStoreDB',
    include: [...bothStoresTests, ...eventStoreDbChaosTests],
    exclude: [...smokeTests, ...notOnRealServer],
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
