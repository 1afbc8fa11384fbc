import { configureGlobal } from 'fast-check'
import { afterEach } from 'vitest'
import { describePages, forgetClosedPages } from './page-reports.js'
import { testSeed } from './random-cases.js'

configureGlobal({ seed: testSeed })

// This module runs before each test file. Test files share a process, so globals are patched only once.
const processState = globalThis as { foreignAddresses?: string[]; originalSetTimeout?: typeof setTimeout }
processState.foreignAddresses ??= (await import('./network-guard.js')).foreignAddresses
// A leaked fake clock would hang later tests. Vitest restores each spy at the end of a file, even a spy on an uninstalled fake clock.
processState.originalSetTimeout ??= setTimeout
if (setTimeout !== processState.originalSetTimeout) {
  throw new Error('An earlier test file replaced setTimeout and did not restore it.')
}

afterEach(async ({ task }) => {
  if (task.result?.state === 'fail') {
    for (const description of await describePages()) {
      process.stderr.write(`\nFailed: ${task.name}\n${description}\n`)
    }
  }
  forgetClosedPages()
})

afterEach(() => {
  const attemptedAddresses = processState.foreignAddresses!.splice(0)
  if (attemptedAddresses.length > 0) {
    throw new Error(`The test tried to connect to external IP addresses: ${attemptedAddresses.join()}`)
  }
})
