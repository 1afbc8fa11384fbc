import { expect } from 'vitest'
import { createTrustedKeyLookup, readExportLines, verifyExport } from '#audit/export/verify'
import { compareTexts } from '../../../libs/audit/test/export/support/whole-export.js'
import { storyAccounts } from '../steps/erasure-story.js'
import type { World } from '../service/world.js'

/**
 * Downloads an export from the service and verifies it with the service's public key.
 * @param query the export's filter, including the leading `?`
 * @param earlierCheckpoint a checkpoint that the export must extend
 */
export const downloadAndVerifyExport = async ({ url, secret, api }: World, query = '', earlierCheckpoint?: string) => {
  const trust = createTrustedKeyLookup((await api('get', '/v1/audit/public-key?format=vkey').expect(200)).text)
  if (!trust.ok) {
    throw new Error('The public key cannot be read.')
  }
  // A filtered export needs a consistency proof for the earlier checkpoint, whose second line is its size.
  const proofParameter = earlierCheckpoint !== undefined && query !== '' ? `&consistentWith=${earlierCheckpoint.split('\n')[1]}` : ''
  const response = await fetch(`${url}/v1/audit/export${query}${proofParameter}`, { headers: { authorization: `Bearer ${secret}` } })
  return verifyExport(readExportLines(response.body!), { ...trust, old: earlierCheckpoint })
}

/** Compares every pair of the exports from `playErasureStory`. The last export must be from after retention. */
export const expectStoryComparesCleanly = async (exports: readonly string[], key: string): Promise<void> => {
  const { trust } = createTrustedKeyLookup(key)
  for (const [index, earlier] of exports.entries()) {
    for (const current of exports.slice(index + 1)) {
      expect((await compareTexts(earlier, current, trust)).findings.map(({ message }) => message)).toEqual([])
    }
  }
  const { erasures } = (await compareTexts(exports[0], exports.at(-2), trust)).earlier
  expect(erasures.map(({ people }) => people.join())).toEqual(storyAccounts)
  expect((await compareTexts(exports[0], exports.at(-1), trust)).comparison.emptied).toBeGreaterThan(0)
}
