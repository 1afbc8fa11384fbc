import { readRawJsonMembers, tryParseJson } from '#formats'
import { toUnixMs } from '#live-engine'
import { earliestPlausibleTime } from '#room'

/** A callback that was extracted from a log line. */
export interface LoggedCallback {
  /** The body exactly as it was received. */
  readonly body: string
  readonly command?: string | undefined
  readonly clientIp?: string | undefined
  readonly optPlatform?: string | undefined
  /** The vendor application that sent the callback, if the log names it. */
  readonly sdkAppId?: number | undefined
  /** The timestamp as the log has it. */
  readonly receivedAt?: string | undefined
  /** The HTTP status of the response to the vendor's request. */
  readonly status?: number | undefined
}

type Members = readonly (readonly [name: string, value: string])[]

/** How deep to search for a callback in nested JSON. This allows for several wrappers, such as a proxy, a container, and a log shipper. */
const maxDepth = 6

/** Matches the application ID in a query string, or in JSON that may itself be escaped. */
const sdkAppIdPattern = /sdk_?app_?id(?:[\\"':=>[\] ]{1,9}|%3D)(\d+)/i

/**
 * Finds a callback in a log line by its content. The line can be the callback body itself, or an object with the body in any of its fields.
 * That field can hold an object or a string. This covers nginx (with `escape=json` or its default `\x22` escapes), Docker's json-file,
 * containerd, Fluent Bit, CloudWatch (JSON and CSV), and journald. The receipt time and query string are read from the surrounding fields,
 * which are recognized by their names.
 * @returns undefined if the line contains no callback
 */
export const extractLoggedCallback = (line: string, depth = 0): LoggedCallback | undefined => {
  const [, prefix = '', json = '', suffix = ''] = /^([^{]{0,1000}?)[",\s]{0,9}(\{[^]*\})([^}]{0,1000})$/.exec(line) ?? []
  const text = unescapeJson(json)
  if (depth > maxDepth || tryParseJson(text) === undefined) {
    return undefined
  }
  const members = readRawJsonMembers(text)
  const context = readLogContext(members.filter((member) => !isVendorField(member)))
  const receivedAt = context.receivedAt ?? findTimestamp(prefix)
  const findSdkAppId = (logFields: Members): number | undefined => {
    const [, digits] = sdkAppIdPattern.exec([prefix, suffix, ...logFields.map((field) => field.join('='))].join('\n')) ?? []
    return digits === undefined ? undefined : Number(digits)
  }
  // The command in the body takes precedence over the command in the URL.
  const command = tryParseJson(members.find(([name]) => name === 'CallbackCommand')?.[1] ?? '')
  if (typeof command === 'string') {
    // The vendor's own fields are not searched, because users write their text.
    const sdkAppId = findSdkAppId(members.filter((member) => !isVendorField(member) || /^sdkappid$/i.test(member[0])))
    return { body: withoutShipperFields(text, members), command, receivedAt, sdkAppId }
  }
  for (const [name, value] of members) {
    const inner = value.startsWith('"') ? (JSON.parse(value) as string) : value
    if (!inner.includes('{')) {
      continue
    }
    // If the URL specifies the callback command, the body does not have to repeat it.
    const isBody = context.command !== undefined && /body$/i.test(name) && isJsonObject(inner)
    const found = extractLoggedCallback(inner, depth + 1) ?? (isBody ? { body: inner } : undefined)
    if (found) {
      const sdkAppId = findSdkAppId(members.filter(([otherName]) => otherName !== name))
      return { ...context, receivedAt, sdkAppId, ...omitUndefined(found), body: found.body }
    }
  }
  return undefined
}

/** Removes the escaping that a log has added to a JSON object. */
const unescapeJson = (json: string): string => {
  // CSV doubles each quote inside a cell.
  const text = json.startsWith('{""') ? json.replaceAll('""', '"') : json
  if (tryParseJson(text) !== undefined) {
    return text
  }
  // A program that encodes the raw body, as PHP's `json_encode` does, logs the object as a JSON string.
  const decoded = text.includes('\\"') ? tryParseJson(`"${text}"`) : undefined
  return typeof decoded === 'string' ? unescapeJson(decoded) : text.replace(/(?:\\x[\da-f]{2})+/gi, unescapeBytes)
}

/** Returns true if a JSON object has fields that a log adds around a callback, such as a timestamp or a URL. */
export const hasLogFields = (text: string): boolean => Object.keys(omitUndefined(readLogContext(readRawJsonMembers(text)))).length > 0

const isJsonObject = (text: string): boolean => text.trimStart().startsWith('{') && tryParseJson(text) !== undefined

const omitUndefined = (fields: object): object => Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined))

/** The vendor's field names start with a capital letter, except for `opType`. Any other field was added by a log shipper. */
const isVendorField = ([name]: Members[number]): boolean => /^[A-Z]/.test(name) || name === 'opType'

const withoutShipperFields = (text: string, members: Members): string => {
  const vendorMembers = members.filter(isVendorField).map(([name, value]) => `${JSON.stringify(name)}:${value}`)
  return vendorMembers.length === members.length ? text : `{${vendorMembers.join(',')}}`
}

const readLogContext = (members: Members): Omit<LoggedCallback, 'body'> => {
  const find = <Value>(names: RegExp, read: (value: string) => Value | undefined): Value | undefined => {
    for (const [name, value] of members) {
      const found = names.test(name) ? read(String(tryParseJson(value))) : undefined
      if (found !== undefined) {
        return found
      }
    }
    return undefined
  }
  const query = find(/^(request(_uri|_param|_url)?|uri|url|path|args|query(_string)?)$/i, parseCallbackQuery)
  return {
    command: query?.get('callbackcommand') ?? query?.get('webhookcommand'),
    clientIp: query?.get('clientip') ?? find(/^(remote_addr|remote_ip|client_?ip)$/i, (value) => value || undefined),
    optPlatform: query?.get('optplatform'),
    receivedAt: find(/time|date|^msec$|^ts$/i, findTimestamp),
    status: find(/^(status|response)$/i, (value) => Number(value) || undefined),
  }
}

/**
 * Parses the query string of a URL or request line and lowercases the parameter names. Returns undefined if the request is not a vendor
 * callback.
 */
const parseCallbackQuery = (value: string): ReadonlyMap<string, string> | undefined => {
  const query = /(?:^|\?)([^?\s]*=[^\s]*)/.exec(value)?.[1]
  const parameters = new Map([...new URLSearchParams(query)].map(([name, text]) => [name.toLowerCase(), text]))
  return parameters.has('sdkappid') ? parameters : undefined
}

/**
 * Finds the first timestamp in the text, trying both the whole text and its individual words. Small numbers, such as durations, are
 * ignored.
 */
const findTimestamp = (text: string): string | undefined =>
  [text, ...text.split(/[\s[\],]+/)].find((time) => (toUnixMs(time) ?? 0) >= Date.parse(earliestPlausibleTime))

/** Decodes consecutive nginx `\xNN` escapes. They must be decoded together, because a non-ASCII character takes several bytes. */
const unescapeBytes = (escaped: string): string =>
  JSON.stringify(Buffer.from(escaped.replaceAll(/\\x/gi, ''), 'hex').toString()).slice(1, -1)
