import { escapeControlCharacters } from '#platform/settings'

/** The request cannot be carried out, for a reason that the user can remove. The message is meant for the user and holds no secret. */
export class UserError extends Error {
  override readonly name = 'Refused'
}

/** Runs a command, which returns its exit code (none: 0). @param refused exit code when it throws `Refused`; any other error is 1 */
export const runCommand = async (command: () => unknown, refused = 1): Promise<void> => {
  try {
    const exitCode = await command()
    if (typeof exitCode === 'number') {
      process.exitCode = exitCode
    }
  } catch (error) {
    reportFailure(error, error instanceof UserError ? refused : 1)
  }
}

/** Reports why a command fails, without a stack trace, and sets the exit code. */
export const reportFailure = (error: unknown, exitCode: number): void => {
  // Indentation is kept. Text from other programs may hold anything.
  const lines = (error as Error).message.split('\n').map((line) => `${/^ */.exec(line)![0]}${toSingleLine(line)}`)
  printError(lines.join('\n'))
  process.exitCode = exitCode
}

/** Work that the same command continues after an error: the message says so. A refusal would only be repeated. */
export const withResumeHint = <Result>(work: Promise<Result>): Promise<Result> =>
  work.catch((error: unknown) => {
    if (error instanceof UserError) {
      throw error
    }
    throw new Error(`${(error as Error).message}\nRun the same command again: it continues where it stopped.`, { cause: error })
  })

export const getErrorCode = (error: unknown): string => {
  const { code, name, cause } = error as { code?: unknown; name?: string; cause?: { code?: unknown } }
  return String(cause?.code ?? (typeof code === 'string' ? code : name))
}

/** Prints a result. Control characters from files, stores or answers do not reach the terminal. */
export const print = (text: string): void => void process.stdout.write(escapeControlCharacters(text))

/** The same on standard error, with a line break. */
export const printError = (message: string): void => void process.stderr.write(`${escapeControlCharacters(message)}\n`)

/** Text from outside may hold line breaks; within a line it must not. */
export const toSingleLine = (text: string): string => text.replace(/[\p{Cc}\s]+/gu, ' ').trim()

/** A table for people: one line each, the last column as long as it is. */
export const formatTable = (headings: readonly string[], rows: readonly (readonly string[])[]): string => {
  const lines = [headings, ...rows.map((row) => row.map(toSingleLine))]
  const widths = headings.map((_, column) => Math.max(...lines.map((line) => line[column]!.length)))
  const pad = (cell: string, column: number): string => cell.padEnd(widths[column]!)
  return lines.map((line) => `${line.map(pad).join('  ').trimEnd()}\n`).join('')
}
