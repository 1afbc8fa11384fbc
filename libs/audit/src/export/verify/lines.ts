import { getBOMEncoding } from '@exodus/bytes/encoding-browser.js'
import { encodeUtf8, joinBytes, asBytes, type Bytes } from '#audit/crypto'
import { CannotVerifyError } from './input-file.js'

/** A line of a file, without the line break. */
export interface RawLine {
  readonly bytes: Bytes
  /** True if the line ended with a line break. Only the last line of a file can lack one. */
  readonly ended: boolean
}

/** The maximum line length, which bounds memory use. Lines in a valid export never exceed it. */
const maxLineMib = 256

/**
 * Reads an export's lines as the ledger wrote them. It undoes the harmless changes that editors, shells, and email make to a file:
 * different line endings, a byte order mark, UTF-16 encoding, and trailing blank lines.
 */
export async function* readExportLines(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<RawLine> {
  let blankLines: RawLine[] = []
  let hasContent = false
  for await (const line of splitLines(normalizeLineEndings(transcodeToUtf8(chunks)))) {
    if (line.bytes.every((byte) => byte === space || byte === tab)) {
      if (blankLines.length < maxBlankLines) {
        blankLines.push(line)
      }
      continue
    }
    yield* blankLines
    blankLines = []
    hasContent = true
    yield line
  }
  if (!hasContent) {
    yield* blankLines
  }
}

const [tab, lineFeed, carriageReturn, space] = [0x09, 0x0a, 0x0d, 0x20]
/**
 * The maximum number of consecutive blank lines to buffer. Any further blank lines can be dropped safely, because a single blank line
 * inside the file already fails verification.
 */
const maxBlankLines = 1_000

/** Removes a byte order mark, and converts the content to UTF-8 if the mark indicates UTF-16. UTF-8 is passed on byte for byte. */
export async function* transcodeToUtf8(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Bytes> {
  let decoder: InstanceType<typeof TextDecoder> | undefined
  let prefix: Bytes | undefined = asBytes(new Uint8Array())
  for await (const chunk of chunks) {
    let bytes = asBytes(chunk)
    if (prefix) {
      bytes = joinBytes([prefix, bytes])
      prefix = bytes.length < 3 ? bytes : undefined
      if (prefix) {
        continue
      }
      const encoding = getBOMEncoding(bytes)
      if (encoding === 'utf-8') {
        bytes = bytes.subarray(3)
      } else if (encoding) {
        decoder = new TextDecoder(encoding)
      }
    }
    yield decoder ? encodeUtf8(decoder.decode(bytes, { stream: true })) : bytes
  }
  if (prefix) {
    yield prefix
  }
  if (decoder) {
    yield encodeUtf8(decoder.decode())
  }
}

/** Converts CR, CRLF, and repeated CRs followed by LF to a single LF. In an export, a raw CR can only be part of a line ending. */
async function* normalizeLineEndings(chunks: AsyncIterable<Bytes>): AsyncGenerator<Bytes> {
  let isAfterReturn = false
  for await (const chunk of chunks) {
    if (!isAfterReturn && !chunk.includes(carriageReturn)) {
      yield chunk
      continue
    }
    const bytes = new Uint8Array(chunk.length)
    let length = 0
    for (const byte of chunk) {
      const isEnd = byte === carriageReturn || byte === lineFeed
      if (!isEnd || !isAfterReturn) {
        bytes[length++] = isEnd ? lineFeed : byte
      }
      isAfterReturn = byte === carriageReturn
    }
    yield asBytes(bytes.subarray(0, length))
  }
}

/**
 * Splits bytes into lines, keeping only the current line and chunk in memory.
 * @throws CannotVerifyError at a line that is too long
 */
export async function* splitLines(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<RawLine> {
  let partialLine: Bytes[] = []
  let length = 0
  for await (const chunk of chunks) {
    const bytes = asBytes(chunk)
    let from = 0
    for (let at; (at = bytes.indexOf(lineFeed, from)) >= 0; from = at + 1) {
      const rest = bytes.subarray(from, at)
      yield { bytes: partialLine.length === 0 ? rest : joinBytes([...partialLine, rest]), ended: true }
      partialLine = []
      length = 0
    }
    // Copy the bytes, because the source may reuse the chunk's memory.
    if (from < bytes.length) {
      partialLine.push(joinBytes([bytes.subarray(from)]))
    }
    length += bytes.length - from
    if (length > maxLineMib * 1024 * 1024) {
      throw new CannotVerifyError('line-too-long', { limit: maxLineMib })
    }
  }
  if (length > 0) {
    yield { bytes: joinBytes(partialLine), ended: false }
  }
}
