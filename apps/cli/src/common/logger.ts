import { createLogger, type Logger } from '#platform/logging'
import { printError } from './run-command.js'

const printLine = (line: string): void => {
  const { msg, err } = JSON.parse(line) as { msg: string; err?: { message?: string } }
  printError(err?.message ? `${msg}: ${err.message}` : msg)
}

/** The logger that CLI commands pass to libraries. It prints each log message to stderr, followed by the message of any attached error. */
export const logger: Logger = createLogger('info', { write: printLine })
