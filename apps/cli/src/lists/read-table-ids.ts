import { parse } from 'csv-parse/sync'
import { decodeCsvCell } from '#formats'
import { printError } from '../common/run-command.js'
import { findIdColumn, isIdHeader, quoteId, UnclearListError, type IdCandidate, type IdKind } from './id-candidate.js'

interface Row {
  /** The number of the row's last line, starting at 1. */
  readonly line: number
  /** More than 1 if a quoted cell contains a line break. */
  readonly lineCount: number
  readonly cells: readonly string[]
}

interface Table {
  readonly rows: readonly Row[]
  /** Undefined for a list with one ID per line. */
  readonly delimiter?: string
}

interface Header {
  readonly rowIndex: number
  readonly column: number
}

/** Matches the `sep=` line that declares the delimiter at the top of an Excel CSV file. */
const delimiterDeclaration = /^"?sep=(.)"?[,;\t ]*$/i
const defaultDelimiters = [',', ';', '\t', '|']
/** Matches the line under the header of a Markdown or psql table, and the row count that psql prints at the end. */
const tableDecoration = /^(:?-[-+]{2,}:?|\(\d+ rows?\))$/
/** How many rows to search for the header. */
const maxTitleRows = 20

/**
 * Reads IDs from a table, or from a list with one ID per line. If no header identifies the ID column, the first column is used,
 * unless the list is strict.
 * Every skipped line that may contain a real ID is reported to the user.
 * @throws UnclearListError
 */
