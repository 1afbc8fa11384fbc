import { configureGlobal } from 'fast-check'
import { afterEach } from 'vitest'
import { isAll } from './random-cases.js'

if (!isAll) {
  configureGlobal({ seed: 1 })
}

// This module runs before each test file. Test files share a process, so globals are patched only once.
const shared = globalThis as { foreignAddresses?: string[]; clock?: typeof setTimeout }
shared.foreignAddresses ??= (await import('./own-addresses.js')).foreignAddresses
// A leaked fake clock would hang later tests. Vitest restores each spy at the end of a file, even a spy on an uninstalled fake clock.
shared.clock ??= setTimeout
if (setTimeout !== shared.clock) {
  throw new Error('a file of tests that ran before this one has left its own setTimeout')
}

afterEach(() => {
  const reached = shared.foreignAddresses!.splice(0)
  if (reached.length > 0) {
    throw new Error(`the test tried to connect to other machines: ${reached.join()}`)
  }
})
