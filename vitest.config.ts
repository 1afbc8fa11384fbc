import { relative } from 'node:path'
import { defineConfig } from 'vitest/config'
import { BaseSequencer, type TestSpecification } from 'vitest/node'
import { isFullTestRun } from './test/support/random-cases.js'

/** Tests run the TypeScript source: package imports such as `#room` do not resolve to the build. */
export const conditions = ['source', 'node']

/** All test files share a real server, so they run one at a time. Otherwise, their services would resolve each other's operations. */
const real = process.env['TEST_EVENTSTORE_URL'] !== undefined
if (process.env['npm_lifecycle_event'] === 'test:eventstoredb' && !real) {
  throw new Error('Set TEST_EVENTSTORE_URL to the URL of a disposable server. Without it, only the test double would be tested.')
}
const eventStoreDb = {
  env: { TEST_ENGINE: 'eventstoredb' },
  ...(real && { maxWorkers: 1, sequence: { groupOrder: 1 } }),
}
const sqlite = { env: { TEST_ENGINE: 'sqlite' } }

/** Matches the test files with a suffix. Suffixes combine: `a.isolated.ci.test.ts` has two. CONTRIBUTING.md lists them. */
const withSuffix = (suffix: string): string[] => [`{apps,libs,test}/**/*.${suffix}.{test,*.test}.ts`]

const allTests = ['{apps,libs}/*/test/**/*.test.ts', 'test/**/*.test.ts']
/** Tests that take more than a few seconds, or start a browser or other programs. */
const ciTests = [...withSuffix('ci'), 'test/{browser,deploy,e2e/documented}/**/*.test.ts', 'test/chaos/*.test.ts']
/** Tests that take too long for every push. `npm run test:all` runs the load tests last, without coverage. */
const releaseTests = [...withSuffix('release'), ...withSuffix('load')]

/** The main flow, which the default tier runs on both stores. */
const mainFlowTest = 'test/e2e/rooms/room-lifecycle.test.ts'
/** Tests whose result can depend on the store. The rest (HTTP, the vendor, processes, files) run on SQLite only. */
const bothStoresTests = ['test/e2e/{admin,audit,callbacks,commands,feed,rooms,webhooks}/*.test.ts', 'test/chaos/*.test.ts']
const eventStoreDbChaosTests = ['test/chaos/eventstoredb/*.test.ts']
/** With a real server, these tests move from the SQLite projects, where they start the double, to a serialized project. */
const realServerTests = real ? ['test/e2e/eventstoredb/*.test.ts'] : []
const notOnSqlite = [...eventStoreDbChaosTests, ...realServerTests]
/** An isolated test counts everything in its store or injects faults, so it cannot use the shared real server. */
const notOnRealServer = real ? withSuffix('isolated') : []

/** The three tiers: default (`npm test`), CI (`.ci/run`), and release (`npm run test:all`). Two also run files on EventStoreDB. */
const projects = [
  { name: 'default', include: allTests, exclude: [...ciTests, ...releaseTests, ...notOnSqlite], ...sqlite },
  { name: 'default:eventstoredb', include: [mainFlowTest, ...realServerTests], exclude: notOnRealServer, ...eventStoreDb },
  { name: 'ci', include: ciTests, exclude: [...releaseTests, ...notOnSqlite], ...sqlite },
  { name: 'release', include: releaseTests, exclude: notOnSqlite, ...sqlite },
  {
    name: 'release:eventstoredb',
    include: [...bothStoresTests, ...eventStoreDbChaosTests],
    exclude: [mainFlowTest, ...notOnRealServer],
    ...eventStoreDb,
  },
].map((test) => ({
  extends: true as const,
  test: { ...test, exclude: [...test.exclude, 'test/containers/**'], globalSetup: 'test/browser/build-console.ts' },
}))

/** Test files that start services, programs, or servers. */
const slow = /^(test|apps\/cli|libs\/store\/test\/eventstoredb)\//

/** Vitest assumes that small files are fast, so it would run the chaos suites last while the other workers sit idle. */
class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const rank = ({ moduleId }: TestSpecification): number => Number(!slow.test(relative(this.ctx.config.root, moduleId)))
    // oxlint-disable-next-line unicorn/no-array-sort -- This is the sequencer's method, not Array.prototype.sort.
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
    // Most tests spend their time waiting for a disk, a process, or a timeout. With all random cases, they are CPU-bound instead.
    maxWorkers: isFullTestRun ? 4 : 5,
    sequence: { sequencer: LongestFirst },
    // Isolation would reload the framework for each file and double the CPU time. Each file must clean up and leave globals unchanged.
    isolate: false,
    testTimeout: 300_000,
    hookTimeout: 300_000,
    // The timeout is generous, so that tests do not fail on a busy machine.
    expect: { poll: { timeout: 120_000 } },
    reporters: ['default', './test/support/summary-reporter.ts'],
    coverage: {
      provider: 'v8',
      include: ['libs/*/src/**/*.ts'],
      reporter: ['text-summary', ['text', { file: 'coverage.txt' }]],
      reportOnFailure: true,
      thresholds: { lines: 90 },
    },
  },
})
