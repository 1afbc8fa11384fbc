import { parse } from 'csv-parse/sync'
import { decodeCsvCell } from '#formats'
import { byteLength, vendorLimits } from '#live-engine'
import { readTextChunks } from '../import/read-text.js'
import { printError, getErrorCode, UserError } from '../run-command.js'

const maxShown = 20

/**
 * Reads room ids, one a line or in the first column of a table; blank lines and lines that begin with `#` are skipped, and duplicates
 * count once.
 * @throws Refused naming the lines that hold no room id
 */
export const readRoomIds = async (file: string): Promise<readonly string[]> => {
  const ids = new Set<string>()
  const bad: string[] = []
  for (const { line, id } of withoutTitle(cellsIn(await textIn(file)))) {
    const flaw = checkRoomId(id)
    if (flaw === undefined) {
      ids.add(id)
    } else {
      bad.push(`  line ${line}: ${shown(id)} ${flaw}`)
    }
  }
  if (bad.length === 0 && ids.size === 0) {
    throw new UserError(`${file} holds no room id.`)
  }
  if (bad.length === 0) {
    return [...ids]
  }
  const more = bad.length > maxShown ? [`  and ${bad.length - maxShown} more`] : []
  throw new UserError([`${file}: not every line holds a room id, so nothing was begun.`, ...bad.slice(0, maxShown), ...more].join('\n'))
}

interface Cell {
  /** From 1. */
  readonly line: number
  readonly id: string
}

/** The first cell of each row; of a file that is no table, its lines. */
const cellsIn = (text: string): readonly Cell[] => {
  const lines = text.split(/\r\n|[\r\n\u0085]/)
  const table = [',', ';', '\t', '|'].map((delimiter) => rowsIn(lines.join('\n'), delimiter)).find((rows) => rows)
  if (table) {
    printError('The file is read as a table: room ids are in its first column.')
  }
  return table ?? lines.map((line, index) => ({ line: index + 1, id: line.trim() })).filter(({ id }) => id !== '' && !id.startsWith('#'))
}

/** Undefined where it is no table with this delimiter: its rows are not of one width, or it is one line or column without quotes. */
const rowsIn = (text: string, delimiter: string): readonly Cell[] | undefined => {
  try {
    const options = { delimiter, info: true, skip_empty_lines: true, trim: true, comment: '#', comment_no_infix: true }
    const rows = parse(text, options) as unknown as { info: { lines: number }; record: string[] }[]
    const width = rows[0]?.record.length ?? 0
    if (width < 2 ? !/^\s*"/m.test(text) : rows.length < 2) {
      return undefined
    }
    return rows.map(({ info, record }) => ({ line: info.lines, id: decodeCsvCell(record[0]!).trim() })).filter(({ id }) => id !== '')
  } catch {
    return undefined
  }
}

/** The title of a column is no room; it is named, since nothing else shows that a room is not called so. */
const withoutTitle = (cells: readonly Cell[]): readonly Cell[] => {
  const [first, ...others] = cells
  if (!first || others.length === 0 || !/^(live)?[ _-]?(room|房间)?[ _-]?(id|号)$|^rooms?$/i.test(first.id)) {
    return cells
  }
  printError(`Line ${first.line}, ${shown(first.id)}, is taken for the title of the column.`)
  return others
}

const textIn = async (file: string): Promise<string> => {
  try {
    // A byte order mark in front is not part of the text; bytes that are not UTF-8 would name other rooms.
    return new TextDecoder('utf-8', { fatal: true }).decode(Buffer.concat(await Array.fromAsync(readTextChunks(file))))
  } catch (error) {
    const code = getErrorCode(error)
    const why = code === 'ERR_ENCODING_INVALID_ENCODED_DATA' ? 'it is no text in UTF-8' : code
    throw new UserError(`${file} cannot be read (${why})`, { cause: error })
  }
}

const checkRoomId = (id: string): string | undefined => {
  if (/\p{Cc}/u.test(id)) {
    return 'holds control characters'
  }
  const bytes = byteLength(id)
  return bytes > vendorLimits.roomIdBytes ? `has ${bytes} bytes; the vendor allows ${vendorLimits.roomIdBytes}` : undefined
}

const shown = (id: string): string => JSON.stringify(id.length > 60 ? `${id.slice(0, 60)}…` : id)
