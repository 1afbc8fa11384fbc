import { sha256, toBase64, areBytesEqual } from '#audit/crypto'
import type { Checkpoint, MerkleLeaf } from '#audit/verify'
import type { RecordedEvent } from '#store/event'
import type { ExportFilter } from './filter.js'

// The lines of an export: docs/reference/export-format.md.

/** Versions of the format that the verifier reads. The second can hold erased events; ledgers without erasures write the first. */
export const supportedExportVersions: readonly number[] = [1, 2]

/** The first line: the request. */
export interface ExportHeader {
  readonly roomLedgerExport: number
  readonly filtered: boolean
  readonly filter: ExportFilter
  /** Leaves of the tree that the export was made at: the size of its checkpoint. */
  readonly size?: number
  /** Origin of the ledger. */
  readonly origin?: string
  /** The last line has a seal, so that a missing one is noticed. */
  readonly sealed?: boolean
  /** Of one room: gaps in the knowledge about it, in words. */
  readonly notes?: readonly string[]
}

/** A line for each event. */
export interface ExportRow {
  /** Canonical JSON, byte for byte what was hashed. */
  readonly leaf: string
  /** Base64; absent in an erased event, which has the id of its `erasure` instead. */
  readonly salt?: string
  readonly erasure?: string
  /** The event without its salt. */
  readonly content: Omit<RecordedEvent, 'position'>
  /** Of filtered exports: place among the leaves, and the proof that it is there, base64. */
  readonly index?: number
  readonly proof?: readonly string[]
}

/** The last line. A file without it was cut off. */
export interface ExportFooter {
  /** Signed note of the tree that the export was made at. */
  readonly checkpoint: string
  /** How many events there are before this line. */
  readonly events: number
  /** Base64 of the first four bytes of the hash of each leaf, in order: they show where a file was altered, never whether. */
  readonly leaves?: string
  /** Signed note over the lines before this one; see `sealBody`. */
  readonly seal?: string
}

/** The text of an event's line, without its line break. It has one spelling only, so that no byte can be altered unnoticed. */
export const formatExportRow = (row: Omit<ExportRow, 'content'> & Pick<MerkleLeaf, 'content'>): string => {
  const { leaf, salt, erasure, content, index, proof } = row
  const opening = erasure === undefined ? `"salt":${JSON.stringify(salt)}` : `"erasure":${JSON.stringify(erasure)}`
  const place = index === undefined ? '' : `,"index":${index},"proof":${JSON.stringify(proof)}`
  return `{"leaf":${JSON.stringify(leaf)},${opening},"content":${content}${place}}`
}

/**
 * The text of the note that seals an export: the ledger vouches for the whole file, its filter included. The second line is
 * not a number, so it cannot be taken for a checkpoint.
 *
 * @param lines SHA-256 over every byte before the last line
 * @param hints what `leaves` in the last line holds
 */
export const formatSealBody = (
  { origin, size }: Pick<Checkpoint, 'origin' | 'size'>,
  events: number,
  lines: Uint8Array,
  hints: Uint8Array,
): string => [origin, `export 1 of ${size} leaves`, `events ${events}`, `sha256 ${toBase64(lines)}`, formatLeavesLine(hints)].join('\n')

export const formatLeavesLine = (hints: Uint8Array): string => `leaves ${toBase64(sha256(hints))}\n`

/** Bytes of each leaf's hash that an export lists in its last line. */
const hintSize = 4

/** Collects the first bytes of the hash of each leaf. They are all that is held in memory for each event. */
export const createLeafHintList = () => {
  let held = new Uint8Array(1024 * hintSize)
  let length = 0
  return {
    add: (leafHash: Uint8Array): void => {
      if (length === held.length) {
        const more = new Uint8Array(held.length * 2)
        more.set(held)
        held = more
      }
      held.set(leafHash.subarray(0, hintSize), length)
      length += hintSize
    },
    count: (): number => length / hintSize,
    bytes: (): Uint8Array => held.subarray(0, length),
  }
}

/**
 * Names the first difference between the leaves that an export lists and those that it holds; later leaves are not
 * compared. Both are the first bytes of each leaf's hash.
 * @returns its place, from 0, and what was done there; undefined when there is none
 */
export const findFirstLeafDifference = (listed: Uint8Array, found: Uint8Array) => {
  if (areBytesEqual(listed, found)) {
    return undefined
  }
  const [expected, actual] = [numbersIn(listed), numbersIn(found)]
  const differs = expected.findIndex((hint, place) => hint !== actual[place])
  const place = differs < 0 ? expected.length : differs
  const [missing, extra] = [expected[place], actual[place]]
  const isMissing = missing !== undefined && !actual.includes(missing)
  const isExtra = extra !== undefined && (!expected.includes(extra) || actual.indexOf(extra) !== actual.lastIndexOf(extra))
  if (isMissing) {
    return { place, kind: isExtra ? 'altered' : 'removed' } as const
  }
  return { place, kind: isExtra ? 'inserted' : 'moved' } as const
}

/** A number for each, to compare them. */
const numbersIn = (hints: Uint8Array): Uint32Array => new Uint32Array(new Uint8Array(hints).buffer, 0, Math.floor(hints.length / hintSize))
