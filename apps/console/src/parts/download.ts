import { formatCsvRow } from '#formats'

/** Lets the viewer keep a text as a file. */
export const download = (name: string, type: string, ...content: readonly string[]): void => {
  const link = document.createElement('a')
  link.href = URL.createObjectURL(new Blob([...content], { type }))
  link.download = name
  link.click()
  URL.revokeObjectURL(link.href)
}

/** Downloads some fields of rows as CSV with a line of names, readable by spreadsheets (UTF-8 with its mark). */
export const downloadCsv = <Row extends object>(name: string, columns: readonly (keyof Row & string)[], rows: readonly Row[]): void =>
  download(name, 'text/csv', '\uFEFF', ...[columns, ...rows.map((row) => columns.map((column) => row[column]))].map(formatCsvRow))
