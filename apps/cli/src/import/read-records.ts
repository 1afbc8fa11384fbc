import { isUtf8 } from 'node:buffer'
import { tryParseJson } from '#formats'
import { UserError } from '../common/run-command.js'
import { readTextChunks } from '../common/read-text.js'

export interface InputRecord {
  /** The line number, starting at 1. If the file is not line-based, this is the object's position in the file instead. */
  readonly number: number
  readonly text: string
  /** The byte offset of the end of the record. */
  readonly end: number
  /** Why the record is unreadable, or undefined if it can be read. */
  readonly why: string | undefined
}

/** The maximum size of a record. It is large enough for the largest allowed callback body, even if every character is JSON-escaped. */
const maxRecordBytes = 2 * 1024 * 1024
/** The number of bytes to retain from an oversized record, so that the user can find it in the file. */
const previewBytes = 1_000

/**
 * Collects the bytes of one record.
 * @param noun the word for a record in error messages, such as "object"
 */
const createRecordBuffer = (noun: 'line' | 'object') => {
  let chunks: Buffer[] = []
  let length = 0
  const clear = (): void => {
    chunks = []
    length = 0
  }
  return {
    clear,
    length: (): number => length,
    text: (): string => Buffer.concat(chunks).toString(),
    add: (chunk: Buffer): void => {
      // Copy the bytes, because the stream reuses its buffer.
      if (length < maxRecordBytes) {
        chunks.push(Buffer.from(chunk.subarray(0, maxRecordBytes - length)))
      }
      length += chunk.length
    },
    /** Returns the record and resets the buffer for the next one. */
    take: (): Pick<InputRecord, 'text' | 'why'> => {
      const bytes = Buffer.concat(chunks)
      const isTooLong = length > maxRecordBytes
      let why: string | undefined
      if (isTooLong) {
        why = `the ${noun} is longer than ${maxRecordBytes} bytes`
      } else if (!isUtf8(bytes)) {
        why = `the ${noun} is not valid UTF-8`
      } else if (bytes.subarray(-2).includes(0)) {
        why = `the ${noun} has zero bytes, like UTF-16 without a byte order mark. Save the file as UTF-8`
      }
      clear()
      return { text: bytes.toString('utf8', 0, isTooLong ? previewBytes : undefined), why }
    },
  }
}

const lineFeed = 0x0a
const carriageReturn = 0x0d

/**
 * Reads a file line by line. Only one line is in memory at a time, up to the size limit.
 * @param from the numbers of bytes and lines to skip
 */
export async function* readLines(file: string, from: { readonly bytes: number; readonly lines: number }): AsyncGenerator<InputRecord> {
  let { bytes: end, lines: number } = from
  const record = createRecordBuffer('line')
  const take = (): InputRecord => {
    const { text, why } = record.take()
    number += 1
    return { number, text: text.replace(/^\uFEFF|[\r\u0085]+$/g, ''), end, why }
  }
  for await (const chunk of readTextChunks(file, from.bytes)) {
    let start = 0
    for (let at; (at = chunk.indexOf(lineFeed, start)) >= 0; start = at + 1) {
      record.add(chunk.subarray(start, at))
      end += at + 1 - start
      yield take()
    }
    record.add(chunk.subarray(start))
    end += chunk.length - start
  }
  if (record.length() > 0) {
    yield take()
  }
}

/**
 * Reads a file's records in order. If the file has one JSON object per line, the records are its lines. Otherwise, they are its
 * objects, which may be in an array, pretty-printed, or concatenated.
 * @param from the numbers of bytes and records to skip
 * @throws UserError before any record is returned, if the file cannot be split into objects all the way to its end
 */
export const readRecords = async (
  file: string,
  from: { readonly bytes: number; readonly lines: number },
): Promise<AsyncIterable<InputRecord>> => {
  if (await isLineBased(file)) {
    await assertNoDocumentBelowTitle(file)
    return readLines(file, from)
  }
  if (from.lines === 0) {
    for await (const _ of readObjects(readTextChunks(file), file)) {
      // Scan the whole file first, so that a malformed file is rejected before anything is imported.
    }
  }
  return skipRecords(readObjects(readTextChunks(file), file), from.lines)
}

async function* skipRecords(objects: AsyncIterable<InputRecord>, count: number): AsyncGenerator<InputRecord> {
  for await (const object of objects) {
    if (object.number > count) {
      yield object
    }
  }
}

