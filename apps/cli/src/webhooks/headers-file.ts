import { readFileSync } from 'node:fs'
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
  const problem = result.problem === 'repeated' ? `repeats the header ${result.name}` : 'must have the form "Name: value", on one line'
  throw new UserError(`--headers-file: line ${result.line} of ${file} ${problem}.`)
}

const readText = (file: string): string => {
  try {
    return decodeText(readFileSync(file))
  } catch (error) {
    // The message omits the path, because someone may have passed the header itself.
    // oxlint-disable-next-line preserve-caught-error -- So does the error, whose cause would have the path.
    throw new UserError(`--headers-file: the file cannot be read (${getErrorCode(error)}). Name a file with lines of "Name: value".`)
  }
}
