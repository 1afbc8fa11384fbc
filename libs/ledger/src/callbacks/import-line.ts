import { readRawJsonMembers, tryParseJson } from '#formats'
import { importSource, toRfc3339, toUnixMs, type RawCallback } from '#live-engine'
import { earliestPlausibleTime } from '#room'
import { hasLogFields, extractLoggedCallback, type LoggedCallback } from './log-line.js'

/** Characters of `command`, `clientIp` and `optPlatform`. */
const maxText = 1_000
/** Bytes of a body, as of one that comes live. */
const maxBodyBytes = 256 * 1024

/** A line that cannot be imported, and why: names the field and the limit, never a value. */
interface BadLine {
  readonly why: string
}

const bad = (why: string): BadLine => ({ why })
const texts = ['command', 'clientIp', 'optPlatform'] as const
const fields = ['body', 'command', 'receivedAt', 'clientIp', 'optPlatform']

/** Answers to a sender that could not prove to be the vendor. */
const refusals = [401, 403]

/**
 * Reads one line of a backfill: an object with `body`, a callback itself, or a log line that holds one. The content of
 * `body` is not checked.
 * @param now RFC 3339; a later `receivedAt` is refused
 */
export const parseImportLine = (text: string, now: string): RawCallback | BadLine => {
  const line = tryParseJson(text)
  const isOwn = isObject(line) && 'body' in line && (Object.keys(line).every((name) => fields.includes(name)) || !hasLogFields(text))
  const logged = isOwn ? undefined : extractLoggedCallback(text)
  if (logged?.status !== undefined && refusals.includes(logged.status)) {
    return bad(`the request was refused with ${logged.status}: it may not have been the vendor's`)
  }
  if (logged) {
    return checked(logged, now)
  }
  if (line === undefined) {
    return bad('the line is not JSON')
  }
  if (!isObject(line)) {
    return bad('the line must be a JSON object')
  }
  const members = new Map<string, string>()
  for (const [name, value] of readRawJsonMembers(text)) {
    if (!fields.includes(name) && !('body' in line)) {
      return bad('the line holds no callback')
    }
    if (!fields.includes(name)) {
      return bad(`${shown(name)} is not known; a line has ${fields.join(', ')}`)
    }
    if (members.has(name)) {
      return bad(`${name} comes twice`)
    }
    members.set(name, value)
  }
  const time = toUnixMs(line['receivedAt'])
  if (line['receivedAt'] !== undefined && time === undefined) {
    return bad('receivedAt must be an RFC 3339 time such as 2026-03-26T17:29:16.000Z')
  }
  // As it is written: parsed, it could lose digits.
  return checked({ ...line, receivedAt: time, body: isObject(line['body']) ? members.get('body') : line['body'] }, now)
}

/** The callback of these fields, whichever form of line they are from. */
const checked = (
  given: Partial<Record<keyof LoggedCallback, unknown>> & Pick<LoggedCallback, 'receivedAt'>,
  now: string,
): RawCallback | BadLine => {
  const receivedAt = given.receivedAt === undefined ? undefined : toRfc3339(given.receivedAt)
  if (receivedAt !== undefined && receivedAt > now) {
    return bad('receivedAt lies in the future')
  }
  if (receivedAt !== undefined && receivedAt < earliestPlausibleTime) {
    return bad('receivedAt lies before 2015')
  }
  for (const name of texts) {
    const value = given[name]
    if (value === undefined) {
      continue
    }
    if (typeof value !== 'string' || !value.isWellFormed()) {
      return bad(`${name} must be a text`)
    }
    if (value.length > maxText) {
      return bad(`${name} has ${value.length} characters; the limit is ${maxText}`)
    }
  }
  const { body } = given
  if (body === undefined) {
    return bad('body is required')
  }
  if (typeof body !== 'string') {
    return bad('body must be an object, or its text as it was received')
  }
  const bytes = Buffer.byteLength(body)
  if (bytes > maxBodyBytes) {
    return bad(`body has ${bytes} bytes; the limit is ${maxBodyBytes}`)
  }
  if (!body.isWellFormed()) {
    return bad('body holds half a surrogate pair, which no bytes can stand for')
  }
  const { command, clientIp, optPlatform } = given as LoggedCallback
  return { command, clientIp, optPlatform, receivedFrom: importSource, receivedAt, body }
}

const isObject = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null && !Array.isArray(value)

const shown = (name: string): string => JSON.stringify(name.length > 60 ? `${name.slice(0, 60)}…` : name)
