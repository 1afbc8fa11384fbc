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
  const starts = [0]
  for (let at = bytes.indexOf(10); at >= 0 && at + 1 < bytes.length; at = bytes.indexOf(10, at + 1)) {
    starts.push(at + 1)
  }
  const startOf = (number: number): number => starts[number - 1] ?? bytes.length
  const between = (from: number, to: number): Buffer => bytes.subarray(startOf(from), startOf(to))
  return {
    count: starts.length,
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
      for (let at = 0; at < piece.length;) {
        at += writeSync(handle, piece, at)
      }
    }
  } finally {
    closeSync(handle)
  }
}
