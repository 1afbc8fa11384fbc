import { expect, it } from 'vitest'
import { readErrorCode, readListing } from '../src/checkpoints/sinks/s3-responses.js'

const respond = (xml: string) => ({ ok: true, status: 200, body: `<?xml version="1.0" encoding="UTF-8"?>\n${xml}` })

it('reads a full page of versions, whose ETags have thousands of entities', () => {
  const version = '<Version><Key>a&amp;b/checkpoint-1.txt</Key><VersionId>007</VersionId><ETag>&quot;1&#34;</ETag></Version>\n'
  const root = 'ListVersionsResult xmlns="http://s3.amazonaws.com/doc/2006-03-01/"'

  const listing = readListing(
    respond(`<${root}>${version.repeat(1_000)}<NextKeyMarker>a&#43;&#x2B;&amp;lt;</NextKeyMarker></ListVersionsResult>`),
  )

  expect(listing).toMatchObject({ hasVersions: true, NextKeyMarker: 'a++&lt;' })
  expect(listing.Version).toHaveLength(1_000)
  expect(listing.Version.at(-1)).toMatchObject({ Key: 'a&b/checkpoint-1.txt', VersionId: '007' })
})

it('reads an empty listing', () => {
  expect(readListing(respond('<ListBucketResult/>'))).toEqual({ hasVersions: false })
})

it.each(['<ListBucketResult><Contents><Key>checkpoint-1.txt</Key></Contents>', '<html><body><hr></body></html>', ''])(
  'does not take %j for a listing or an error code',
  (xml) => expect([readListing(respond(xml)), readErrorCode(respond(xml))]).toEqual([undefined, 'no S3 error code']),
)
