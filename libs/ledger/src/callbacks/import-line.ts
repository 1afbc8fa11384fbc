import { membersOf, tryParse } from '#formats'
import { imported, toRfc3339, toUnixMs, type SentCallback } from '#live-engine'
import { earliest } from '#room'
import { isOfLog, unwrapLine, type Logged } from './unwrap-line.js'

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
export const readImportLine = (text: string, now: string): SentCallback | BadLine => {
  const line = tryParse(text)
  const isOwn = isObject(line) && 'body' in line && (Object.keys(line).every((name) => fields.includes(name)) || !isOfLog(text))
  const logged = isOwn ? undefined : unwrapLine(text)
  if (logged) return readLogged(logged, now)
  if (line === undefined) return bad('the line is not JSON')
  if (!isObject(line)) return bad('the line must be a JSON object')
  const members = new Map<string, string>()
  for (const [name, value] of membersOf(text)) {
    if (!fields.includes(name) && !('body' in line)) return bad('the line holds no callback')
    if (!fields.includes(name)) return bad(`${shown(name)} is not known; a line has ${fields.join(', ')}`)
    if (members.has(name)) return bad(`${name} comes twice`)
    members.set(name, value)
  }
  const receivedAt = line['receivedAt'] === undefined ? undefined : readTime(line['receivedAt'])
  // As it is written: parsed, it could lose digits.
  const body = isObject(line['body']) ? members.get('body') : line['body']
  const why = checkTime(receivedAt, now) ?? checkTexts(line) ?? checkBody(body)
  if (why !== undefined) return bad(why)
  const { command, clientIp, optPlatform } = line as Readonly<Record<string, string | undefined>>
  return { command, clientIp, optPlatform, receivedFrom: imported, receivedAt: receivedAt ?? undefined, body: body as string }
}

const readLogged = ({ body, status, receivedAt: time, command, clientIp, optPlatform }: Logged, now: string): SentCallback | BadLine => {
  if (status !== undefined && refusals.includes(status))
    return bad(`the request was refused with ${status}: it may not have been the vendor's`)
  const receivedAt = time === undefined ? undefined : toRfc3339(time)
  const why = checkTime(receivedAt, now) ?? checkTexts({ command, clientIp, optPlatform }) ?? checkBody(body)
  return why === undefined ? { command, clientIp, optPlatform, receivedFrom: imported, receivedAt, body } : bad(why)
}

const readTime = (value: unknown): string | null => {
  const time = toUnixMs(value)
  return time === undefined ? null : toRfc3339(time)
}

const checkTime = (receivedAt: string | null | undefined, now: string): string | undefined => {
  if (receivedAt === undefined) return undefined
  if (receivedAt === null) return 'receivedAt must be an RFC 3339 time such as 2026-03-26T17:29:16.000Z'
  if (receivedAt > now) return 'receivedAt lies in the future'
  return receivedAt < earliest ? 'receivedAt lies before 2015' : undefined
}

const checkTexts = (line: Readonly<Record<string, unknown>>): string | undefined => {
  for (const name of texts) {
    const value = line[name]
    if (value === undefined) continue
    if (typeof value !== 'string' || !value.isWellFormed()) return `${name} must be a text`
    if (value.length > maxText) return `${name} has ${value.length} characters; the limit is ${maxText}`
  }
  return undefined
}

const checkBody = (body: unknown): string | undefined => {
  if (body === undefined) return 'body is required'
  if (typeof body !== 'string') return 'body must be an object, or its text as it was received'
  const bytes = Buffer.byteLength(body)
  if (bytes > maxBodyBytes) return `body has ${bytes} bytes; the limit is ${maxBodyBytes}`
  return body.isWellFormed() ? undefined : 'body holds half a surrogate pair, which no bytes can stand for'
}

const isObject = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null && !Array.isArray(value)

const shown = (name: string): string => JSON.stringify(name.length > 60 ? `${name.slice(0, 60)}…` : name)
