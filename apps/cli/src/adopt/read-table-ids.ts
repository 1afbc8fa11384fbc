import { parse } from 'csv-parse/sync'
import { decodeCsvCell } from '#formats'
import { printError } from '../run-command.js'
import { isAmbiguousIdHeader, isRoomIdHeader, quoteId, type IdCandidate } from './id-candidate.js'

interface Row {
  /** The line number, starting at 1. */
  readonly line: number
  readonly cells: readonly string[]
}

/** Matches the `sep=` line that declares the delimiter at the top of an Excel CSV file. */
const delimiterDeclaration = /^"?sep=(.)"?[,;\t ]*$/i
const defaultDelimiters = [',', ';', '\t', '|']
/** Matches the line under the header of a Markdown or psql table, and the row count that psql prints at the end. */
const tableDecoration = /^(:?-[-+]{2,}:?|\(\d+ rows?\))$/
/** How many rows to search for the header. */
const maxTitleRows = 20

/**
 * Reads room IDs from a table, or from a list with one ID per line. If no header identifies the room ID column, the first column is used.
 * Skipped title and header rows are reported to the user, in case they contain real room IDs.
 */
export const readTableIds = (text: string): readonly IdCandidate[] => {
  const lines = text.split(/\r\n|[\r\n\u0085\u2028\u2029]/)
  const [, declaredDelimiter] = delimiterDeclaration.exec(lines[0]!) ?? []
  // Replace the `sep=` line with an empty line instead of removing it, so that line numbers stay correct.
  const body = declaredDelimiter === undefined ? lines : lines.with(0, '')
  const rows = parseRows(body, declaredDelimiter)
  const header = findHeader(rows)
  const firstDataRow = header ? header.rowIndex + 1 : countTitleRows(rows)
  for (const [index, { line, cells }] of rows.slice(0, firstDataRow).entries()) {
    const kind = index === header?.rowIndex ? 'column header' : 'title'
    printError(`Skipping line ${line} (${quoteId(cells.filter((cell) => cell !== '').join(', '))}), which looks like a ${kind}.`)
  }
  const column = header?.column ?? findFirstUsedColumn(rows.slice(firstDataRow))
  if (rows.some(({ cells }) => cells.length > 1)) {
    printError(`Reading the file as a table with room IDs in ${column === 0 ? 'the first column' : `column ${column + 1}`}.`)
  }
  // The header appears more than once if several files were concatenated.
  const repeatedHeader = header && rows[header.rowIndex]!.cells[column]
  return rows
    .slice(firstDataRow)
    .map(({ line, cells }) => ({ location: `line ${line}`, id: cells[column] ?? '' }))
    .filter(({ id }) => id !== '' && id !== repeatedHeader && !(header && tableDecoration.test(id)))
}

/** Splits the lines into cells if they form a table. Otherwise, each line is one cell. Blank rows and comments are dropped. */
const parseRows = (lines: readonly string[], declaredDelimiter: string | undefined): readonly Row[] => {
  const text = lines.join('\n')
  const declaredTable = declaredDelimiter === undefined ? undefined : parseCsv(text, declaredDelimiter)
  const tables = defaultDelimiters.map((delimiter) => parseCsv(text, delimiter)).filter((rows) => rows !== undefined)
  const isQuotedList = (rows: readonly Row[]): boolean => /^\s*=?"/m.test(text) && rows.every(({ cells }) => cells.length === 1)
  const table = declaredTable ?? tables.find(hasHeaderWithColumns) ?? tables.find(hasRegularColumns) ?? tables.find(isQuotedList)
  const toRow = (line: string, index: number): Row => ({ line: index + 1, cells: [line.trim()] })
  return table ?? lines.map(toRow).filter(({ cells: [id] }) => id !== '' && !id!.startsWith('#'))
}

