import { createTrustedKeyLookup, readExportLines, verifyExport } from '#audit/export/verify'
import type { World } from './world.js'

/** Downloads an export and verifies it. @param old An earlier checkpoint that the export must extend. */
export const verdictOn = async ({ url, secret, api }: World, query = '', old?: string) => {
  const trust = createTrustedKeyLookup((await api('get', '/v1/audit/public-key?format=vkey').expect(200)).text)
  if (!trust.ok) {
    throw new Error('the key cannot be read')
  }
  const response = await fetch(`${url}/v1/audit/export${query}`, { headers: { authorization: `Bearer ${secret}` } })
  return verifyExport(readExportLines(response.body!), { ...trust, old })
}
