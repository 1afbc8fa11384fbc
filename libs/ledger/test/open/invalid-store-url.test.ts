import { describe, expect, it } from 'vitest'
import { StoreUnavailableError } from '#store'
import { isInvalidStoreUrl } from '../../src/open/invalid-store-url.js'

describe('isInvalidStoreUrl, for a store that cannot be opened at startup', () => {
  it.each([
    ['does not exist', { 'db.test': 'ENOTFOUND' }, true],
    ['cannot be looked up temporarily', { 'db.test': 'EAI_AGAIN' }, false],
    ['cannot be looked up because the name server failed', { 'db.test': 'EAI_FAIL' }, false],
    ['is in the reserved invalid domain, and no name server responds', { 'db.invalid': 'EAI_AGAIN' }, true],
    ['exists', { 'db.test': null }, false],
    ['list has one unknown name and one temporary failure', { 'a.test': 'ENOTFOUND', 'b.test': 'EAI_AGAIN' }, false],
    ['list has only unknown names', { 'a.test': 'ENOTFOUND', 'b.test': 'ENOTFOUND' }, true],
  ])('decides whether the URL is an invalid setting if its host %s', async (_, codesByHost: Record<string, string | null>, isInvalid) => {
    const endpoints = Object.keys(codesByHost).map((host) => `${host}:2113`)
    const settings = { kind: 'eventstoredb', connectionString: `esdb://user:secret@${endpoints.join()}?tls=true` } as const
    const resolveHost = async (host: string): Promise<void> => {
      if (codesByHost[host] !== null) {
        throw Object.assign(new Error('The lookup failed'), { code: codesByHost[host] })
      }
    }

    expect(await isInvalidStoreUrl(settings, new StoreUnavailableError('Not responding'), resolveHost)).toBe(isInvalid)
  })
})
