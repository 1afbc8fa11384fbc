import { readRawJsonMembers, tryParseJson } from '#formats'
import { importedCallbackSource, lacksUtcOffset, toRfc3339, toUnixMs, type RawCallback } from '#live-engine'
import { earliestPlausibleTime } from '#room'
import { hasLogFields, extractLoggedCallback, type LoggedCallback } from './log-line.js'

/** The maximum number of characters in `command`, `clientIp`, and `optPlatform`. */
const maxFieldLength = 1_000
/** Imported callbacks have the same body size limit as callbacks received over HTTP. */
const maxBodyBytes = 256 * 1024

/** A line that cannot be imported. The reason names the invalid field and its limit. It never includes the field's value. */
interface InvalidLine {
  readonly why: string
}

const invalid = (why: string): InvalidLine => ({ why })
const stringFields = ['command', 'clientIp', 'optPlatform'] as const
const knownFields = ['body', 'command', 'receivedAt', 'clientIp', 'optPlatform']

/** The statuses that a server returns when it cannot verify that the sender is the vendor. */
const authFailureStatuses = [401, 403]

/**
 * Parses one line of an import: an object with a `body`, a bare callback, or a log line that contains a callback. The content of the body
 * is not validated here.
 * @param now the current time in RFC 3339 format. A later `receivedAt` is rejected.
 * @param sdkAppId the ledger's application. A line that names another one is rejected.
 */
export const parseImportLine = (text: string, now: string, sdkAppId?: number): RawCallback | InvalidLine => {
  const line = tryParseJson(text)
  const isNativeFormat =
    isObject(line) && 'body' in line && (Object.keys(line).every((name) => knownFields.includes(name)) || !hasLogFields(text))
  const logged = isNativeFormat ? undefined : extractLoggedCallback(text)
  if (logged?.status !== undefined && authFailureStatuses.includes(logged.status)) {
    return invalid(`the logged request was rejected with ${logged.status}, so it may not have come from the vendor`)
  }
  if (sdkAppId !== undefined && (logged?.sdkAppId ?? sdkAppId) !== sdkAppId) {
    return invalid(`SdkAppid names another application; LIVE_SDK_APP_ID is ${sdkAppId}`)
  }
  if (logged) {
    return validateCallback(logged, now)
  }
  if (line === undefined) {
    return invalid('the line is not JSON')
  }
  if (!isObject(line)) {
    return invalid('the line must be a JSON object')
  }
  const members = new Map<string, string>()
  for (const [name, value] of readRawJsonMembers(text)) {
    if (!knownFields.includes(name) && !('body' in line)) {
      return invalid('the line contains no callback')
    }
    if (!knownFields.includes(name)) {
      return invalid(`${quoteFieldName(name)} is not a known field; the allowed fields are ${knownFields.join(', ')}`)
    }
    if (members.has(name)) {
      return invalid(`${name} appears more than once`)
    }
    members.set(name, value)
  }
  if (line['receivedAt'] !== undefined && toUnixMs(line['receivedAt']) === undefined) {
    return invalid('receivedAt must be an RFC 3339 time such as 2026-03-26T17:29:16.000Z')
  }
  // Use the body's original text, because parsing can change long numbers. For example, 144115216631667826 loses its last digits.
  return validateCallback({ ...line, body: isObject(line['body']) ? members.get('body') : line['body'] }, now)
}

/** Validates the fields of a line in any format, and builds the callback. */
const validateCallback = (fields: Partial<Record<keyof LoggedCallback, unknown>>, now: string): RawCallback | InvalidLine => {
  const time = toUnixMs(fields.receivedAt)
  const receivedAt = time === undefined ? undefined : toRfc3339(time)
  const mayBeLocalTime = lacksUtcOffset(fields.receivedAt)
  if (receivedAt !== undefined && receivedAt > now) {
    return invalid(`receivedAt is in the future${mayBeLocalTime ? '. If it is local time, add its offset, such as +08:00' : ''}`)
  }
  if (receivedAt !== undefined && receivedAt < earliestPlausibleTime) {
    return invalid('receivedAt is before 2015')
  }
  for (const name of stringFields) {
    const value = fields[name]
    if (value === undefined) {
      continue
    }
    if (typeof value !== 'string' || !value.isWellFormed()) {
      return invalid(`${name} must be a string of valid Unicode`)
    }
    if (value.length > maxFieldLength) {
      return invalid(`${name} has ${value.length} characters; the limit is ${maxFieldLength}`)
    }
  }
  const { body } = fields
  if (body === undefined) {
    return invalid('body is required')
  }
  if (typeof body !== 'string') {
    return invalid('body must be an object, or a string with the original request body')
  }
  const bytes = Buffer.byteLength(body)
  if (bytes > maxBodyBytes) {
    return invalid(`body has ${bytes} bytes; the limit is ${maxBodyBytes}`)
  }
  if (!body.isWellFormed()) {
    return invalid('body contains an unpaired surrogate, which is not valid Unicode')
  }
  const { command, clientIp, optPlatform } = fields as LoggedCallback
  return {
    command,
    clientIp,
    optPlatform,
    receivedFrom: importedCallbackSource,
    receivedAt,
    ...(mayBeLocalTime && { mayBeLocalTime }),
    body,
  }
}

const isObject = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null && !Array.isArray(value)

const quoteFieldName = (name: string): string => JSON.stringify(name.length > 60 ? `${name.slice(0, 60)}…` : name)
