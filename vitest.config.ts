import { relative } from 'node:path'
import { defineConfig } from 'vitest/config'
import { BaseSequencer, type TestSpecification } from 'vitest/node'
import { isFullTestRun } from './test/support/runner/random-cases.js'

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

const inDirectories = (...directories: string[]): string[] => directories.map((directory) => `${directory}/**/*.test.ts`)

/** An isolated test counts everything in its store or injects faults, so it cannot use the shared real server. */
const notOnRealServer = real ? ['**/*.isolated.test.ts'] : []
/** These tests choose EventStoreDB themselves. With a real server, they must run one at a time. */
const serverTests = real ? eventStoreDb : sqlite
/** These projects use nothing in `dist`, so they start without building it. */
const projectsWithoutBuild = new Set(['unit', 'flows', 'flows:eventstoredb', 'adapter', 'robustness'])

/**
 * A file's directory decides its kind, and `scripts/test-all.js` runs the projects in parts. CONTRIBUTING.md describes them. A name that ends
 * in `:eventstoredb` repeats the tests whose result can depend on the store.
 */
const projects = [
  {
    name: 'unit',
    include: inDirectories('{apps,libs}/*/test', 'test/{architecture,dense,double,support}'),
    exclude: inDirectories('apps/cli/test', 'libs/store/test/eventstoredb'),
    ...sqlite,
  },
  { name: 'flows', include: inDirectories('test/e2e/flows'), ...sqlite },
  { name: 'flows:eventstoredb', include: inDirectories('test/e2e/flows'), ...eventStoreDb },
  {
    name: 'service',
    include: inDirectories('test/e2e', 'test/equality'),
    exclude: inDirectories('test/e2e/{documented,eventstoredb,flows,process,warehouse}'),
    ...sqlite,
  },
  {
    name: 'service:eventstoredb',
    include: inDirectories('test/e2e/{admin,audit,callbacks,commands,feed,rooms,webhooks}'),
    exclude: notOnRealServer,
    ...eventStoreDb,
  },
  { name: 'adapter', include: inDirectories('libs/store/test/eventstoredb'), ...sqlite },
  { name: 'instances', include: inDirectories('test/e2e/eventstoredb'), exclude: notOnRealServer, ...serverTests },
  { name: 'programs', include: inDirectories('apps/cli/test', 'test/e2e/{process,warehouse}', 'test/released'), ...sqlite },
  { name: 'manual', include: inDirectories('test/e2e/documented', 'test/deploy'), ...sqlite },
  { name: 'browser', include: inDirectories('test/browser'), ...sqlite },
  { name: 'robustness', include: inDirectories('test/robustness'), ...sqlite },
  { name: 'chaos', include: ['test/chaos/*.test.ts', ...inDirectories('test/chaos/sqlite')], ...sqlite },
  { name: 'chaos:eventstoredb', include: ['test/chaos/*.test.ts', ...inDirectories('test/chaos/eventstoredb')], ...eventStoreDb },
  // A load test measures latency, so it runs alone.
  { name: 'load', include: inDirectories('test/chaos/load'), maxWorkers: 1, sequence: { groupOrder: 2 }, ...sqlite },
].map((test) => ({
  extends: true as const,
  test: { ...test, globalSetup: projectsWithoutBuild.has(test.name) ? [] : 'test/browser/build-console.ts' },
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
  // A `.env` in the checkout configures the developer's own service, not the tests.
  envDir: false,
  resolve: { conditions },
  ssr: { resolve: { conditions } },
  test: {
    projects,
    globalSetup: './test/support/runner/neutral-environment.ts',
    setupFiles: './test/support/runner/each-file.ts',
    // Most tests spend their time waiting for a disk, a process, or a timeout. With all random cases, they are CPU-bound instead.
    maxWorkers: isFullTestRun ? 4 : 5,
    sequence: { sequencer: LongestFirst },
    // Isolation would reload the framework for each file and double the CPU time. Each file must clean up and leave globals unchanged.
    isolate: false,
    testTimeout: 300_000,
    hookTimeout: 300_000,
    // The timeout is generous, so that tests do not fail on a busy machine.
    expect: { poll: { timeout: 120_000 } },
    reporters: ['minimal', './test/support/runner/summary-reporter.ts'],
    coverage: {
      provider: 'v8',
      include: ['libs/*/src/**/*.ts'],
      reporter: ['text-summary', ['text', { file: 'coverage.txt' }]],
      reportOnFailure: true,
      // Only the in-process tests and the main flows count. Restores, holds, and rewrites are tested in the other parts.
      thresholds: { lines: 85 },
    },
  },
})
