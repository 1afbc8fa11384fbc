import { createLogger, type Logger } from '#platform/logging'
import { printError } from './run-command.js'

const printLine = (line: string): void => {
  const { msg, err } = JSON.parse(line) as { msg: string; err?: { message?: string } }
  printError(err?.message ? `${msg}: ${err.message}` : msg)
}

/** The logger that commands pass to the libraries. It prints only the message, and the error's message, to stderr. */
export const logger: Logger = createLogger('info', { write: printLine })
