import { isUtf8 } from 'node:buffer'
import { tryParseJson } from '#formats'
import { UserError } from '../run-command.js'
import { readTextChunks } from './read-text.js'

export interface InputRecord {
  /** From 1; of a file that is not read by lines, that of the object. */
  readonly number: number
  readonly text: string
  /** Bytes from the beginning of the file to the end of the line. */
  readonly end: number
  /** Why it cannot be read. */
  readonly why: string | undefined
}

/** Bytes: enough for the longest body that is accepted, as text with every character escaped. A longer line is rejected. */
const maxLine = 2 * 1024 * 1024
/** Bytes that are kept of a line that is too long, so that it can be found. */
const shownBytes = 1_000

/** Collects the bytes of one record. @param noun for messages */
const createRecordBuffer = (noun: 'line' | 'object') => {
  let held: Buffer[] = []
  let length = 0
  const clear = (): void => {
    held = []
    length = 0
  }
  return {
    clear,
    length: (): number => length,
    text: (): string => Buffer.concat(held).toString(),
    add: (piece: Buffer): void => {
      // Copied: the stream reuses its memory.
      if (length < maxLine) {
        held.push(Buffer.from(piece.subarray(0, maxLine - length)))
      }
      length += piece.length
    },
    /** Returns the record, and begins the next one. */
    take: (): Pick<InputRecord, 'text' | 'why'> => {
      const bytes = Buffer.concat(held)
      const isTooLong = length > maxLine
      const why = isTooLong ? `the ${noun} is longer than ${maxLine} bytes` : isUtf8(bytes) ? undefined : `the ${noun} is not valid UTF-8`
      clear()
      return { text: bytes.toString('utf8', 0, isTooLong ? shownBytes : undefined), why }
    },
  }
}

const feed = 0x0a

/**
 * Reads a file line by line; memory holds one line at a time, and no more of it than a line may have.
 * @param from where to begin: bytes and lines that are done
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
    for (let at; (at = chunk.indexOf(feed, start)) >= 0; start = at + 1) {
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
 * Reads the records of a file, one after another: its lines; or, if it has no object a line, the objects in it, be they in
 * an array, printed over several lines, or one directly behind the other.
 * @param from where to begin: bytes and lines that are done
 * @throws Refused before anything is given, where objects cannot be told apart up to the end of the file
 */
export const readRecords = async (
  file: string,
  from: { readonly bytes: number; readonly lines: number },
): Promise<AsyncIterable<InputRecord>> => {
  if (await hasLines(file)) {
    return readLines(file, from)
  }
  if (from.lines === 0) {
    for await (const _ of readObjects(readTextChunks(file), file)) {
    }
  }
  return behind(readObjects(readTextChunks(file), file), from.lines)
}

async function* behind(objects: AsyncIterable<InputRecord>, last: number): AsyncGenerator<InputRecord> {
  for await (const object of objects) {
    if (object.number > last) {
      yield object
    }
  }
}

const hasLines = async (file: string): Promise<boolean> => {
  for await (const { text, why } of readLines(file, { bytes: 0, lines: 0 })) {
    if (text.trim() === '') {
      continue
    }
    const value = why === undefined ? tryParseJson(text) : undefined
    if (typeof value === 'object' && value !== null && !Array.isArray(value)) {
      return !lists.some((name) => Array.isArray((value as Readonly<Record<string, unknown>>)[name]))
    }
    break
  }
  try {
    // If the first object is none, a line is broken, and the others may be good.
    for await (const { text } of readObjects(beginningOf(readTextChunks(file)), file)) {
      return tryParseJson(text) === undefined
    }
  } catch (error) {
    if (!(error instanceof UserError)) {
      throw error
    }
  }
  return true
}

/** Enough for the longest object. */
async function* beginningOf(pieces: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  let length = 0
  for await (const piece of pieces) {
    yield piece
    length += piece.length
    if (length > maxLine) {
      return
    }
  }
}

/** Lists whose entries are read one by one: those of CloudWatch (`filter-log-events`, a subscription), and as APIs usually call them. */
const lists = ['events', 'logEvents', 'items', 'callbacks', 'records']
const beginsList = new RegExp(`"(?:${lists.join('|')})"\\s*:\\s*$`)
/** Characters in which what stands before the list has its place. */
const maxBeforeList = 100_000

const [quote, backslash, openBrace, closeBrace, openBracket, closeBracket] = Buffer.from('"\\{}[]')
/** White space, commas, a byte order mark, and the line ends U+0085, U+2028 and U+2029 may stand between objects. */
const between = new Set(Buffer.from(' \t\r\n,\uFEFF\u0085\u2028\u2029'))

/** Reads the outermost objects, whatever arrays they are in; memory holds one at a time. @param file its name, for messages @throws Refused */
async function* readObjects(pieces: AsyncIterable<Buffer>, file: string): AsyncGenerator<InputRecord> {
  const refuse = (why: string): never => {
    throw new UserError(`${file} ${why}. Nothing of it is imported: repair it there, or write one JSON object a line.`)
  }
  let [end, number] = [0, 0]
  const record = createRecordBuffer('object')
  /** Brackets that are open: within the object, and around it. */
  let [depth, around] = [0, 0]
  let [isText, isEscaped] = [false, false]
  /** Open brackets around the list that is read; 0 outside of one. The rest of its object is skipped. */
  let list = 0
  let isBehindList = false

  for await (const piece of pieces) {
    let start = 0
    for (let at = 0; at < piece.length; at += 1) {
      const byte = piece[at]!
      if (isText) {
        if (isEscaped) {
          isEscaped = false
        } else if (byte === backslash) {
          isEscaped = true
        } else if (byte === quote) {
          isText = false
        }
      } else if (byte === openBrace || byte === openBracket) {
        if (isBehindList || (depth === 0 && byte === openBracket)) {
          around += 1
          continue
        }
        if (depth === 0) {
          start = at
        }
        depth += 1
        if (depth !== 2 || byte !== openBracket || record.length() > maxBeforeList) {
          continue
        }
        record.add(piece.subarray(start, at))
        start = at
        if (!beginsList.test(record.text())) {
          continue
        }
        record.clear()
        depth = 0
        around += 2
        list = around
      } else if (byte === closeBrace || byte === closeBracket) {
        if (depth === 0) {
          if (around === list) {
            isBehindList = true
          }
          around -= 1
          if (around < list - 1) {
            ;[list, isBehindList] = [0, false]
          }
          if (around < 0) {
            refuse(`closes a bracket that was not opened, at byte ${end + at}`)
          }
        } else if ((depth -= 1) === 0) {
          record.add(piece.subarray(start, at + 1))
          number += 1
          yield { number, end: end + at + 1, ...record.take() }
        }
      } else {
        if (depth === 0 && !isBehindList && !between.has(byte)) {
          refuse(`has something else than objects at byte ${end + at}`)
        }
        isText = byte === quote
      }
    }
    if (depth > 0) {
      record.add(piece.subarray(start))
    }
    end += piece.length
  }
  if (depth > 0 || around > 0) {
    refuse('is cut off: its last bracket is not closed')
  }
}
