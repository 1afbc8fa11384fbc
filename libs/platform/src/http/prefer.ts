/**
 * Parses a `Prefer` header (RFC 7240), such as `respond-async, wait=10`. Names are lowercased and values are unquoted. If a name is
 * repeated, the first value wins. Malformed entries are skipped, because a preference must never cause a request to fail.
 */
export const parsePreferHeader = (header: string | undefined): ReadonlyMap<string, string> => {
  const preferences = new Map<string, string>()
  for (const [entry] of (header ?? '').matchAll(/(?:"[^"]*"|[^",])+/g)) {
    const [, name = '', value = ''] = /^\s*([^\s=;]+)\s*(?:=\s*"?([^";]*))?/.exec(entry) ?? []
    if (name !== '' && !preferences.has(name.toLowerCase())) {
      preferences.set(name.toLowerCase(), value.trim())
    }
  }
  return preferences
}
