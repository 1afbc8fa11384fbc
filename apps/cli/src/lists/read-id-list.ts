import { isUtf8 } from 'node:buffer'
import { FileTooLargeError } from '#files'
import { decodeText, findEncodingProblem } from '#formats'
import { readTextChunks } from '../common/read-text.js'
import { getErrorCode, UserError } from '../common/run-command.js'
import { quoteId, UnclearListError, type IdCandidate, type IdKind } from './id-candidate.js'
import { readJsonIds } from './read-json-ids.js'
import { readTableIds } from './read-table-ids.js'

const maxReportedErrors = 20
/** It is enough for a table of half a million rooms. */
const maxListMb = 128
/** Matches Markdown code fences, which are often left in a list that was copied from a chat or a ticket. */
const codeFence = /^```\w*[ \t]*$/gm

/**
 * Reads the distinct IDs from a file. The file may contain one ID per line, a table, or JSON. Blank lines and comments are skipped.
 * @throws UserError if the file is unreadable, empty, or unclear, or if it has an invalid ID
 */
export const readIdList = async (file: string, kind: IdKind): Promise<readonly IdCandidate[]> => {
  const { text, isCodePage } = await readListText(file)
  const entriesById = new Map<string, IdCandidate>()
  const errors: string[] = []
  for (const candidate of parseList(text.replace(codeFence, ''), file, kind, isCodePage)) {
    const { id, location } = candidate
    const problem = findDamage(id, isCodePage) ?? kind.validate(id)
    if (problem !== undefined) {
      const subject = kind.isStrict ? `${location[0]!.toUpperCase()}${location.slice(1)} of ${file}` : `${location}: ${quoteId(id)}`
      errors.push(`  ${subject} ${problem}`)
    } else if (!entriesById.has(id)) {
      entriesById.set(id, candidate)
    }
  }
  if (errors.length > 0) {
    const heading = `${file} contains invalid ${kind.noun}s, so nothing was ${kind.outcome}:`
    const overflowNote = errors.length > maxReportedErrors ? [`  and ${errors.length - maxReportedErrors} more`] : []
    throw new UserError([heading, ...errors.slice(0, maxReportedErrors), ...overflowNote].join('\n'))
  }
  if (entriesById.size === 0 && !kind.mayBeEmpty) {
    throw new UserError(`${file} contains no ${kind.noun}s.`)
  }
  return [...entriesById.values()]
}

const parseList = (text: string, file: string, kind: IdKind, isCodePage: boolean): readonly IdCandidate[] => {
  try {
    return readJsonIds(text, kind) ?? readTableIds(text, kind)
  } catch (error) {
    if (!(error instanceof UnclearListError)) {
      throw error
    }
    const encodingHint = isCodePage ? ' The file is not valid UTF-8, so saving it as "CSV UTF-8" may be enough.' : ''
    throw new UserError(`${file}: nothing was ${kind.outcome}. ${error.message}${encodingHint}`)
  }
}

/** The bytes are counted as they come, because the file may be compressed. */
const readChunksWithinLimit = async (file: string): Promise<readonly Buffer[]> => {
  let size = 0
  return Array.fromAsync(readTextChunks(file), (chunk) => {
    size += chunk.length
    if (size > maxListMb * 1_000_000) {
      throw new FileTooLargeError(maxListMb)
    }
    return chunk
  })
}

const readListText = async (file: string): Promise<{ readonly text: string; readonly isCodePage: boolean }> => {
  const chunks = await readChunksWithinLimit(file).catch((error: unknown) => {
    throw new UserError(`${file} cannot be read (${getErrorCode(error)})`, { cause: error })
  })
  const bytes = Buffer.concat(chunks)
  if (/^(504b0304|d0cf11e0)/.test(bytes.toString('hex', 0, 4))) {
    throw new UserError(`${file} is a workbook or an archive. Save the list as "CSV UTF-8".`)
  }
  const text = decodeText(bytes)
  if (text.includes('\0')) {
    throw new UserError(`${file} ${findEncodingProblem(text)}.`)
  }
  // Spreadsheets save CSV in the Windows code page, which the file does not name. ASCII is the same in all of them.
  return { text, isCodePage: !isUtf8(bytes) }
}

/** Detects an ID that was changed on its way into the file. */
const findDamage = (id: string, isCodePage: boolean): string | undefined => {
  if (id.includes('\uFFFD') || (isCodePage && /\P{ASCII}/u.test(id))) {
    return 'is not valid UTF-8. Save the file as "CSV UTF-8"'
  }
  if (/^\d([.,]\d+)?E\+\d+$/i.test(id)) {
    return 'is a number that a spreadsheet has rounded. Format the column as text, and enter the ID again'
  }
  return /[\u200B\u200E\u200F\u202A-\u202E\u2060\uFEFF]/.test(id) ? 'contains an invisible character. Type it again' : undefined
}
