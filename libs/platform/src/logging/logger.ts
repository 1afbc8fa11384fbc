import { pino, type DestinationStream, type Logger } from 'pino'
import { createToken } from '../injection/index.js'
import { escapeControlCharacters } from './escape-control-characters.js'
import { serializeError } from './serialize-error.js'

/** The injection token of the root logger. */
export const LOGGER = createToken<Logger>('LOGGER')

/** Fields of a logged object that may hold secrets. */
const secretNames = [
  'authorization',
  'Authorization',
  'cookie',
  'set-cookie',
  'usersig',
  'UserSig',
  'userSig',
  'Sign',
  'sign',
  'token',
  'Token',
  'secretKey',
  'callbackTokens',
  'callbackPathSecret',
  'previousCallbackPathSecret',
] as const

const secretParameter = /\b(usersig|sign|token|access_token|secret|password)=[^&\s"'\\]+/gi
const bearerToken = /\bBearer\s+[\w.~+/=-]+/gi
// The next two patterns find secrets in serialized JSON. A match ends at a line break or closing quote, never inside an escape sequence.
const connectionString = /((?:esdb|kurrentdb)(?:\+discover)?:\/\/)(?:[^\s"\\]|\\[^n])+/gi
const urlCredentials = /:\/\/(?:[^\s"\\/]|\\[^n])*@/g

/** Redacts secrets inside strings, such as a URL in an error message, and escapes control characters. */
const sanitizeLine = (line: string): string =>
  escapeControlCharacters(
    line
      .replace(secretParameter, '$1=[redacted]')
      .replace(bearerToken, 'Bearer [redacted]')
      .replace(connectionString, '$1[redacted]')
      .replace(urlCredentials, '://[redacted]@'),
  )

/** Converts a field path to Pino's redaction syntax, which needs brackets around a name that contains a dash. */
const toPinoPath = (path: string): string => path.replace(/\.?([\w]*-[\w-]*)$/, '["$1"]')

/**
 * Creates the root logger, which writes JSON lines. Log an error as `{ err }` to include its stack. Never log bodies, queries, or headers.
 * As a second line of defense, known secrets are redacted.
 * @param destination Where to write. Pino's default destination would bypass `makeOutputNonBlocking` and block on a full disk.
 */
export const createLogger = (level: string, destination: DestinationStream = process.stdout): Logger =>
  pino(
    {
      level,
      serializers: { err: serializeError },
      hooks: { streamWrite: sanitizeLine },
      redact: { paths: secretNames.flatMap((name) => [name, `*.${name}`, `*.*.${name}`].map(toPinoPath)), censor: '[redacted]' },
    },
    destination,
  )
