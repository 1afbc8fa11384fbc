import { configureGlobal } from 'fast-check'
import { afterEach } from 'vitest'
import { isAll } from './random-cases.js'

if (!isAll) {
  configureGlobal({ seed: 1 })
}

// Runs before each file of tests. They share a process, so what it replaces is replaced once.
const shared = globalThis as { foreignAddresses?: string[]; clock?: typeof setTimeout }
shared.foreignAddresses ??= (await import('./own-addresses.js')).foreignAddresses
// On one that stands still a test would wait for ever. Vitest restores each spy at the end of its file, even on a fake clock that is gone.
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
