import { encodeUtf8, joinBytes, asBytes, type Bytes } from '#audit/crypto'

/** A line of a file, without the line break. */
export interface RawLine {
  readonly bytes: Bytes
  /** False only for what stands after the last line break of a file. */
  readonly ended: boolean
}

/** Bytes. No line of an export is longer; one that is longer is not held in memory. */
const maxLine = 256 * 1024 * 1024

/**
 * The lines of an export, as the ledger wrote them: other line ends, a byte order mark, UTF-16 and blank lines at the end are what
 * editors, shells and mail make of a file, not its content.
 */
export async function* readExportLines(pieces: AsyncIterable<Uint8Array>): AsyncGenerator<RawLine> {
  let blank: RawLine[] = []
  let isBegun = false
  for await (const line of splitLines(withLineFeeds(transcodeToUtf8(pieces)))) {
    if (line.bytes.every((byte) => byte === space || byte === tab)) {
      if (blank.length < maxBlank) {
        blank.push(line)
      }
      continue
    }
    yield* blank
    blank = []
    isBegun = true
    yield line
  }
  if (!isBegun) {
    yield* blank
  }
}

const [tab, lineFeed, carriageReturn, space] = [0x09, 0x0a, 0x0d, 0x20]
/** Lines that are held in memory. More of them between others are a finding anyway. */
const maxBlank = 1_000

/** Without a byte order mark, and in UTF-8 where the mark says UTF-16. */
export async function* transcodeToUtf8(pieces: AsyncIterable<Uint8Array>): AsyncGenerator<Bytes> {
  let decoder: InstanceType<typeof TextDecoder> | undefined
  let beginning: Bytes | undefined = asBytes(new Uint8Array())
  for await (const piece of pieces) {
    let bytes = asBytes(piece)
    if (beginning) {
      bytes = joinBytes([beginning, bytes])
      beginning = bytes.length < 3 ? bytes : undefined
      if (beginning) {
        continue
      }
      const [first, second, third] = bytes
      if (first === 0xff && second === 0xfe) {
        decoder = new TextDecoder('utf-16le')
      } else if (first === 0xfe && second === 0xff) {
        decoder = new TextDecoder('utf-16be')
      } else if (first === 0xef && second === 0xbb && third === 0xbf) {
        bytes = bytes.subarray(3)
      }
    }
    yield decoder ? encodeUtf8(decoder.decode(bytes, { stream: true })) : bytes
  }
  if (beginning) {
    yield beginning
  }
  if (decoder) {
    yield encodeUtf8(decoder.decode())
  }
}

/** With a line feed for each carriage return, or several, and the line feed behind them. JSON holds none but at the end of a line. */
async function* withLineFeeds(pieces: AsyncIterable<Bytes>): AsyncGenerator<Bytes> {
  let isAfterReturn = false
  for await (const piece of pieces) {
    if (!isAfterReturn && !piece.includes(carriageReturn)) {
      yield piece
      continue
    }
    const bytes = new Uint8Array(piece.length)
    let length = 0
    for (const byte of piece) {
      const isEnd = byte === carriageReturn || byte === lineFeed
      if (!isEnd || !isAfterReturn) {
        bytes[length++] = isEnd ? lineFeed : byte
      }
      isAfterReturn = byte === carriageReturn
    }
    yield asBytes(bytes.subarray(0, length))
  }
}

/** Cuts bytes into lines, with no more in memory than the line and the piece that it is in. Reading ends in a line that is too long. */
export async function* splitLines(pieces: AsyncIterable<Uint8Array>): AsyncGenerator<RawLine> {
  let begun: Bytes[] = []
  let length = 0
  for await (const piece of pieces) {
    const bytes = asBytes(piece)
    let from = 0
    for (let at; (at = bytes.indexOf(lineFeed, from)) >= 0; from = at + 1) {
      const rest = bytes.subarray(from, at)
      yield { bytes: begun.length === 0 ? rest : joinBytes([...begun, rest]), ended: true }
      begun = []
      length = 0
    }
    // The source may use the memory of a piece again.
    if (from < bytes.length) {
      begun.push(joinBytes([bytes.subarray(from)]))
    }
    length += bytes.length - from
    if (length > maxLine) {
      break
    }
  }
  if (length > 0) {
    yield { bytes: joinBytes(begun), ended: false }
  }
}
