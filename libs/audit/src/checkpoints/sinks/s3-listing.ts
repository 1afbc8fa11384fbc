import { isDeepStrictEqual } from 'node:util'
import type { S3Client } from './s3-client.js'
import { readListing, type Listing } from './s3-responses.js'
import type { SinkResponse } from './sink-request.js'

type Query = Readonly<Record<string, string>>

export interface ListedObject {
  readonly file: string
  /** Set if a later version or a delete marker hides this version. */
  readonly hiddenVersionId: string | undefined
}

/** The statuses with which a store rejects a kind of listing that it lacks, or that the access key may not use. */
const unsupportedStatuses = [400, 403, 404, 405, 501]

/** Follows the dialect of the response, because a store may ignore the parameters that it does not know. */
const getNextPageQuery = (page: Listing): Query => {
  if (page.hasVersions) {
    const versionMarker = page.NextVersionIdMarker
    return { versions: '', 'key-marker': page.NextKeyMarker ?? '', ...(versionMarker && { 'version-id-marker': versionMarker }) }
  }
  const token = page.NextContinuationToken
  return token ? { 'list-type': '2', 'continuation-token': token } : { marker: page.NextMarker || (page.Contents?.at(-1)?.Key ?? '') }
}

/**
 * Lists the files whose names begin with `namePrefix`. If the store and the access key allow it, this includes every version of a file,
 * newest first.
 */
export async function* listObjects(client: S3Client, namePrefix: string): AsyncGenerator<ListedObject> {
  const requestPage = (query: Query): Promise<SinkResponse> =>
    client.send('GET', { query: { ...query, delimiter: '/', prefix: client.prefix + namePrefix } })
  let response = await requestPage({ versions: '' })
  const fallbacks: readonly Query[] = [{ 'list-type': '2' }, {}]
  for (const query of fallbacks) {
    if (unsupportedStatuses.includes(response.status)) {
      response = await requestPage(query)
    }
  }
  let previousQuery: Query | undefined
  for (let page = readListing(response); page; page = readListing(response)) {
    for (const { Key = '', VersionId, IsLatest } of [...(page.Version ?? []), ...(page.Contents ?? [])]) {
      // An object from before versioning was turned on has the version ID `null`.
      yield { file: Key.split('/').at(-1)!, hiddenVersionId: IsLatest === 'false' ? VersionId || 'null' : undefined }
    }
    if (page.IsTruncated !== 'true') {
      return
    }
    const query = getNextPageQuery(page)
    if (isDeepStrictEqual(query, previousQuery)) {
      break
    }
    previousQuery = query
    response = await requestPage(query)
  }
  throw client.toError(response, 'a request to list the checkpoints')
}
