import { stringify } from 'node:querystring'
import aws4 from 'aws4'
import { readErrorCode, readListing } from './s3-responses.js'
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
const virtualHostDomains = /\.(amazonaws\.com(\.cn)?|myqcloud\.com|tencentcos\.cn|aliyuncs\.com|myhuaweicloud\.com|volces\.com)$/

/** The errors with which a server demands the bucket in the host name. */
const virtualHostCodes = ['PathStyleDomainForbidden', 'SecondLevelDomainForbidden', 'VirtualHostDomainRequired', 'InvalidPathAccess']

const remedies: Readonly<Record<string, string>> = {
  InvalidAccessKeyId: 'Check AUDIT_S3_ACCESS_KEY_ID',
  SignatureDoesNotMatch: 'Check AUDIT_S3_SECRET_ACCESS_KEY',
  AuthorizationHeaderMalformed: 'Check AUDIT_S3_REGION',
  PermanentRedirect: "Set AUDIT_S3_ENDPOINT to the endpoint of the bucket's region",
  NoSuchBucket: 'Create the bucket, or correct its name',
  AccessDenied: 'Allow the access key to list and get objects and their versions, and to put objects',
  InvalidTokenId: 'Use a permanent access key, because temporary credentials are not supported',
  RequestTimeTooSkewed: "Correct this machine's clock",
}

const toVirtualHostUrl = (endpoint: string, bucket: string): URL => {
  const url = new URL(endpoint)
  if (!url.hostname.startsWith(`${bucket}.`)) {
    url.hostname = `${bucket}.${url.hostname}`
  }
  return url
}

/** Returns the bucket URL to try first, with a trailing slash. */
export const getBucketUrl = (endpoint: string, bucket: string): URL => {
  const url = new URL(endpoint)
  // A provider's certificate does not cover a bucket name with dots.
  if (virtualHostDomains.test(url.hostname) && !bucket.includes('.')) {
    return toVirtualHostUrl(endpoint, bucket)
  }
  url.pathname = `${url.pathname.replace(/\/+$/, '')}/${bucket}/`
  return url
}

export interface S3Request {
  /** The name of a file under the sink's prefix. Without it, the request is for the bucket. */
  readonly file?: string
  readonly query?: Readonly<Record<string, string>>
  readonly headers?: Record<string, string>
  readonly body?: string
}

/** Sends signed requests to one bucket. */
export class S3Client {
  /** The start of every key. It is empty or ends with a slash. */
  readonly prefix: string
  private readonly bucket: string
  private bucketUrl: URL
  /** A host name that begins with the bucket's name is either the bucket's own host or a coincidence. */
  private isUrlAmbiguous: boolean

  /** @param location `s3://BUCKET/PREFIX` */
  constructor(
    readonly location: string,
    private readonly settings: S3Settings,
  ) {
    const [, bucket = '', ...segments] = location.split('/').filter((segment) => segment !== '')
    this.bucket = bucket
    this.prefix = segments.map((segment) => `${segment}/`).join('')
    this.bucketUrl = getBucketUrl(settings.endpoint, bucket)
    this.isUrlAmbiguous = this.bucketUrl.hostname.startsWith(`${bucket}.`) && this.bucketUrl.pathname !== '/'
  }

  async send(method: 'GET' | 'PUT', request: S3Request): Promise<SinkResponse> {
    if (this.isUrlAmbiguous) {
      this.bucketUrl = await this.findListableUrl()
      this.isUrlAmbiguous = false
    }
    const response = await this.sendTo(this.bucketUrl, method, request)
    if (response.ok || !virtualHostCodes.includes(readErrorCode(response))) {
      return response
    }
    this.bucketUrl = toVirtualHostUrl(this.settings.endpoint, this.bucket)
    return this.sendTo(this.bucketUrl, method, request)
  }

  /** Reports only the error's code, because its message can repeat the access key. */
  toError(response: SinkResponse, action: string): Error {
    const code = readErrorCode(response)
    const remedy = remedies[code] ?? 'Check the store at AUDIT_S3_ENDPOINT'
    return new Error(`${this.location} responded with ${response.status} (${code}) to ${action}. ${remedy}`)
  }

  private async findListableUrl(): Promise<URL> {
    const failures: SinkResponse[] = []
    for (const url of [this.bucketUrl, toVirtualHostUrl(this.settings.endpoint, this.bucket)]) {
      const response = await this.sendTo(url, 'GET', { query: { prefix: `${this.prefix}checkpoint-`, 'max-keys': '1' } })
      if (readListing(response)) {
        return url
      }
      failures.push(response)
    }
    throw this.toError(failures.find((response) => readErrorCode(response) in remedies) ?? failures[0]!, 'a request to list the bucket')
  }

  private sendTo({ origin, host, pathname }: URL, method: string, { file, query = {}, headers, body }: S3Request): Promise<SinkResponse> {
    const key = file === undefined ? '' : (this.prefix + file).split('/').map(encodeURIComponent).join('/')
    const search = stringify(query)
    const path = pathname + key + (search && `?${search}`)
    const { region, accessKeyId, secretAccessKey } = this.settings
    const request = aws4.sign(
      { service: 's3', region, method, host, path, headers: { ...headers }, body },
      { accessKeyId, secretAccessKey },
    )
    // `fetch` adds these two headers itself.
    const { Host: _host, 'Content-Length': _length, ...signedHeaders } = request.headers as Record<string, string>
    return sendSinkRequest(
      this.location,
      `${origin}${request.path}`,
      { method, headers: signedHeaders, body: body ?? null },
      maxResponseBytes,
    )
  }
}
