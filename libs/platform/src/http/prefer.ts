/**
 * Reads `Prefer` (RFC 7240), e.g. `respond-async, wait=10`: names in lower case, values without quotes, of a name that comes
 * twice the first. What cannot be read is left out: a preference is never a reason to refuse.
 */
export const parsePreferHeader = (header: string | undefined): ReadonlyMap<string, string> => {
  const preferences = new Map<string, string>()
  for (const [part] of (header ?? '').matchAll(/(?:"[^"]*"|[^",])+/g)) {
    const [, name = '', value = ''] = /^\s*([^\s=;]+)\s*(?:=\s*"?([^";]*))?/.exec(part) ?? []
    if (name !== '' && !preferences.has(name.toLowerCase())) {
      preferences.set(name.toLowerCase(), value.trim())
    }
  }
  return preferences
}
