import type { Reporter, TestModule } from 'vitest/node'

/** Prints the skipped, passed, and failed counts at the end of a run, in a plain format that any log parser can read. */
export default class SummaryReporter implements Reporter {
  onTestRunEnd(modules: readonly TestModule[]): void {
    const tests = modules.flatMap((module) => [...module.children.allTests()])
    const count = (state: string): number => tests.filter((test) => test.result().state === state).length
    // A failing hook marks its tests as skipped instead of failed, so count suites with errors as failures.
    const suites = modules.flatMap((module) => [module, ...module.children.allSuites()])
    const failedSuiteCount = suites.filter((suite) => suite.errors().length > 0).length
    process.stdout.write(`\n${count('skipped')} skipped\n${count('passed')} passed, ${count('failed') + failedSuiteCount} failed\n`)
  }
}
