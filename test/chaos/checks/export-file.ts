import { closeSync, openSync, readFileSync, writeSync } from 'node:fs'

/** An export file, addressed by line number starting at 1. Lines include their newline and share a single buffer. */
export interface ExportFile {
  /** The total number of lines, including the header and footer. */
  readonly count: number
  line(number: number): Buffer
  text(number: number): string
  /** Returns the bytes from line `from` up to, but not including, line `to`. */
  between(from: number, to: number): Buffer
  readonly bytes: number
}

export const openExportFile = (file: string): ExportFile => {
  const bytes = readFileSync(file)
  const lineOffsets = [0]
  for (let offset = bytes.indexOf(10); offset >= 0 && offset + 1 < bytes.length; offset = bytes.indexOf(10, offset + 1)) {
    lineOffsets.push(offset + 1)
  }
  const offsetOfLine = (number: number): number => lineOffsets[number - 1] ?? bytes.length
  const between = (from: number, to: number): Buffer => bytes.subarray(offsetOfLine(from), offsetOfLine(to))
  return {
    count: lineOffsets.length,
    bytes: bytes.length,
    between,
    line: (number) => between(number, number + 1),
    text: (number) =>
      between(number, number + 1)
        .toString()
        .trimEnd(),
  }
}

export const writePieces = (file: string, pieces: readonly Buffer[]): void => {
  const handle = openSync(file, 'w')
  try {
    for (const piece of pieces) {
      for (let offset = 0; offset < piece.length;) {
        offset += writeSync(handle, piece, offset)
      }
    }
  } finally {
    closeSync(handle)
  }
}
