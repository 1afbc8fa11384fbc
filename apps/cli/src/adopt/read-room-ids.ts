import { parse } from 'csv-parse/sync'
import { decodeCsvCell } from '#formats'
import { byteLength, vendorLimits } from '#live-engine'
import { readTextChunks } from '../import/read-text.js'
import { printError, getErrorCode, UserError } from '../run-command.js'

const maxReportedErrors = 20

/**
 * Reads the distinct room IDs from a file that has one per line, or from the first column of a table. Blank lines and lines that start
 * with `#` are skipped.
 * @throws UserError that lists the lines without a valid room ID
 */
export const readRoomIds = async (file: string): Promise<readonly string[]> => {
  const ids = new Set<string>()
  const errors: string[] = []
  for (const { line, id } of skipHeader(readFirstColumn(await readUtf8File(file)))) {
    const problem = checkRoomId(id)
    if (problem === undefined) {
      ids.add(id)
    } else {
      errors.push(`  line ${line}: ${quoteId(id)} ${problem}`)
    }
  }
  if (errors.length === 0 && ids.size === 0) {
    throw new UserError(`${file} contains no room IDs.`)
  }
  if (errors.length === 0) {
    return [...ids]
  }
  const overflowNote = errors.length > maxReportedErrors ? [`  and ${errors.length - maxReportedErrors} more`] : []
  throw new UserError(
    [`${file} contains invalid room IDs, so nothing was adopted:`, ...errors.slice(0, maxReportedErrors), ...overflowNote].join('\n'),
  )
}

interface Cell {
  /** The line number, starting at 1. */
  readonly line: number
  readonly id: string
}

/** Returns the first cell of each row, or the whole lines if the file is not a table. */
const readFirstColumn = (text: string): readonly Cell[] => {
  const lines = text.split(/\r\n|[\r\n\u0085]/)
  const table = [',', ';', '\t', '|'].map((delimiter) => parseTable(lines.join('\n'), delimiter)).find((rows) => rows)
  if (table) {
    printError('Reading the file as a table with room IDs in the first column.')
  }
  return table ?? lines.map((line, index) => ({ line: index + 1, id: line.trim() })).filter(({ id }) => id !== '' && !id.startsWith('#'))
}

/**
 * Parses the text as a table with this delimiter, or returns undefined if it does not look like one. To count as a table, all rows must
 * have the same number of columns. There must also be at least two rows or, if there is only one column, a quoted value.
 */
const parseTable = (text: string, delimiter: string): readonly Cell[] | undefined => {
  try {
    const options = { delimiter, info: true, skip_empty_lines: true, trim: true, comment: '#', comment_no_infix: true }
    const rows = parse(text, options) as unknown as { info: { lines: number }; record: string[] }[]
    const width = rows[0]?.record.length ?? 0
    const isTable = width < 2 ? /^\s*"/m.test(text) : rows.length >= 2
    if (!isTable) {
      return undefined
    }
    return rows.map(({ info, record }) => ({ line: info.lines, id: decodeCsvCell(record[0]!).trim() })).filter(({ id }) => id !== '')
  } catch {
    return undefined
  }
}

/** Drops the first cell if it looks like a column header. Prints a notice, because the value could be a real room ID. */
const skipHeader = (cells: readonly Cell[]): readonly Cell[] => {
  const [first, ...others] = cells
  if (!first || others.length === 0 || !/^(live)?[ _-]?(room|房间)?[ _-]?(id|号)$|^rooms?$/i.test(first.id)) {
    return cells
  }
  printError(`Skipping line ${first.line} (${quoteId(first.id)}), which looks like a column header.`)
  return others
}

const readUtf8File = async (file: string): Promise<string> => {
  try {
    // The decoder strips a byte order mark. Invalid UTF-8 is an error, because replacement characters would change the IDs.
    return new TextDecoder('utf-8', { fatal: true }).decode(Buffer.concat(await Array.fromAsync(readTextChunks(file))))
  } catch (error) {
    const code = getErrorCode(error)
    const reason = code === 'ERR_ENCODING_INVALID_ENCODED_DATA' ? 'it is not valid UTF-8' : code
    throw new UserError(`${file} cannot be read (${reason})`, { cause: error })
  }
}

const checkRoomId = (id: string): string | undefined => {
  if (/\p{Cc}/u.test(id)) {
    return 'contains control characters'
  }
  const bytes = byteLength(id)
  return bytes > vendorLimits.roomIdBytes ? `has ${bytes} bytes, but the vendor allows at most ${vendorLimits.roomIdBytes}` : undefined
}

const quoteId = (id: string): string => JSON.stringify(id.length > 60 ? `${id.slice(0, 60)}…` : id)
