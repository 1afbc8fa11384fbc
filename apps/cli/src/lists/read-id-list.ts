import { FileTooLargeError } from '#files'
import { readUncompressed } from '../common/read-text.js'
import { getErrorCode, UserError } from '../common/run-command.js'
import { decodeList, type DecodedList } from './decode-list.js'
import { quoteId, UnclearListError, type IdCandidate, type IdKind } from './id-candidate.js'
import { readJsonIds } from './read-json-ids.js'
import { readTableIds } from './read-table-ids.js'

export interface ListOptions {
  /** The name of the column or field that has the IDs. */
  readonly column?: string | undefined
  /** The encoding of a file without a byte order mark. Default: UTF-8. */
  readonly encoding?: string | undefined
}

const maxReportedErrors = 20
/** It is enough for a table of half a million rooms. */
const maxListMb = 128
/** Matches Markdown code fences, which are often left in a list that was copied from a chat or a ticket. */
const codeFence = /^```\w*[ \t]*$/gm

/**
 * Reads the distinct IDs from a file. The file may contain one ID per line, a table, or JSON. Blank lines and comments are skipped.
 * @throws UserError if the file is unreadable, empty, or unclear, or if it has an invalid ID
 */
export const readIdList = async (file: string, kind: IdKind, encoding?: string): Promise<readonly IdCandidate[]> => {
  const { text, encodingHint, findMisreading } = await readListText(file, encoding)
  const entriesById = new Map<string, IdCandidate>()
  const errors: string[] = []
  for (const candidate of parseList(text.replace(codeFence, ''), file, kind, encodingHint)) {
    const { id, location } = candidate
    const problem = findMisreading(id) ?? findDamage(id) ?? kind.validate(id)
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

const parseList = (text: string, file: string, kind: IdKind, encodingHint: string | undefined): readonly IdCandidate[] => {
  try {
    return readJsonIds(text, kind) ?? readTableIds(text, kind)
  } catch (error) {
    if (!(error instanceof UnclearListError)) {
      throw error
    }
    throw new UserError([`${file}: nothing was ${kind.outcome}.`, error.message, encodingHint].filter(Boolean).join(' '))
  }
}

/** The bytes are counted as they come, because the file may be compressed. */
const readChunksWithinLimit = async (file: string): Promise<readonly Buffer[]> => {
  let size = 0
  return Array.fromAsync(readUncompressed(file), (chunk) => {
    size += chunk.length
    if (size > maxListMb * 1_000_000) {
      throw new FileTooLargeError(maxListMb)
    }
    return chunk
  })
}

const readListText = async (file: string, encoding: string | undefined): Promise<DecodedList> => {
  const chunks = await readChunksWithinLimit(file).catch((error: unknown) => {
    throw new UserError(`${file} cannot be read (${getErrorCode(error)})`, { cause: error })
  })
  const bytes = Buffer.concat(chunks)
  if (/^(504b0304|d0cf11e0)/.test(bytes.toString('hex', 0, 4))) {
    throw new UserError(`${file} is a workbook or an archive. Save the list as "CSV UTF-8".`)
  }
  return decodeList(bytes, file, encoding)
}

/** Detects an ID that was changed on its way into the file. */
const findDamage = (id: string): string | undefined => {
  if (/^\d([.,]\d+)?E\+\d+$/i.test(id)) {
    return 'is a number that a spreadsheet has rounded. Format the column as text, and enter the ID again'
  }
  return /[\u200B\u200E\u200F\u202A-\u202E\u2060\uFEFF]/.test(id) ? 'contains an invisible character. Type it again' : undefined
}