/** Returns undefined if the text is not valid CSV with this delimiter. */
const parseCsv = (text: string, delimiter: string): readonly Row[] | undefined => {
  try {
    const options = {
      delimiter,
      info: true,
      skip_empty_lines: true,
      trim: true,
      comment: '#',
      comment_no_infix: true,
      relax_column_count: true,
    }
    // Remove the leading `=` from cells such as ="0042". That notation stops spreadsheets from dropping leading zeros.
    const csv = text.replace(/(?<=^|[,;\t|])=(?="[^"]*")/gm, '')
    const rows = parse(csv, options) as unknown as { info: { lines: number }; record: string[] }[]
    return rows
      .map(({ info, record }) => ({ line: info.lines, cells: record.map((cell) => decodeCsvCell(cell).trim()) }))
      .filter(({ cells }) => cells.some((cell) => cell !== ''))
  } catch {
    return undefined
  }
}

const hasHeaderWithColumns = (rows: readonly Row[]): boolean => {
  const header = findHeader(rows)
  return header !== undefined && rows[header.rowIndex]!.cells.length > 1
}

/**
 * Returns true if the rows below any title rows form a table: at least two rows and two columns, with the same number of cells in every
 * row.
 */
const hasRegularColumns = (rows: readonly Row[]): boolean => {
  const dataRows = rows.slice(countTitleRows(rows))
  const width = dataRows[0]?.cells.length ?? 0
  return dataRows.length >= 2 && width >= 2 && dataRows.every(({ cells }) => cells.length === width)
}

const countFilledCells = ({ cells }: Row): number => cells.filter((cell) => cell !== '').length

/**
 * Finds the header row and the room ID column. An unambiguous column name, such as `roomId`, may be in any of the first rows. An ambiguous
 * name, such as `id`, must be in the first row after any title rows, and must be followed by more rows.
 */
const findHeader = (rows: readonly Row[]): { readonly rowIndex: number; readonly column: number } | undefined => {
  const findColumn = (row: Row | undefined, isHeader: (name: string) => boolean): number => row?.cells.findIndex(isHeader) ?? -1
  const firstRows = rows.slice(0, maxTitleRows)
  const namedRows = firstRows.filter((row) => findColumn(row, isRoomIdHeader) >= 0)
  // Prefer a row with several cells. A single cell such as "Room IDs" may be the table's title rather than its header.
  const namedRow = namedRows.find((row) => countFilledCells(row) > 1) ?? namedRows[0]
  if (namedRow) {
    return { rowIndex: rows.indexOf(namedRow), column: findColumn(namedRow, isRoomIdHeader) }
  }
  const rowIndex = countTitleRows(rows)
  const column = findColumn(firstRows[rowIndex], isAmbiguousIdHeader)
  return column < 0 || rowIndex === rows.length - 1 ? undefined : { rowIndex, column }
}

/** Matches text that looks like a table's title. It looks for typical title words, because room IDs may contain spaces too. */
const titleText = /^(?=.*\s).*(\b(rooms|list|report|export(ed)?|generated|table|sheet)\b|:\s)|列表|导出/i

/** Counts the title rows above a table. A title row has fewer columns than the table, or has a single cell that looks like a title. */
const countTitleRows = (rows: readonly Row[]): number => {
  const tableWidth = rows.at(-1)?.cells.length ?? 0
  const isTitle = (row: Row): boolean =>
    row.cells.length < tableWidth || (countFilledCells(row) === 1 && titleText.test(row.cells.join('')))
  const titleCount = rows.findIndex((row) => !isTitle(row))
  // If every row, or an implausible number of rows, looks like a title, treat them all as data.
  return titleCount < 0 || titleCount > maxTitleRows ? 0 : titleCount
}

/** Returns the index of the first non-empty column. A table does not have to start in a spreadsheet's first column. */
const findFirstUsedColumn = (rows: readonly Row[]): number =>
  Math.max(0, rows[0]?.cells.findIndex((_, column) => rows.some(({ cells }) => cells[column])) ?? 0)