const isBlankOrComment = (line: string): boolean => /^\s*($|#|\/\/)/.test(line)

/** How many lines to search for the start of a JSON document. */
const maxTitleLines = 50

/**
 * Rejects a file in which other text precedes a JSON array or a pretty-printed object. Such a file would be read line by line, so only part
 * of it would be imported.
 */
const assertNoDocumentBelowTitle = async (file: string): Promise<void> => {
  let previousLine = ''
  for await (const { number, text } of readLines(file, { bytes: 0, lines: 0 })) {
    const line = text.trim()
    if (number > maxTitleLines || (line.startsWith('{') && previousLine !== '[' && tryParseJson(line) !== undefined)) {
      return
    }
    const continuesDocument = (previousLine === '[' && line.startsWith('{')) || (previousLine === '{' && line.startsWith('"'))
    if (continuesDocument && number === 2) {
      throw new UserError(`${file} is not valid JSON. Nothing was imported. To find the mistake, run: jq . ${file}`)
    }
    if (continuesDocument || (number > 1 && /^\[\s*\{/.test(line))) {
      const firstLine = continuesDocument ? number - 1 : number
      throw new UserError(
        `${file} has other text before the JSON on line ${firstLine}. Nothing was imported. Remove it with: tail -n +${firstLine} ${file} > ${file}.json`,
      )
    }
    previousLine = line
  }
}

const isLineBased = async (file: string): Promise<boolean> => {
  for await (const { text, why } of readLines(file, { bytes: 0, lines: 0 })) {
    if (isBlankOrComment(text)) {
      continue
    }
    const value = why === undefined ? tryParseJson(text) : undefined
    if (typeof value === 'object' && value !== null && !Array.isArray(value)) {
      return !recordArrayNames.some((name) => Array.isArray((value as Readonly<Record<string, unknown>>)[name]))
    }
    break
  }
  try {
    // If the first object is invalid JSON, treat the file as line-based with one broken line, so that the other lines are still imported.
    for await (const { text } of readObjects(takeFileStart(readTextChunks(file)), file)) {
      return tryParseJson(text) === undefined
    }
  } catch (error) {
    if (!(error instanceof UserError)) {
      throw error
    }
  }
  return true
}

/** Yields only the beginning of the file, stopping once there are enough bytes for the largest allowed object. */
async function* takeFileStart(chunks: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  let length = 0
  for await (const chunk of chunks) {
    yield chunk
    length += chunk.length
    if (length > maxRecordBytes) {
      return
    }
  }
}

/** Properties that contain an array of records. These are the names that CloudWatch Logs and many other APIs use. */
const recordArrayNames = ['events', 'logEvents', 'items', 'callbacks', 'records']
const recordArrayKeyPattern = new RegExp(`"(?:${recordArrayNames.join('|')})"\\s*:\\s*$`)
/** How far into a wrapper object, in bytes, to look for an array of records. The limit is approximate. */
const maxBytesBeforeArray = 100_000

const [quote, backslash, openBrace, closeBrace, openBracket, closeBracket, numberSign, slash] = Buffer.from('"\\{}[]#/')
/** The bytes allowed between objects: whitespace, commas, a byte order mark, and the line breaks U+0085, U+2028, and U+2029. */
const separatorBytes = new Set(Buffer.from(' \t\r\n,\uFEFF\u0085\u2028\u2029'))

/**
 * Yields the outermost objects, including those inside arrays. Only one object is in memory at a time. Comment lines between
 * objects are skipped.
 * @param file the file name for error messages
 * @throws UserError if the file is malformed
 */
async function* readObjects(chunks: AsyncIterable<Buffer>, file: string): AsyncGenerator<InputRecord> {
  const fail = (why: string): never => {
    const filter = outerDepth > 0 ? "-cn --stream 'fromstream(1|truncate_stream(inputs))'" : '-c .'
    const command = `jq ${filter} ${file} > ${file}.ndjson`
    throw new UserError(`${file} ${why}. Nothing was imported. Fix the file, or extract the objects before that point with: ${command}`)
  }
  let [end, number] = [0, 0]
  const record = createRecordBuffer('object')
  /** `depth` is the nesting level inside the current object. `outerDepth` counts the open brackets around that object. */
  let [depth, outerDepth] = [0, 0]
  let [isInString, isEscaped] = [false, false]
  /** The value of `outerDepth` inside the current array of records, or 0 outside of one. Properties that follow the array are skipped. */
  let recordArrayDepth = 0
  let isAfterRecordArray = false
  let isInComment = false

  for await (const chunk of chunks) {
    let start = 0
    for (let at = 0; at < chunk.length; at += 1) {
      const byte = chunk[at]!
      if (isInComment) {
        isInComment = byte !== lineFeed && byte !== carriageReturn
      } else if (isInString) {
        if (isEscaped) {
          isEscaped = false
        } else if (byte === backslash) {
          isEscaped = true
        } else if (byte === quote) {
          isInString = false
        }
      } else if (depth === 0 && (byte === numberSign || byte === slash)) {
        isInComment = true
      } else if (byte === openBrace || byte === openBracket) {
        if (isAfterRecordArray || (depth === 0 && byte === openBracket)) {
          outerDepth += 1
          continue
        }
        if (depth === 0) {
          start = at
        }
        depth += 1
        if (depth !== 2 || byte !== openBracket || record.length() > maxBytesBeforeArray) {
          continue
        }
        record.add(chunk.subarray(start, at))
        start = at
        if (!recordArrayKeyPattern.test(record.text())) {
          continue
        }
        record.clear()
        depth = 0
        outerDepth += 2
        recordArrayDepth = outerDepth
      } else if (byte === closeBrace || byte === closeBracket) {
        if (depth === 0) {
          if (outerDepth === recordArrayDepth) {
            isAfterRecordArray = true
          }
          outerDepth -= 1
          if (outerDepth < recordArrayDepth - 1) {
            recordArrayDepth = 0
            isAfterRecordArray = false
          }
          if (outerDepth < 0) {
            fail(`has an unmatched closing bracket at byte ${end + at}`)
          }
        } else if ((depth -= 1) === 0) {
          record.add(chunk.subarray(start, at + 1))
          number += 1
          yield { number, end: end + at + 1, ...record.take() }
        }
      } else {
        if (depth === 0 && !isAfterRecordArray && !separatorBytes.has(byte)) {
          fail(`contains something other than JSON objects at byte ${end + at}`)
        }
        isInString = byte === quote
      }
    }
    if (depth > 0) {
      record.add(chunk.subarray(start))
    }
    end += chunk.length
  }
  if (depth > 0 || outerDepth > 0) {
    fail('is truncated: a closing bracket is missing')
  }
}
