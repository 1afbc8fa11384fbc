/** Matches strings that a spreadsheet would evaluate as a formula, even after leading whitespace, quotes, or invisible characters. */
const formulaPattern = /^[\s"'\p{Cf}]*[=+\-@\uFF1D\uFF0B\uFF0D\uFF20|%]|^[ "']*[\t\r\n]/u

const month =
  'jan(?:uary)?|feb(?:ruary)?|mar(?:ch)?|apr(?:il)?|may|june?|july?|aug(?:ust)?|sept?(?:ember)?|oct(?:ober)?|nov(?:ember)?|dec(?:ember)?'
/** Matches strings that a spreadsheet would convert to a number, date, time, or boolean. For example, `0042` would become 42. */
const autoConvertedPattern = new RegExp(
  `^(?=.*\\p{Nd})(?:[\\p{Nd} \u00A0.,:/'%$€£¥()+-]|e[+-]?\\p{Nd}|[ap]m|${month})+$|^(?:true|false)$`,
  'iu',
)
/** The longest string literal that Excel allows in a formula. */
const maxFormulaStringLength = 255

/** `spreadsheet` protects strings such as `0042` from being converted to numbers. `plain` leaves them as they are, for programs. */
export type CsvIdStyle = 'spreadsheet' | 'plain'

export interface CsvOptions {
  /** Starts the file with a byte order mark, so that Excel reads it as UTF-8. */
  readonly bom?: boolean | undefined
  /** Default: `spreadsheet`. */
  readonly ids?: CsvIdStyle | undefined
}

/** Maps each column's name to a function that reads its cell from a row. */
export type CsvColumns<Row> = Readonly<Record<string, (row: Row) => unknown>>

/**
 * Escapes a string for spreadsheets. If the string looks like a formula, it gets a leading apostrophe. If it looks like a number, date,
 * time, or boolean, it is wrapped in a formula such as `="0042"`. That is the only form that Excel, LibreOffice, and Gnumeric all display
 * unchanged.
 */
const escapeForSpreadsheet = (text: string, ids?: CsvIdStyle): string => {
  if (ids !== 'plain' && autoConvertedPattern.test(text) && text.length <= maxFormulaStringLength) {
    return `="${text}"`
  }
  return formulaPattern.test(text) ? `'${text}` : text
}

/** Recovers the original string from the content of a cell, by reversing the spreadsheet escaping. */
export const decodeCsvCell = (content: string): string => {
  if (/^="[^]*"$/.test(content)) {
    return content.slice(2, -1)
  }
  return content.startsWith("'") && escapeForSpreadsheet(content.slice(1)) === content ? content.slice(1) : content
}

/** Quotes a cell as in RFC 4180 if it contains a comma, quote, or line break, or if it starts or ends with whitespace. */
const quote = (cell: string): string => (/[",\r\n]|^\s|\s$/.test(cell) ? `"${cell.replaceAll('"', '""')}"` : cell)

/** A calendar date in the form YYYY-MM-DD. It is written without escaping, so that a spreadsheet reads it as a date. */
export class CsvDate {
  readonly date: string

  constructor(date: string) {
    this.date = date
  }
}

/**
 * Formats one CSV row, including the line ending. docs/reference/export-format.md explains how a program should read the cells.
 * @param cells Strings are escaped for spreadsheets, objects are written as JSON, and `null` and `undefined` become empty cells.
 */
export const formatCsvRow = (cells: readonly unknown[]): string => formatCsvLine(cells, 'spreadsheet')

/** Like `formatCsvRow`, with a choice of how to write IDs. */
export const formatCsvLine = (cells: readonly unknown[], ids: CsvIdStyle | undefined): string =>
  `${cells.map((cell) => quote(formatCell(cell, ids))).join(',')}\r\n`

/** Yields a header line, and then one line per row. */
export async function* writeCsvTable<Row>(
  columns: CsvColumns<Row>,
  rows: AsyncIterable<Row> | Iterable<Row>,
  options: CsvOptions = {},
): AsyncGenerator<string> {
  const cellReaders = Object.values(columns)
  yield `${options.bom ? '\uFEFF' : ''}${formatCsvRow(Object.keys(columns))}`
  for await (const row of rows) {
    yield formatCsvLine(
      cellReaders.map((readCell) => readCell(row)),
      options.ids,
    )
  }
}

const formatCell = (cell: unknown, ids: CsvIdStyle | undefined): string => {
  if (cell === null || cell === undefined) {
    return ''
  }
  if (typeof cell === 'string') {
    return escapeForSpreadsheet(cell, ids)
  }
  if (cell instanceof CsvDate) {
    return cell.date
  }
  return typeof cell === 'object' ? escapeForSpreadsheet(JSON.stringify(cell)) : String(cell)
}
