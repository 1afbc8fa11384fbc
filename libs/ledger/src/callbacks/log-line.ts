import { readRawJsonMembers, tryParseJson } from '#formats'
import { toUnixMs } from '#live-engine'
import { earliestPlausibleTime } from '#room'

/** A callback as a line of a log has it. */
export interface LoggedCallback {
  /** As it was received. */
  readonly body: string
  readonly command?: string | undefined
  readonly clientIp?: string | undefined
  readonly optPlatform?: string | undefined
  /** Unix milliseconds. */
  readonly receivedAt?: number | undefined
  /** The answer to the vendor's request. */
  readonly status?: number | undefined
}

type Members = readonly (readonly [name: string, value: string])[]

/** A proxy's log in a container's log in a shipper's record, and some to spare. */
const maxDepth = 6

/**
 * Finds the callback in a line of a log, by its content: its body, or an object that holds it at whatever name, as an object or as text.
 * So are nginx (`escape=json`, and its default that writes `\x22`), Docker's json-file, containerd, Fluent Bit, CloudWatch (JSON and CSV) and
 * journald read alike. The names of the fields around it say when it was received and with which query.
 * @returns undefined where there is none
 */
export const extractLoggedCallback = (line: string, depth = 0): LoggedCallback | undefined => {
  const [, before = '', json = ''] = /^([^{]{0,200}?)[",\s]{0,9}(\{[^]*\})[^}]{0,200}$/.exec(line) ?? []
  // In a cell of a CSV file each quote stands twice.
  const unquoted = json.startsWith('{""') ? json.replaceAll('""', '"') : json
  const text = tryParseJson(unquoted) === undefined ? unquoted.replace(/(?:\\x[\da-f]{2})+/gi, unescapeBytes) : unquoted
  if (depth > maxDepth || tryParseJson(text) === undefined) {
    return undefined
  }
  const members = readRawJsonMembers(text)
  const around = contextIn(members.filter((member) => !isVendorField(member)))
  const receivedAt = around.receivedAt ?? timeIn(before)
  // The body's own command counts, whatever the address says.
  const command = tryParseJson(members.find(([name]) => name === 'CallbackCommand')?.[1] ?? '')
  if (typeof command === 'string') {
    return { body: withoutShipperFields(text, members), command, receivedAt }
  }
  for (const [name, value] of members) {
    const inner = value.startsWith('"') ? (JSON.parse(value) as string) : value
    if (!inner.includes('{')) {
      continue
    }
    // The command may stand in the address alone.
    const isBody = around.command !== undefined && /body$/i.test(name) && isObject(inner)
    const found = extractLoggedCallback(inner, depth + 1) ?? (isBody ? { body: inner } : undefined)
    if (found) {
      return { ...around, receivedAt, ...defined(found), body: found.body }
    }
  }
  return undefined
}

/** True if an object has fields that a log puts around a callback: its time or its address. */
export const hasLogFields = (text: string): boolean => Object.keys(defined(contextIn(readRawJsonMembers(text)))).length > 0

const isObject = (text: string): boolean => text.trimStart().startsWith('{') && tryParseJson(text) !== undefined

const defined = (fields: object): object => Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined))

/** Names of the vendor begin with a capital, all but this one; other fields were added by a log shipper. */
const isVendorField = ([name]: Members[number]): boolean => /^[A-Z]/.test(name) || name === 'opType'

const withoutShipperFields = (text: string, members: Members): string => {
  const own = members.filter(isVendorField).map(([name, value]) => `${JSON.stringify(name)}:${value}`)
  return own.length === members.length ? text : `{${own.join(',')}}`
}

const contextIn = (members: Members): Omit<LoggedCallback, 'body'> => {
  const find = <Found>(names: RegExp, read: (value: string) => Found | undefined): Found | undefined => {
    for (const [name, value] of members) {
      const found = names.test(name) ? read(String(tryParseJson(value))) : undefined
      if (found !== undefined) {
        return found
      }
    }
    return undefined
  }
  const query = find(/^(request(_uri|_param|_url)?|uri|url|path|args|query(_string)?)$/i, queryIn)
  return {
    command: query?.get('callbackcommand') ?? query?.get('webhookcommand'),
    clientIp: query?.get('clientip') ?? find(/^(remote_addr|remote_ip|client_?ip)$/i, (value) => value || undefined),
    optPlatform: query?.get('optplatform'),
    receivedAt: find(/time|date|^msec$|^ts$/i, timeIn),
    status: find(/^(status|response)$/i, (value) => Number(value) || undefined),
  }
}

/** The query of an address, or of a whole request line, by lower-case names; undefined where there is none of the vendor's. */
const queryIn = (value: string): ReadonlyMap<string, string> | undefined => {
  const query = /(?:^|\?)([^?\s]*=[^\s]*)/.exec(value)?.[1]
  const named = new Map([...new URLSearchParams(query)].map(([name, text]) => [name.toLowerCase(), text]))
  return named.has('sdkappid') ? named : undefined
}

/** The first time in a text, as one of its words or as all of it. A duration does not count. */
const timeIn = (text: string): number | undefined =>
  [text, ...text.split(/[\s[\],]+/)].map(toUnixMs).find((time) => time !== undefined && time >= Date.parse(earliestPlausibleTime))

/** Bytes as nginx escapes them: a character beyond ASCII takes several. */
const unescapeBytes = (escaped: string): string =>
  JSON.stringify(Buffer.from(escaped.replaceAll(/\\x/gi, ''), 'hex').toString()).slice(1, -1)
