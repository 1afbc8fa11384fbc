import { decodeStrictBase64, hashSize } from '#audit/verify'
import { parseErasureRecord } from '../filter.js'
import type { ExportRow } from '../format.js'
import type { VerifierMessage } from './messages.js'

/** Days that have a sentence of their own in a verdict. */
const maxDays = 10

/** Finds the record of each erased event. It comes later in the log, and commits to what is left of the event. */
export const createErasureTracker = () => {
  const lines = createErasedLineTable()
  /** Erased events by the day on which the erasure was recorded. */
  const days = new Map<string, number>()
  return {
    /** @param hash SHA-256 of the content, as canonical JSON */
    addErased: (line: number, hash: Uint8Array): void => lines.add(hash, line),
    addRecord: (content: ExportRow['content']): void => {
      const record = parseErasureRecord(content)
      if (!record) {
        return
      }
      const hashes = record.remains.map((hash) => decodeStrictBase64(String(hash)))
      const count = hashes.filter((hash) => hash?.length === hashSize && lines.settle(hash)).length
      const day = String(content.metadata['recordedAt']).slice(0, 10)
      if (count > 0) {
        days.set(day, (days.get(day) ?? 0) + count)
      }
    },
    /** Lines of erased events that no record names, in order. */
    withoutRecord: () => lines.unsettled(),
    /** How many events were erased, and when. */
    notes: (): VerifierMessage[] => {
      const all = [...days].toSorted(([a], [b]) => (a < b ? -1 : 1))
      const [before, recent] = [all.slice(0, -maxDays), all.slice(-maxDays)]
      const countBefore = before.reduce((sum, [, count]) => sum + count, 0)
      return [
        ...(countBefore > 0 ? [{ code: 'erased-before', values: { count: countBefore, date: recent[0]![0] } } as const] : []),
        ...recent.map(([date, count]) => ({ code: 'erased', values: { count, date } }) as const),
      ]
    },
  }
}

/** Numbers of 32 bits in a SHA-256. */
const words = 8
/** How full the table may be before it grows by half. */
const maxFilled = 0.8

/**
 * Remembers the lines of erased events by the hash of what is left of them, until a record is found that names it. Each takes 45
 * to 68 bytes, where a `Map` takes over 200: retention may have emptied most of a ledger.
 */
export const createErasedLineTable = () => {
  // An open hash table. 0 is a free place; a line is negative once its record was found.
  let lines = new Int32Array(1024)
  let hashes = new Uint32Array(lines.length * words)
  let count = 0

  /** The slot of the hash that begins at `from`, or the free slot for it. */
  const placeOf = (hash: Uint32Array, from = 0): number => {
    const isAt = (place: number): boolean => {
      for (let word = 0; word < words; word += 1) {
        if (hashes[place * words + word] !== hash[from + word]) {
          return false
        }
      }
      return true
    }
    let place = hash[from]! % lines.length
    while (lines[place] !== 0 && !isAt(place)) {
      place = (place + 1) % lines.length
    }
    return place
  }
  const put = (line: number, hash: Uint32Array, from = 0): void => {
    const place = placeOf(hash, from)
    hashes.set(hash.subarray(from, from + words), place * words)
    lines[place] = line
  }
  return {
    add: (hash: Uint8Array, line: number): void => {
      count += 1
      if (count > lines.length * maxFilled) {
        const [oldLines, oldHashes] = [lines, hashes]
        lines = new Int32Array(Math.ceil(oldLines.length * 1.5))
        hashes = new Uint32Array(lines.length * words)
        for (let place = 0; place < oldLines.length; place += 1) {
          if (oldLines[place] !== 0) {
            put(oldLines[place]!, oldHashes, place * words)
          }
        }
      }
      put(line, wordsOf(hash))
    },
    /** @returns whether it is the hash of an event that was added, and no record was found before */
    settle: (hash: Uint8Array): boolean => {
      const place = placeOf(wordsOf(hash))
      if (lines[place]! <= 0) {
        return false
      }
      lines[place]! *= -1
      return true
    },
    /** Lines without a record, in order. */
    unsettled: (): Int32Array => lines.filter((line) => line > 0).toSorted(),
  }
}

const wordsOf = (hash: Uint8Array): Uint32Array => new Uint32Array(new Uint8Array(hash).buffer)
