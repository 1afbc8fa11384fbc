import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import type { RecordedEvent } from '#store'
import { scaleCaseCount } from '../../../../test/support/runner/random-cases.js'
import { createCandidateMatcher } from '../../src/erasure/rules/candidate-events.js'
import { containsAccount } from '../../src/stored-events/replace-word.js'

const createKeptCallback = (text: string): RecordedEvent => ({
  id: 'e1',
  stream: 'callbackKept-X',
  revision: 0,
  position: 1n,
  type: 'CallbackKept',
  data: {},
  metadata: { callback: { body: JSON.stringify({ Text: text }) } },
})

it('finds the accounts of a long list in a callback', () => {
  const accounts = Array.from({ length: 1_201 }, (_, index) => `user.${index}.b`)
  const matchAccounts = createCandidateMatcher(accounts)
  expect(accounts.map((account) => matchAccounts(createKeptCallback(`Hello ${account}!`)))).toEqual(accounts.map((account) => [account]))
  expect(matchAccounts(createKeptCallback('user.1201.b and user-7-b'))).toEqual([])
})

it('finds exactly the listed accounts that a text contains, in any spelling', async () => {
  const accounts = ['ann', 'ann.b', 'ann b', 'b@c', '张三', '20', 'erased']
  const parts = [...accounts, ' ', '_', '+', 'b', '%20', '%61nn', '%2561nn', '\\u0061nn', 'b%40c', '%E5%BC%A0三', 'https://x/', ':7']
  await fc.assert(
    fc.property(fc.subarray(accounts), fc.array(fc.constantFrom(...parts), { maxLength: 5 }), (listed, textParts) => {
      const text = textParts.join('')
      expect(createCandidateMatcher(listed)(createKeptCallback(text))).toEqual(listed.filter((account) => containsAccount(text, account)))
    }),
    { numRuns: scaleCaseCount(2_000) },
  )
})
