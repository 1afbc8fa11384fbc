import { readSmallFile } from '#files'
import { decodeText, findEncodingProblem, parseHeaderLines } from '#formats'
import { getErrorCode, UserError } from '../common/run-command.js'

/**
 * Reads the file of `--headers-file`.
 * @throws UserError that quotes no value
 */
export const readHeadersFile = (file: string): Readonly<Record<string, string>> => {
  const text = readText(file)
  const encodingProblem = findEncodingProblem(text.replaceAll(/^\s*#[^\0\r\n]*/gm, ''))
  if (encodingProblem) {
    throw new UserError(`--headers-file: ${file} ${encodingProblem}.`)
  }
  const result = parseHeaderLines(text)
  if ('headers' in result) {
    return result.headers
  }
  throw new UserError(`--headers-file: line ${result.line} of ${file} ${describeProblem(result)}.`)
}

const describeProblem = (result: Exclude<ReturnType<typeof parseHeaderLines>, { headers: unknown }>): string => {
  if (result.problem === 'not-a-header') {
    return 'must have the form "Name: value", on one line'
  }
  return result.problem === 'repeated'
    ? `repeats the header ${result.name}`
    : `has the header ${result.name} without a credential. Check that the variable for it was set when the file was written`
}

const readText = (file: string): string => {
  try {
    return decodeText(readSmallFile(file))
  } catch (error) {
    // The message omits the path, because someone may have passed the header itself.
    // oxlint-disable-next-line preserve-caught-error -- So does the error, whose cause would have the path.
    throw new UserError(`--headers-file: the file cannot be read (${getErrorCode(error)}). Name a file with lines of "Name: value".`)
  }
}
