import type { DynamicModule } from '@nestjs/common'
import { LoggerModule } from 'nestjs-pino'
import { type DestinationStream, stdSerializers } from 'pino'
import { Counter } from 'prom-client'
import { registry } from './instruments.js'
import { getDroppedLines } from './non-blocking-output.js'
import { ObserveRequests } from './observe-requests.js'
import { plainText } from './plain-text.js'

registry.registerMetric(
  new Counter({
    name: 'room_ledger_log_lines_dropped_total',
    help: 'Log lines that were dropped because their destination was full, stalled, or closed, by stream (stdout, stderr)',
    labelNames: ['stream'],
    registers: [],
    // The buffers keep their own counts, because they are created before the metrics library is loaded.
    collect() {
      this.reset()
      for (const { stream, count } of getDroppedLines()) {
        this.inc({ stream }, count)
      }
    },
  }),
)

/** Names of fields that may hold secrets in a logged object. */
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
] as const

const inText = /\b(usersig|sign|token|access_token|secret|password)=[^&\s"'\\]+/gi
const bearer = /\bBearer\s+[\w.~+/=-]+/gi

/** Blanks secrets in a line of the log, as where an error's message repeats an address, and escapes what is not plain text. */
const scrub = (line: string): string => plainText(line.replace(inText, '$1=[redacted]').replace(bearer, 'Bearer [redacted]'))

interface LoggedError {
  readonly type?: string
  readonly message?: string
  readonly stack?: string
  readonly code?: unknown
}

/** The logged part of an error. Other fields are left out: libraries attach whole requests to their errors. */
export const describeError = ({ type, message, stack, code }: LoggedError): LoggedError => ({
  ...(type !== undefined && { type }),
  ...(message !== undefined && { message }),
  ...(stack !== undefined && { stack }),
  ...(code !== undefined && { code }),
})

/**
 * JSON lines on stdout: no bodies, no queries, no headers, so no secret gets in; where code logs an object that holds one all
 * the same, it is blanked. Requests are logged at `debug`, failed ones (5xx) at `error`.
 * @param level e.g. `info`.
 * @param destination defaults to `process.stdout`. Pino's own default would bypass `makeOutputNonBlocking` and block on a full disk.
 */
export const loggingModule = (level: string, destination: DestinationStream = process.stdout): DynamicModule => {
  const options = {
    level,
    serializers: { err: stdSerializers.wrapErrorSerializer(describeError) },
    // Requests and answers are logged as they are described here.
    wrapSerializers: false,
    hooks: { streamWrite: scrub },
    redact: { paths: secretNames.flatMap((name) => [name, `*.${name}`, `*.*.${name}`].map(quoteLast)), censor: '[redacted]' },
  }
  return {
    module: ObserveRequests,
    // No route: its middleware would make a logger for each request, also where nothing is logged.
    imports: [LoggerModule.forRoot({ pinoHttp: [options, destination], forRoutes: [] })],
  }
}

/** pino's paths want brackets for names with a dash. */
const quoteLast = (path: string): string => path.replace(/\.?([\w]*-[\w-]*)$/, '["$1"]')
