const listElement = /[ \t]*(?:(?:W\/)?"([^"]*)"[ \t]*)?(?:,|$)/y

/**
 * Matches the suffix that a proxy adds to an ETag when it compresses a response. Apache (mod_deflate, mod_brotli) sends `"4-gzip"`, and
 * Jetty sends `"4--gzip"`. nginx makes the tag weak instead (`W/"4"`). None of them undoes the change when the client sends the tag back.
 */
const compressionSuffix = /--?(gzip|br|zstd|deflate)$/

/**
 * Parses `If-Match` or `If-None-Match`, which is either `*` or a list of entity tags (RFC 9110, section 8.8.3).
 * @returns the tags without their quotes and compression suffixes, or undefined if the header is malformed.
 */
export const parseEntityTags = (header: string): '*' | readonly string[] | undefined => {
  if (header.trim() === '*') {
    return '*'
  }
  const tags: string[] = []
  listElement.lastIndex = 0
  while (listElement.lastIndex < header.length) {
    const match = listElement.exec(header)
    if (!match) {
      return undefined
    }
    // HTTP allows empty list elements.
    if (match[1] !== undefined) {
      tags.push(match[1].replace(compressionSuffix, ''))
    }
  }
  return tags.length > 0 ? tags : undefined
}

/**
 * Checks whether the client already has the response with this ETag.
 * @param header The value of `If-None-Match`. A malformed value never matches.
 * @param etag The current ETag, including its quotes.
 */
export const matchesIfNoneMatch = (header: string, etag: string): boolean => {
  const tags = parseEntityTags(header)
  return tags === '*' || (tags?.some((tag) => `"${tag}"` === etag) ?? false)
}
