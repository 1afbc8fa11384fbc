import { hash } from 'node:crypto'
import aws4 from 'aws4'
import type { SinkStorage } from './listing-sink.js'
import { sendSinkRequest, type SinkResponse } from './sink-request.js'

export interface S3Settings {
  readonly endpoint: string
  readonly region: string
  readonly accessKeyId: string
  readonly secretAccessKey: string
}

/** Enough for a page of 1,000 keys of the maximum length. */
const maxResponseBytes = 4 * 1024 * 1024

/** These providers expect the bucket in the host name. Other servers, such as MinIO, expect it in the path. */
const virtualHostDomains = /\.(amazonaws\.com(\.cn)?|myqcloud\.com|tencentcos\.cn|aliyuncs\.com)$/

const remedies: Readonly<Record<string, string>> = {
  InvalidAccessKeyId: 'Check AUDIT_S3_ACCESS_KEY_ID',
  SignatureDoesNotMatch: 'Check AUDIT_S3_SECRET_ACCESS_KEY',
  AuthorizationHeaderMalformed: 'Check AUDIT_S3_REGION',
  PermanentRedirect: "Set AUDIT_S3_ENDPOINT to the endpoint of the bucket's region",
  NoSuchBucket: 'Create the bucket, or correct its name',
  AccessDenied: 'Allow the access key to list the bucket, and to get and put objects',
  RequestTimeTooSkewed: "Correct this machine's clock",
}

/** Returns the URL of a bucket, with a trailing slash. */
export const getBucketUrl = (endpoint: string, bucket: string): URL => {
  const url = new URL(endpoint)
  // A provider's certificate does not cover a bucket name with dots.
  if (!virtualHostDomains.test(url.hostname) || bucket.includes('.')) {
    url.pathname = `${url.pathname.replace(/\/+$/, '')}/${bucket}/`
  } else if (!url.hostname.startsWith(`${bucket}.`)) {
    url.hostname = `${bucket}.${url.hostname}`
  }
  return url
}

/** Reads the text of XML elements. Entities are not decoded, because neither error codes nor checkpoint names contain any. */
const readElements = (xml: string, element: string): string[] =>
  Array.from(xml.matchAll(new RegExp(`<${element}>([^<]*)</${element}>`, 'g')), ([, text]) => text!)

/** @param location `s3://BUCKET/PREFIX` */
export const createS3Storage = (location: string, { endpoint, region, ...credentials }: S3Settings): SinkStorage => {
  const [, bucket = '', ...segments] = location.split('/').filter((segment) => segment !== '')
  const prefix = segments.map((segment) => `${segment}/`).join('')
  const { origin, host, pathname } = getBucketUrl(endpoint, bucket)
  const toObjectPath = (file: string): string => [...segments, file].map(encodeURIComponent).join('/')

  const send = (method: string, path: string, headers: Record<string, string> = {}, body?: string): Promise<SinkResponse> => {
    const request = aws4.sign({ service: 's3', region, method, host, path: pathname + path, headers, body }, credentials)
    // `fetch` adds these two headers itself.
    const { Host: _host, 'Content-Length': _length, ...signedHeaders } = request.headers as Record<string, string>
    return sendSinkRequest(location, `${origin}${request.path}`, { method, headers: signedHeaders, body: body ?? null }, maxResponseBytes)
  }
  /** Reports only the error's code, because its message can repeat the access key. */
  const toError = ({ status, body }: SinkResponse, action: string): Error => {
    const code = readElements(body, 'Code').find((text) => /^\w{1,64}$/.test(text)) ?? 'no S3 error code'
    return new Error(
      `${location} responded with ${status} (${code}) to ${action}. ${remedies[code] ?? 'Check the store at AUDIT_S3_ENDPOINT'}`,
    )
  }
  const put = (file: string, content: string, conditions: Record<string, string> = {}): Promise<SinkResponse> => {
    // A bucket with Object Lock requires the checksum.
    const headers = { ...conditions, 'Content-Type': 'text/plain; charset=utf-8', 'Content-MD5': hash('md5', content, 'base64') }
    return send('PUT', toObjectPath(file), headers, content)
  }
  const assertStored = (response: SinkResponse, file: string): void => {
    // S3 confirms a write with an empty body, so anything else comes from another server.
    if (!response.ok || response.body.trim() !== '') {
      throw toError(response, `PUT ${file}`)
    }
  }
  const read = async (file: string): Promise<string | undefined> => {
    const response = await send('GET', toObjectPath(file))
    if (response.status === 404 && !response.body.includes('NoSuchBucket')) {
      return undefined
    }
    if (!response.ok) {
      throw toError(response, `GET ${file}`)
    }
    return response.body
  }

  return {
    name: location,
    read,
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
      assertStored(response.status === 501 ? await put(file, content) : response, file)
      return true
    },
    async *list() {
      let token: string | undefined
      do {
        const continuation = token === undefined ? '' : `&continuation-token=${encodeURIComponent(token)}`
        const response = await send('GET', `?list-type=2&delimiter=%2F&prefix=${encodeURIComponent(`${prefix}checkpoint-`)}${continuation}`)
        const [nextToken] = readElements(response.body, 'NextContinuationToken')
        const isTruncated = readElements(response.body, 'IsTruncated')[0] === 'true'
        if (!response.ok || !response.body.includes('<ListBucketResult') || (isTruncated && (!nextToken || nextToken === token))) {
          throw toError(response, 'a request to list the checkpoints')
        }
        yield* readElements(response.body, 'Key').map((key) => key.slice(key.lastIndexOf('/') + 1))
        token = isTruncated ? nextToken : undefined
      } while (token !== undefined)
    },
  }
}
