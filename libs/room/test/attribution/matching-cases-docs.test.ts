import { readFile } from 'node:fs/promises'
import { expect, it } from 'vitest'
import { matchingCases } from '../../src/attribution/match-operations.js'

it('documents the cases that match a fact to an operation, in their order', async () => {
  const page = await readFile('docs/reference/room-rules.md', 'utf8')
  const documentedCases = page.match(/(?<=^\| )\d+\. [^|]+(?= \|)/gm)
  expect(documentedCases).toEqual(matchingCases.map(({ name }, index) => `${index + 1}. ${name}`))
})
