// The headers that a webhook sends to a receiver that needs a token. Their values are another system's credentials, so no message has one.

/**
 * The stored form of a webhook's headers. A release without headers keeps them when it moves the webhook, so they name their origin. They
 * are a list, because an erasure would take an object's key such as `account` for one of the ledger's own fields.
 */
export type CustomHeaders = {
  readonly origin: string
  readonly list: readonly HeaderEntry[]
}

/** The name is in lower case. */
export type HeaderEntry = { readonly name: string; readonly value: string }

export const customHeaderLimits = { count: 20, bytes: 8 * 1024 }
/** A token of RFC 9110, section 5.6.2. */
export const headerNamePattern = /^[\w!#$%&'*+.^`|~-]+$/
export const headerValuePattern = /^[\t -~]*$/
/** Tabs are allowed only as surrounding white space, which is removed. */
const isPrintableAscii = (value: string): boolean => headerValuePattern.test(value) && !value.trim().includes('\t')
const reservedNamePattern =
  /^(host|content-length|content-encoding|expect|connection|keep-alive|te|trailer|transfer-encoding|upgrade|proxy-.*|webhook-.*)$/i

/** Returns a validation message that names the header, or undefined if the headers are valid. */
export const validateCustomHeaders = (headers: Readonly<Record<string, unknown>>): string | undefined => {
  const seenNames = new Set<string>()
  for (const [name, value] of Object.entries(headers)) {
    const problem = findHeaderProblem(name, value, seenNames)
    if (problem !== undefined) {
      return `has ${quoteName(name)}, which ${problem}`
    }
    seenNames.add(name.toLowerCase())
  }
  const sizes = Object.entries(headers).map(([name, value]) => ({ name, bytes: name.length + String(value).trim().length }))
  const totalBytes = sizes.reduce((total, { bytes }) => total + bytes, 0)
  if (totalBytes > customHeaderLimits.bytes) {
    const [largest] = sizes.toSorted((a, b) => b.bytes - a.bytes)
    return `has ${totalBytes} bytes of names and values (limit: ${customHeaderLimits.bytes}, or 8 KiB). The largest header is ${quoteName(largest!.name)}`
  }
  return undefined
}

const findHeaderProblem = (name: string, value: unknown, seenNames: ReadonlySet<string>): string | undefined => {
  if (!headerNamePattern.test(name)) {
    return "is not a header's name. Use only letters, digits, and symbols such as - and _"
  }
  if (reservedNamePattern.test(name)) {
    return 'is reserved for the connection or the signature, and cannot be set'
  }
  if (seenNames.has(name.toLowerCase())) {
    return 'is given twice. Names must differ in more than case'
  }
  if (seenNames.size === customHeaderLimits.count) {
    return `is one too many (limit: ${customHeaderLimits.count} headers)`
  }
  if (typeof value !== 'string') {
    return 'must have a string as its value'
  }
  return isPrintableAscii(value) ? undefined : 'must have only printable ASCII characters in its value, without line breaks'
}

/** Someone may have given a whole line, or a value, as the name. So a name ends at a separator, and a long one also at a space. */
const quoteName = (name: string): string => {
  const restPattern = name.length > 20 ? /([:：=\s]).+/s : /([:：=]).+/s
  return JSON.stringify(name.replace(restPattern, '$1…').slice(0, 100))
}

/** Returns the stored form of valid headers, which are sent only to the origin of `url`. */
export const toCustomHeaders = (headers: Readonly<Record<string, string>>, url: string): CustomHeaders => ({
  origin: new URL(url).origin,
  list: Object.entries(headers)
    .map(([name, value]) => ({ name: name.toLowerCase(), value: value.trim() }))
    .toSorted((a, b) => (a.name < b.name ? -1 : 1)),
})

/** Returns the headers to send to a URL, sorted by name. There are none if they were given for another origin. */
export const getHeadersFor = ({ url, headers }: { readonly url: string; readonly headers?: CustomHeaders }): readonly HeaderEntry[] =>
  headers !== undefined && headers.origin === URL.parse(url)?.origin ? headers.list : []
