import { XMLParser } from 'fast-xml-parser'
import type { SinkResponse } from './sink-request.js'

interface ListEntry {
  readonly Key?: string
  readonly VersionId?: string
  readonly IsLatest?: string
}

interface ListResult {
  readonly Contents?: readonly ListEntry[]
  readonly Version?: readonly ListEntry[]
  readonly IsTruncated?: string
  readonly NextContinuationToken?: string
  readonly NextMarker?: string
  readonly NextKeyMarker?: string
  readonly NextVersionIdMarker?: string
}

export interface Listing extends ListResult {
  readonly hasVersions: boolean
}

interface ObjectLockConfiguration {
  readonly ObjectLockEnabled?: string
  readonly Rule?: { readonly DefaultRetention?: { readonly Mode?: string } }
}

/** The root elements of the responses that the sink reads. */
interface S3Document {
  readonly Error?: { readonly Code?: string }
  readonly ListBucketResult?: ListResult
  readonly ListVersionsResult?: ListResult
  readonly ObjectLockConfiguration?: ObjectLockConfiguration
}

const parser = new XMLParser({
  // A key or a token is opaque, even if it looks like a number or ends with a space.
  parseTagValue: false,
  trimValues: false,
  // Also decodes character references, such as `&#43;`.
  htmlEntities: true,
  removeNSPrefix: true,
  isArray: (name) => name === 'Contents' || name === 'Version',
})

/** A body that is not complete XML, such as a proxy's error page, has none of the elements. */
export const readDocument = ({ body }: SinkResponse): S3Document => {
  try {
    return parser.parse(body.trimStart(), true) as S3Document
  } catch {
    return {}
  }
}

export const readErrorCode = (response: SinkResponse): string =>
  /^\w{1,64}$/.exec(readDocument(response).Error?.Code ?? '')?.[0] ?? 'no S3 error code'

/** Returns undefined if the response is not a listing. */
export const readListing = (response: SinkResponse): Listing | undefined => {
  const { ListVersionsResult: versions, ListBucketResult: objects } = readDocument(response)
  const listing = versions ?? objects
  return response.ok && listing !== undefined ? { ...listing, hasVersions: versions !== undefined } : undefined
}
