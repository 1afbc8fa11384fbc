import { afterEach, expect, it, vi } from 'vitest'
import { openCheckpointSink } from '../src/index.js'

const buildNote = (size: number): string => `ledger\n${size}\n${Buffer.alloc(32).toString('base64')}\n\n— signature\n`
const reject = (status: number, code: string) => new Response(`<Error><Code>${code}</Code></Error>`, { status })

afterEach(() => {
  vi.unstubAllGlobals()
  vi.useRealTimers()
})

/** Replaces `fetch` with a store that has no conditional writes, and only version 1 of the listing, in pages of two. */
const stubBucket = ({ endpoint = 'https://s3.test', bucketUrl = 'https://s3.test/audit/', isVersioned = false } = {}) => {
  const files = new Map<string, string>()
  const list = vi.fn<(query: URLSearchParams) => Response>((query) => {
    const keys = [...files.keys()].filter((key) => key.startsWith(query.get('prefix')!) && key > (query.get('marker') ?? '')).toSorted()
    const entries = keys.slice(0, 2).map((key) => `<Contents><Key>${key}</Key></Contents>`)
    return new Response(`<ListBucketResult><IsTruncated>${keys.length > 2}</IsTruncated>${entries.join('')}</ListBucketResult>`)
  })
  vi.stubGlobal('fetch', async (url: string, { method, headers, body }) => {
    if (!url.startsWith(bucketUrl)) {
      return reject(403, 'PathStyleDomainForbidden')
    }
    const [key, query] = url.slice(bucketUrl.length).split('?')
    if (key === '') {
      return query.includes('versions') ? reject(403, 'AccessDenied') : list(new URLSearchParams(query))
    }
    if (method === 'GET') {
      return files.has(key) ? new Response(files.get(key)) : reject(404, 'NoSuchKey')
    }
    if (headers['If-None-Match']) {
      return reject(400, 'NotImplemented')
    }
    if (files.has(key) && !isVersioned) {
      return reject(403, 'AccessDenied')
    }
    files.set(key, body)
    return new Response(null, { headers: isVersioned ? { 'x-cos-version-id': '1' } : {} })
  })
  return { files, list, open: () => openCheckpointSink('s3://audit', { endpoint, region: 'r', accessKeyId: 'a', secretAccessKey: 's' }) }
}

it.each([
  ['https://s3.test', 'https://s3.test/audit/'],
  ['https://s3.test', 'https://audit.s3.test/'],
  ['https://audit.s3.test', 'https://audit.s3.test/'],
  ['https://audit.s3.test', 'https://audit.s3.test/audit/'],
])('stores and finds checkpoints with the endpoint %s if the bucket is at %s', async (endpoint, bucketUrl) => {
  const { files, open } = stubBucket({ endpoint, bucketUrl })
  for (const size of [1, 2, 3, 4, 50]) {
    await open().put(size, buildNote(size))
  }

  expect([await open().latest(true), files.get('checkpoint-50.txt')]).toEqual([buildNote(50), buildNote(50)])
})

it('lists a write-once bucket only once', async () => {
  const { list, open } = stubBucket()
  const sink = open()
  await sink.latest(false)
  for (const size of [1, 2, 3]) {
    await sink.put(size, buildNote(size))
    expect(await sink.latest(true, { mayUseCache: true })).toBe(buildNote(size))
  }

  expect(list).toHaveBeenCalledOnce()
})

it('replaces latest.txt once an hour in a bucket with versioning, and at once after a restore', async () => {
  vi.useFakeTimers({ toFake: ['performance'] })
  const { files, open } = stubBucket({ isVersioned: true })
  const sink = open()
  await sink.put(1, buildNote(1))
  await sink.put(5, buildNote(5))
  expect(files.get('latest.txt')).toBe(buildNote(1))

  vi.advanceTimersByTime(3_600_000)
  await sink.refreshCopy()
  expect(files.get('latest.txt')).toBe(buildNote(5))

  await sink.put(3, buildNote(3), 1)
  expect(files.get('latest.txt')).toBe(buildNote(3))
})

it.each(['', buildNote(27).slice(0, 20), buildNote(6)])('reports a newest checkpoint that was replaced with %j', async (content) => {
  const { files, open } = stubBucket()
  files.set('checkpoint-6.txt', buildNote(6)).set('latest.txt', buildNote(6)).set('checkpoint-27.txt', content)

  await expect(open().latest(true)).rejects.toMatchObject({ kind: 'inconsistent', message: expect.stringContaining('checkpoint-27.txt') })
})

it('does not let an older latest.txt hide a newest file with other text', async () => {
  const { files, open } = stubBucket()
  files.set('latest.txt', buildNote(6)).set('checkpoint-27.txt', 'other\n')

  expect(await open().latest(true, { origin: 'ledger' })).toBe('other\n')
})

it('reports an access key that cannot write', async () => {
  const sink = stubBucket().open()
  vi.stubGlobal('fetch', async (_, { method }) => (method === 'PUT' ? reject(403, 'AccessDenied') : new Response('')))

  await expect(sink.inspect()).rejects.toThrow('403 (AccessDenied) to a test write')
})
