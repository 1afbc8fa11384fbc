import { createLogger, type Logger } from '#platform/logging'

export interface LogEntry {
  readonly level: number
  readonly msg: string
  readonly err?: { readonly type: string; readonly message: string; readonly stack: string }
  readonly [field: string]: unknown
}

export const silentLogger: Logger = createLogger('silent')

/** Creates the production logger with a destination that passes each parsed line to `onEntry`. */
export const createTestLogger = (onEntry: (entry: LogEntry) => unknown): Logger =>
  createLogger('trace', { write: (line) => void onEntry(JSON.parse(line) as LogEntry) })

/** Creates a logger that appends each message to `messages`, followed by the message of its error if there is one. */
export const collectMessages = (messages: string[]): Logger =>
  createTestLogger(({ msg, err }) => messages.push(err ? `${msg}: ${err.message}` : msg))
