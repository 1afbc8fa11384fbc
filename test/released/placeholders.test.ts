import { describe, expect, it } from 'vitest'
import { lastRelease, serveRelease, unpackRelease } from './releases.js'

describe.each([
  ['2093a91', 200],
  [lastRelease, 400],
])('the data of release %s', (release, status) => {
  const { sendRequest } = serveRelease(unpackRelease(release).home)

  it(`gets ${status} for the erasure of a placeholder, because only 0.1.0 left something to remove`, async () => {
    const body = { account: 'erased:1', reason: 'Room names' }

    expect(await sendRequest({ method: 'POST', path: '/v1/erasures?dryRun=true', body })).toMatchObject({ status })
  })
})
