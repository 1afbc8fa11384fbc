import { decodeStrictBase64, hashSize } from '#audit/proofs'
import { emptiedEventType } from '#room'
import { parseErasureRecord } from '../../event-filter.js'
import type { ExportRow } from '../format.js'
import type { VerifierMessage } from './messages.js'

/** Erasure counts are reported per day for at most this many days. Older erasures are combined into one total. */
const maxDays = 10

/**
 * Matches each erased event to the record of its erasure. That record comes later in the log, and contains a hash of the event's redacted
 * content.
 */
export const createErasureTracker = () => {
  const [erased, emptied] = [createErasedEventIndex(), createErasedEventIndex()]
  let emptiedCount = 0
  /** The number of erased events, by the day on which the erasure was recorded. */
  const countsByDay = new Map<string, number>()
  return {
    /** @param hash The SHA-256 hash of the event's content in canonical JSON. */
    addErased: (line: number, hash: Uint8Array, type: string): void => (type === emptiedEventType ? emptied : erased).add(hash, line),
    /** Returns the lines of the erased events whose content this event is the first to list. */
    addRecord: (content: ExportRow['content']): readonly number[] => {
      const record = parseErasureRecord(content)
      if (!record) {
        return []
      }
      const hashes = record.remains.map((hash) => decodeStrictBase64(String(hash)))
      const settle = (index: typeof erased): number[] => hashes.flatMap((hash) => (hash?.length === hashSize && index.settle(hash)) || [])
      const [erasedLines, emptiedLines] = [settle(erased), settle(emptied)]
      emptiedCount += emptiedLines.length
      const day = String(content.metadata['recordedAt']).slice(0, 10)
      if (erasedLines.length > 0) {
        countsByDay.set(day, (countsByDay.get(day) ?? 0) + erasedLines.length)
      }
      return [...erasedLines, ...emptiedLines]
    },
    /** Returns the line numbers of erased events that have no erasure record, in ascending order. */
    withoutRecord: () => [...erased.unsettled(), ...emptied.unsettled()].toSorted((a, b) => a - b),
    /**
     * Returns messages that say how many events were erased and when, and how many were emptied.
     * @param emptiedSince The number of emptied events that the comparison with an earlier audit reports instead.
     */
    notes: (emptiedSince = 0): VerifierMessage[] => {
      const all = [...countsByDay].toSorted(([a], [b]) => (a < b ? -1 : 1))
      const [before, recent] = [all.slice(0, -maxDays), all.slice(-maxDays)]
      const countBefore = before.reduce((sum, [, count]) => sum + count, 0)
      return [
        ...(countBefore > 0 ? [{ code: 'erased-before', values: { count: countBefore, date: recent[0]![0] } } as const] : []),
        ...recent.map(([date, count]) => ({ code: 'erased', values: { count, date } }) as const),
        ...(emptiedCount > emptiedSince ? [{ code: 'expired-events', values: { count: emptiedCount } } as const] : []),
      ]
    },
  }
}

/** A SHA-256 hash has eight 32-bit words. */
const wordsPerHash = 8
/** When the table is fuller than this, it grows by 50%. */
const maxLoadFactor = 0.8

/**
 * Maps the content hash of each erased event to its line number, so that erasure records can be matched later. An entry takes 45 to 68
 * bytes, compared to over 200 in a `Map`. This matters because retention may have erased most of a ledger's events.
 */
export const createErasedEventIndex = () => {
  // This is a hash table with linear probing. 0 marks a free slot, and a line number is negated once its erasure record is found.
  let lines = new Int32Array(1024)
  let hashes = new Uint32Array(lines.length * wordsPerHash)
  let count = 0

  /** Returns the slot that contains the hash starting at offset `from`, or the free slot where that hash belongs. */
  const findSlot = (hash: Uint32Array, from = 0): number => {
    const isAt = (slot: number): boolean => {
      for (let word = 0; word < wordsPerHash; word += 1) {
        if (hashes[slot * wordsPerHash + word] !== hash[from + word]) {
          return false
        }
      }
      return true
    }
    let slot = hash[from]! % lines.length
    while (lines[slot] !== 0 && !isAt(slot)) {
      slot = (slot + 1) % lines.length
    }
    return slot
  }
  const put = (line: number, hash: Uint32Array, from = 0): void => {
    const slot = findSlot(hash, from)
    hashes.set(hash.subarray(from, from + wordsPerHash), slot * wordsPerHash)
    lines[slot] = line
  }
  return {
    add: (hash: Uint8Array, line: number): void => {
      count += 1
      if (count > lines.length * maxLoadFactor) {
        const [oldLines, oldHashes] = [lines, hashes]
        lines = new Int32Array(Math.ceil(oldLines.length * 1.5))
        hashes = new Uint32Array(lines.length * wordsPerHash)
        for (let slot = 0; slot < oldLines.length; slot += 1) {
          if (oldLines[slot] !== 0) {
            put(oldLines[slot]!, oldHashes, slot * wordsPerHash)
          }
        }
      }
      put(line, toWords(hash))
    },
    /** Marks an event as having an erasure record, and returns its line. Returns false if the hash is unknown or was already marked. */
    settle: (hash: Uint8Array): number | false => {
      const slot = findSlot(toWords(hash))
      if (lines[slot]! <= 0) {
        return false
      }
      lines[slot]! *= -1
      return -lines[slot]!
    },
    /** Returns the line numbers of the erased events that have no matching erasure record, in ascending order. */
    unsettled: (): Int32Array => lines.filter((line) => line > 0).toSorted(),
  }
}

const toWords = (hash: Uint8Array): Uint32Array => new Uint32Array(new Uint8Array(hash).buffer)
