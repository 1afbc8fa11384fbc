import { hash } from 'node:crypto'
import type { SinkStorage } from './listing-sink.js'
import { S3Client, type S3Request, type S3Settings } from './s3-client.js'
import { readErrorCode } from './s3-responses.js'
import { inspectBucket } from './s3-inspection.js'
import { listObjects } from './s3-listing.js'
import type { SinkResponse } from './sink-request.js'

/** Providers use their own abbreviation in place of `amz`. */
const hasVersionId = ({ headers }: SinkResponse): boolean =>
  [...headers].some(([name, value]) => /^x-\w+-version-id$/.test(name) && value !== 'null')

/** @param location `s3://BUCKET/PREFIX` */
export const createS3Storage = (location: string, settings: S3Settings): SinkStorage => {
  const client = new S3Client(location, settings)
  let keepsVersions = false

  const put = (file: string, content: string, conditions: Record<string, string> = {}): Promise<SinkResponse> => {
    // A bucket with Object Lock requires the checksum.
    const headers = { ...conditions, 'Content-Type': 'text/plain; charset=utf-8', 'Content-MD5': hash('md5', content, 'base64') }
    return client.send('PUT', { file, headers, body: content })
  }
  const assertStored = (response: SinkResponse, file: string): void => {
    // S3 confirms a write with an empty body, so anything else comes from another server.
    if (!response.ok || response.body.trim() !== '') {
      throw client.toError(response, `PUT ${file}`)
    }
    keepsVersions ||= hasVersionId(response)
  }
  const read = async (file: string, query?: S3Request['query']): Promise<string | undefined> => {
    const response = await client.send('GET', { file, query })
    if (response.status === 404 && !response.body.includes('NoSuchBucket')) {
      return undefined
    }
    if (!response.ok) {
      throw client.toError(response, `GET ${file}`)
    }
    keepsVersions ||= hasVersionId(response)
    return response.body
  }

  return {
    name: location,
    hasAtomicWrites: true,
    keepsVersions: () => keepsVersions,
    inspect: () => inspectBucket(client),
    read,
    readOriginal: async (file) => {
      const versions = await Array.fromAsync(listObjects(client, file))
      const versionId = versions.findLast((version) => version.file === file)?.hiddenVersionId
      return read(file, versionId === undefined ? {} : { versionId })
    },
    replace: async (file, content) => assertStored(await put(file, content), file),
    create: async (file, content) => {
      // Not every store supports conditional writes, and Object Lock alone lets a second version hide the first.
      if ((await read(file)) !== undefined) {
        return false
      }
      const response = await put(file, content, { 'If-None-Match': '*' })
      if (response.status === 412) {
        return false
      }
      const lacksConditions = response.status === 501 || readErrorCode(response) === 'NotImplemented'
      assertStored(lacksConditions ? await put(file, content) : response, file)
      return true
    },
    async *list() {
      for await (const { file } of listObjects(client, 'checkpoint-')) {
        yield file
      }
    },
  }
}
