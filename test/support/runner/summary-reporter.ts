import type { Reporter, TestCase, TestModule, Vitest } from 'vitest/node'

const filesPerProgressLine = 20

/** Prints the progress, the tests that did not run, and a closing line in a plain format that any log parser can read. */
export default class SummaryReporter implements Reporter {
  #vitest!: Vitest
  #fileCount = 0
  #finishedFileCount = 0

  onInit(vitest: Vitest): void {
    this.#vitest = vitest
  }

  onTestRunStart(files: readonly unknown[]): void {
    this.#fileCount = files.length
    this.#finishedFileCount = 0
  }

  onTestModuleEnd(): void {
    this.#finishedFileCount += 1
    if (this.#finishedFileCount % filesPerProgressLine === 0) {
      this.#vitest.logger.log(`${this.#finishedFileCount} of ${this.#fileCount} test files done`)
    }
  }

  onTestRunEnd(modules: readonly TestModule[], unhandledErrors: readonly unknown[]): void {
    const { logger, config } = this.#vitest
    const tests = modules.flatMap((module) => [...module.children.allTests()])
    const { passed = [], failed = [], skipped = [], pending = [] } = Object.groupBy(tests, (test) => test.result().state)
    const testsNotRun = [...skipped, ...pending]
    // A failing hook marks its tests as skipped instead of failed, so count suites with errors as failures.
    const suites = modules.flatMap((module) => [module, ...module.children.allSuites()])
    const failureCount = failed.length + suites.filter((suite) => suite.errors().length > 0).length + unhandledErrors.length

    // With `-t`, the user has chosen to skip the other tests.
    if (!config.testNamePattern) {
      for (const [group, { length }] of Map.groupBy(testsNotRun, describeSkippedGroup)) {
        logger.log(`NOT RUN (${length}): ${group}`)
      }
    }
    logger.log(`${passed.length} passed, ${failureCount} failed, ${testsNotRun.length} skipped`)
  }
}

/** Names the outermost skipped suite of a test, or else the test itself. */
const describeSkippedGroup = (test: TestCase): string => {
  let { name } = test
  for (let { parent } = test; parent.type === 'suite' && parent.state() === 'skipped'; { parent } = parent) {
    name = parent.name
  }
  return `${test.module.relativeModuleId} > ${name}`
}
