import { escapeControlCharacters, invalidSettingsExitCode } from '#platform/settings'

/** An error that the user can fix. Its message is shown to the user and must not contain secrets. */
export class UserError extends Error {
  override readonly name = 'UserError'
}

/**
 * Runs a command and sets the exit code that it returns, or 0 if it returns none.
 * @param userErrorExitCode the exit code for a `UserError`. A ledger that a restore has marked exits with code 78, and any
 * other error with code 1.
 */
export const runCommand = async (command: () => unknown, userErrorExitCode = 1): Promise<void> => {
  try {
    const exitCode = await command()
    if (typeof exitCode === 'number') {
      process.exitCode = exitCode
    }
  } catch (error) {
    const exitCode = error instanceof UserError ? userErrorExitCode : 1
    reportFailure(error, isCausedByRestoreMark(error) ? invalidSettingsExitCode : exitCode)
  }
}

/** Recognizes `RestoreMarkError` by its property, because most commands do not load the ledger's code. */
const isCausedByRestoreMark = (error: unknown): boolean =>
  error instanceof Error && ('isRestoreMark' in error || isCausedByRestoreMark(error.cause))

/** Prints an error's message without a stack trace, and sets the exit code. */
export const reportFailure = (error: unknown, exitCode: number): void => {
  // Sanitize each line but keep its indentation, because the message may include text from other programs.
  const lines = (error as Error).message.split('\n').map((line) => `${/^ */.exec(line)![0]}${toSingleLine(line)}`)
  printError(lines.join('\n'))
  process.exitCode = exitCode
}

export const resumeHint = 'Run the same command again to resume where it stopped.'

/**
 * If `work` fails, tells the user to rerun the command to resume. A `UserError` gets no such hint, because rerunning would cause the same
 * error.
 */
export const withResumeHint = <Result>(work: Promise<Result>): Promise<Result> =>
  work.catch((error: unknown) => {
    if (error instanceof UserError) {
      throw error
    }
    throw new Error(`${(error as Error).message}\n${resumeHint}`, { cause: error })
  })

/** Returns a short identifier for an error, such as `ENOENT`, or the error's name if it has no code. */
export const getErrorCode = (error: unknown): string => {
  const { code, name, cause } = error as { code?: unknown; name?: string; cause?: { code?: unknown } }
  return String(cause?.code ?? (typeof code === 'string' ? code : name))
}

/** Writes to standard output. Control characters are escaped, because the text may come from files, stores, or responses. */
export const print = (text: string): void => void process.stdout.write(escapeControlCharacters(text))

/** Writes a line to standard error, with control characters escaped. */
export const printError = (message: string): void => void process.stderr.write(`${escapeControlCharacters(message)}\n`)

/** Collapses line breaks, control characters, and repeated whitespace, so that untrusted text fits on one line. */
export const toSingleLine = (text: string): string => text.replace(/[\p{Cc}\s]+/gu, ' ').trim()

/** Formats a count with a regular noun, such as "1 room" or "2 rooms". */
export const formatCount = (count: number, noun: string): string => `${count} ${noun}${count === 1 ? '' : 's'}`

/** Formats a table with aligned columns and one line per row. The last column is not padded. */
export const formatTable = (headings: readonly string[], rows: readonly (readonly string[])[]): string => {
  const lines = [headings, ...rows.map((row) => row.map(toSingleLine))]
  const widths = headings.map((_, column) => Math.max(...lines.map((line) => line[column]!.length)))
  const pad = (cell: string, column: number): string => cell.padEnd(widths[column]!)
  return lines.map((line) => `${line.map(pad).join('  ').trimEnd()}\n`).join('')
}