export const readTableIds = (text: string, kind: IdKind): readonly IdCandidate[] => {
  const lines = text.split(/\r\n|[\r\n\u0085\u2028\u2029]/)
  const [, declaredDelimiter] = delimiterDeclaration.exec(lines[0]!) ?? []
  // Replace the `sep=` line with an empty line instead of removing it, so that line numbers stay correct.
  const content = declaredDelimiter === undefined ? lines : lines.with(0, '')
  // A header whose first column is `#`, for the row number, is not a comment.
  const body = content.map((line) => line.replace(/^#(?=[,;\t])/, '"#"'))
  const table = parseTable(body, declaredDelimiter, kind)
  const totalRows = new Set(table.rows.filter(isTotalRow))
  const rows = table.rows.filter((row) => !totalRows.has(row))
  const header = findHeader(rows, kind)
  if (!header && kind.column !== undefined) {
    throw new UnclearListError(`--column must be a name in the table's header, but no column is named ${quoteId(kind.column)}.`)
  }
  const firstDataRow = header ? header.rowIndex + 1 : countTitleRows(rows)
  const column = header?.column ?? findFirstUsedColumn(rows.slice(firstDataRow))
  // The header appears more than once if several files were concatenated.
  const repeatedHeader = header && rows[header.rowIndex]!.cells[column]
  const isLayoutRow = ({ cells }: Row): boolean =>
    header !== undefined && (cells[column] === repeatedHeader || tableDecoration.test(cells[column] ?? cells[0]!))
  const dataRows = rows.slice(firstDataRow).filter((row) => !isLayoutRow(row))
  const comments = listComments(body, table)
  const headerRow = header && rows[header.rowIndex]
  const isColumnCertain = headerRow && (kind.column !== undefined || (!kind.isStrict && isIdHeader(repeatedHeader!, kind)))
  if (!isColumnCertain) {
    assertNoUnreadableIdColumn(headerRow ? [headerRow] : rows.slice(0, firstDataRow + 1), dataRows, kind)
  }
  if (kind.isStrict) {
    assertNoCommentIsData(comments, headerRow, kind)
    assertNothingIsGuessed(body, rows, dataRows, header, kind)
  }
  for (const [index, { line, cells }] of rows.slice(0, firstDataRow).entries()) {
    const content = kind.isStrict ? '' : ` (${quoteId(cells.filter((cell) => cell !== '').join(', '))})`
    printError(`Skipping line ${line}${content}, which looks like a ${index === header?.rowIndex ? 'column header' : 'title'}.`)
  }
  for (const { line } of totalRows) {
    printError(`Skipping line ${line}, which looks like a total. If it has an ID, put that ID in a file of its own.`)
  }
  for (const { line } of comments.filter(mayBeData)) {
    printError(`Skipping line ${line}, which starts with #. If it is not a comment, put its first cell in double quotes.`)
  }
  const isDecoration = ({ cells }: Row): boolean => cells.every((cell) => cell === '' || tableDecoration.test(cell))
  for (const { line } of rows.slice(firstDataRow).filter((row) => (isLayoutRow(row) || !row.cells[column]) && !isDecoration(row))) {
    printError(`Skipping line ${line}, which repeats the header or has no ${kind.noun}.`)
  }
  if (rows.some(({ cells }) => cells.length > 1)) {
    printError(`Reading the file as a table with ${kind.noun}s in ${column === 0 ? 'the first column' : `column ${column + 1}`}.`)
  }
  return dataRows.map(({ line, cells }) => ({ line, location: `line ${line}`, id: cells[column] ?? '' })).filter(({ id }) => id !== '')
}

/** Matches a line that may have more than an ID: a delimiter, aligned columns, a comment, quotes, or a list marker. */
const lineWithMarkup = /[,;，；、]|\s[\s|#]|^[|"'`“‘„«[]|^([-*•]|\d+[.)])\s/

const dateOrTimestamp = /^(\d{4}[-/.]\d\d?[-/.]\d\d?|\d\d?[-/.]\d\d?[-/.]\d{4})(T\d.*)?$/

const totalLabel =
  /^((grand |sub-?)?totals?( (count|rows|accounts|users|rooms))?|sum|summe|gesamt|[合总總小][计計]|汇总)([\s:：]+\(?\d.*|[:：])?$/i

/** Detects a spreadsheet's row of totals: a label, followed only by figures. A label without figures counts only in the last row. */
const isTotalRow = ({ cells }: Row, index: number, rows: readonly Row[]): boolean => {
  const [label = '', ...figures] = cells.filter((cell) => cell !== '')
  const isFigure = (cell: string): boolean => /^(\p{Sc}?\d|=|-$)/u.test(cell) && !dateOrTimestamp.test(cell.split(' ')[0]!)
  return index > 0 && totalLabel.test(label) && figures.every(isFigure) && (figures.length > 0 || index === rows.length - 1)
}

/** An ID may contain a space or a `|`, so these count as column separators only next to a date. */
const hasDateColumn = (entry: string): boolean => {
  const parts = entry.split(/[|\p{Zs}]/u)
  return parts.length > 1 && parts.some((part) => dateOrTimestamp.test(part))
}

/** In a Windows code page, a Chinese name decodes to replacement characters. */
const isUnreadable = (name: string): boolean => /^\P{ASCII}|\P{ASCII}$/u.test(name) && name.includes('\uFFFD')

/** Lists the columns whose name is unreadable, and that could have the IDs. Dates and row numbers are no IDs, but unreadable text can be. */
const listUnreadableIdColumns = (names: readonly string[], dataRows: readonly Row[]): readonly number[] => {
  const mayBeId = (cell = ''): boolean => cell !== '' && !dateOrTimestamp.test(cell.split(' ')[0]!)
  return names.flatMap((name, column) => {
    const values = dataRows.map(({ cells }) => cells[column])
    const isRowNumber = column === 0 && names.length > 1 && values.every((value, index) => value === String(index + 1))
    return isUnreadable(name) && !isRowNumber && values.some(mayBeId) ? [column] : []
  })
}

/** @throws UnclearListError if the IDs could be in a column whose name is unreadable */
const assertNoUnreadableIdColumn = (possibleHeaders: readonly Row[], dataRows: readonly Row[], { noun, isStrict }: IdKind): void => {
  for (const { line, cells } of possibleHeaders) {
    const [column] = listUnreadableIdColumns(cells, dataRows)
    if (column !== undefined) {
      const remedy = isStrict ? 'Select a column with an ASCII name, using --column NAME.' : `Name their column "${noun}".`
      throw new UnclearListError(`Column ${column + 1} of line ${line} cannot be read, so it is unclear where the ${noun}s are. ${remedy}`)
    }
  }
}

/** Returns the lines that start with `#` outside a quoted cell, split into cells as if they were data. */
const listComments = (lines: readonly string[], { rows, delimiter }: Table): readonly Row[] => {
  const rowLines = new Set(rows.flatMap(({ line, lineCount }) => Array.from({ length: lineCount }, (_, offset) => line - offset)))
  const split = (text: string): string[] => (delimiter === undefined ? [text] : text.replaceAll(/"[^"]*"/g, '""').split(delimiter))
  return lines.flatMap((text, index) =>
    /^\s*#/.test(text) && !rowLines.has(index + 1) ? [{ line: index + 1, lineCount: 1, cells: split(text.trimStart()) }] : [],
  )
}

/** Matches a value such as `#101` or `#DIV/0!`. A comment usually has a space after its `#`. */
const valueWithHash = /^#+[^\s#]/

const mayBeData = ({ cells }: Row): boolean => cells.length > 1 || valueWithHash.test(cells[0]!)

/** @throws UnclearListError if a comment has the form of an entry, because it may or may not have been commented out on purpose */
const assertNoCommentIsData = (comments: readonly Row[], headerRow: Row | undefined, { noun }: IdKind): void => {
  for (const { line, cells } of comments) {
    const isInTable = headerRow !== undefined && line > headerRow.line && headerRow.cells.length > 1 && cells.length > 1
    if (isInTable && (cells.length === headerRow.cells.length || valueWithHash.test(cells[0]!))) {
      throw new UnclearListError(
        `Line ${line} starts with #, but looks like a row of the table. To include it, put its first cell in double quotes. Otherwise, remove it.`,
      )
    }
    if (/^#[^\s#]+\s*$/.test(cells.join())) {
      throw new UnclearListError(`If line ${line} is a comment, add a space after the #. If it is one ${noun}, put it in double quotes.`)
    }
  }
}

/** @throws UnclearListError if a line could be read in two ways, or if a line that may have an ID would be skipped */
const assertNothingIsGuessed = (
  lines: readonly string[],
  rows: readonly Row[],
  dataRows: readonly Row[],
  header: Header | undefined,
  { noun }: IdKind,
): void => {
  const quotingHint = `If the whole line is one ${noun}, put it in double quotes.`
  const width = header ? rows[header.rowIndex]!.cells.length : 1
  const isTitle = ({ cells }: Row): boolean => /\s|列表|名单/.test(cells.join('')) || cells.length < width
  const skippedRow = rows.slice(0, header?.rowIndex ?? 0).find((row) => !isTitle(row))
  if (skippedRow) {
    throw new UnclearListError(
      `Line ${skippedRow.line} is above what looks like a header. Make "${noun}" the first line, and the only header.`,
    )
  }
  for (const { line, cells } of dataRows) {
    const id = cells[header?.column ?? 0]
    if (!id || cells.slice(width).some((cell) => cell !== '')) {
      throw new UnclearListError(`Line ${line} has no ${noun} or does not fit the header. Correct or remove that line.`)
    }
    const isQuoted = lines[line - 1]!.includes(`"${id.replaceAll('"', '""')}"`)
    if (!isQuoted && width === 1 && hasDateColumn(id)) {
      throw new UnclearListError(`Line ${line} seems to have a date next to the ${noun}. Remove the date. ${quotingHint}`)
    }
    if (!isQuoted && lineWithMarkup.test(id)) {
      throw new UnclearListError(
        `Line ${line} seems to have more than one ${noun}'s ID. Write one ID per line, add a header with a column named "${noun}", or select a column with --column NAME. ${quotingHint}`,
      )
    }
  }
}

/** Splits the lines into cells if they form a table. Otherwise, each line is one cell. Blank rows and comments are dropped. */
const parseTable = (lines: readonly string[], declaredDelimiter: string | undefined, kind: IdKind): Table => {
  const text = lines.join('\n')
  const declaredTable = declaredDelimiter === undefined ? undefined : parseCsv(text, declaredDelimiter)
  const tables = defaultDelimiters.map((delimiter) => parseCsv(text, delimiter)).filter((table) => table !== undefined)
  const hasHeaderWithColumns = ({ rows }: Table): boolean => {
    const header = findHeader(rows, kind)
    return header !== undefined && rows[header.rowIndex]!.cells.length > 1
  }
  // An ID may contain any punctuation, as in `auth0|7`, and a fragment of one ID could match another.
  const tableWithoutHeader = kind.isStrict ? undefined : tables.find(hasRegularColumns)
  const isQuotedList = ({ rows }: Table): boolean => /^\s*=?"/m.test(text) && rows.every(({ cells }) => cells.slice(1).join('') === '')
  const table = declaredTable ?? tables.find(hasHeaderWithColumns) ?? tableWithoutHeader ?? tables.find(isQuotedList)
  const toRow = (line: string, index: number): Row => ({ line: index + 1, lineCount: 1, cells: [line.trim()] })
  return table ?? { rows: lines.map(toRow).filter(({ cells: [id] }) => id !== '' && !id!.startsWith('#')) }
}

/** Returns undefined if the text is not valid CSV with this delimiter. */
const parseCsv = (text: string, delimiter: string): Table | undefined => {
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
    const records = parse(csv, options) as unknown as { info: { lines: number }; record: string[] }[]
    const rows = records
      .map(({ info, record }) => ({
        line: info.lines,
        lineCount: record.join().split('\n').length,
        cells: record.map((cell) => decodeCsvCell(cell).trim()),
      }))
      .filter(({ cells }) => cells.some((cell) => cell !== ''))
    return { rows, delimiter }
  } catch {
    return undefined
  }
}

/**
 * Returns true if the rows below any title rows form a table: at least two rows and two columns, with the same number of cells in every
 * row.
 */
const hasRegularColumns = ({ rows }: Table): boolean => {
  const dataRows = rows.slice(countTitleRows(rows))
  const width = dataRows[0]?.cells.length ?? 0
  return dataRows.length >= 2 && width >= 2 && dataRows.every(({ cells }) => cells.length === width)
}

const countFilledCells = ({ cells }: Row): number => cells.filter((cell) => cell !== '').length

/**
 * Finds the header row and the ID column. An unambiguous column name, such as `roomId`, may be in any of the first rows. An ambiguous
 * name, such as `id`, must be in the first row after any title rows, and must be followed by more rows or columns.
 */
const findHeader = (rows: readonly Row[], kind: IdKind): Header | undefined => {
  const firstRows = rows.slice(0, maxTitleRows)
  const namedRows = firstRows.filter(({ cells }) => cells.some((name) => isIdHeader(name, kind)))
  // Prefer a row with several cells. A single cell such as "Room IDs" may be the table's title rather than its header.
  const namedRow = namedRows.find((row) => countFilledCells(row) > 1) ?? namedRows[0]
  if (namedRow) {
    return { rowIndex: rows.indexOf(namedRow), column: findIdColumn(namedRow.cells, kind) }
  }
  const titleCount = countTitleRows(rows)
  // In a header of two rows, the upper row names groups of columns, and its merged cells are empty.
  const candidates = rows[titleCount]?.cells.includes('') ? [titleCount + 1, titleCount] : [titleCount]
  return candidates
    .map((rowIndex) => ({ rowIndex, column: findIdColumn(firstRows[rowIndex]?.cells ?? [], kind) }))
    .find(({ rowIndex, column }) => column >= 0 && (rowIndex < rows.length - 1 || rows[rowIndex]!.cells.length > 1))
}

/** Matches text that looks like a table's title. It looks for typical title words, because IDs may contain spaces too. */
const titleText = /^(?=.*\s).*(\b(rooms|accounts|users|list|report|export(ed)?|generated|table|sheet)\b|:\s)|列表|导出/i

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
