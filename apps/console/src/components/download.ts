import { formatCsvRow } from '#formats'

/** Saves text or a fetched response as a file on the user's computer. */
export const downloadText = (name: string, type: string, ...content: readonly BlobPart[]): void => {
  const link = document.createElement('a')
  link.href = URL.createObjectURL(new Blob([...content], { type }))
  link.download = name
  link.click()
  URL.revokeObjectURL(link.href)
}

/** Downloads the given columns as CSV with a header row. A UTF-8 byte order mark lets spreadsheets detect the encoding. */
export const downloadCsv = <Row extends object>(name: string, columns: readonly (keyof Row & string)[], rows: readonly Row[]): void =>
  downloadText(name, 'text/csv', '\uFEFF', [columns, ...rows.map((row) => columns.map((column) => row[column]))].map(formatCsvRow).join(''))
