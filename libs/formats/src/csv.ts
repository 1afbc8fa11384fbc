/** Texts that a spreadsheet takes for a formula, also behind blanks, quotes and invisible characters. */
const formula = /^[\s"'\p{Cf}]*[=+\-@\uFF1D\uFF0B\uFF0D\uFF20|%]|^[ "']*[\t\r\n]/u

const month =
  'jan(?:uary)?|feb(?:ruary)?|mar(?:ch)?|apr(?:il)?|may|june?|july?|aug(?:ust)?|sept?(?:ember)?|oct(?:ober)?|nov(?:ember)?|dec(?:ember)?'
/** A text that a spreadsheet takes for a number, a date, a time or a truth value, and shows otherwise: `0042` would become 42. */
const misread = new RegExp(`^(?=.*\\p{Nd})(?:[\\p{Nd} \u00A0.,:/'%$€£¥()+-]|e[+-]?\\p{Nd}|[ap]m|${month})+$|^(?:true|false)$`, 'iu')
/** Excel takes no longer text in a formula. */
const maxInFormula = 255

/**
 * The content of a cell. What a spreadsheet would run begins with an apostrophe. What it would misread is written as a formula that
 * gives just that text, `="0042"`: the one form that Excel, LibreOffice and Gnumeric all show as it was.
 */
const contentOf = (text: string): string => {
  if (misread.test(text) && text.length <= maxInFormula) {
    return `="${text}"`
  }
  return formula.test(text) ? `'${text}` : text
}

/** The text that a cell was written for, by the content of the cell. */
export const decodeCsvCell = (content: string): string => {
  if (/^="[^]*"$/.test(content)) {
    return content.slice(2, -1)
  }
  return content.startsWith("'") && contentOf(content.slice(1)) === content ? content.slice(1) : content
}

/** RFC 4180: a cell with commas, quotes or line breaks stands in quotes. */
const quote = (cell: string): string => (/[",\r\n]|^\s|\s$/.test(cell) ? `"${cell.replaceAll('"', '""')}"` : cell)

/**
 * A line of CSV with its end, for programs and spreadsheets: docs/reference/export-format.md says how a program reads it.
 * @param cells texts are protected; numbers and truth values stay what they are, objects are written as JSON, and nothing as nothing
 */
export const formatCsvRow = (cells: readonly unknown[]): string => `${cells.map((cell) => quote(textOf(cell))).join(',')}\r\n`

const textOf = (cell: unknown): string => {
  if (cell === null || cell === undefined) {
    return ''
  }
  if (typeof cell === 'string') {
    return contentOf(cell)
  }
  return typeof cell === 'object' ? contentOf(JSON.stringify(cell)) : String(cell)
}
