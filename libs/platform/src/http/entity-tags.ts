const element = /[ \t]*(?:(?:W\/)?"([^"]*)"[ \t]*)?(?:,|$)/y

/**
 * What proxies that compress make of a tag: Apache `"4-gzip"` (mod_deflate, mod_brotli), Jetty `"4--gzip"`. nginx makes it weak
 * (`W/"4"`). None of them undoes that when the client sends it back.
 */
const coding = /--?(gzip|br|zstd|deflate)$/

/**
 * Reads `If-Match` or `If-None-Match`: `*`, or a list of entity tags (RFC 9110, section 8.8.3).
 * @returns what stands between the quotes, as it was before a proxy compressed the answer; undefined for what is neither
 */
export const parseEntityTags = (header: string): '*' | readonly string[] | undefined => {
  if (header.trim() === '*') {
    return '*'
  }
  const tags: string[] = []
  element.lastIndex = 0
  while (element.lastIndex < header.length) {
    const found = element.exec(header)
    if (!found) {
      return undefined
    }
    // A list may have empty elements.
    if (found[1] !== undefined) {
      tags.push(found[1].replace(coding, ''))
    }
  }
  return tags.length > 0 ? tags : undefined
}

/**
 * Whether a client already has what the tag names.
 * @param header `If-None-Match`; one that cannot be read is as good as none.
 * @param etag as it is sent, with its quotes.
 */
export const matchesIfNoneMatch = (header: string, etag: string): boolean => {
  const known = parseEntityTags(header)
  return known === '*' || (known?.some((value) => `"${value}"` === etag) ?? false)
}
