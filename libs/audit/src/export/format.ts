import { sha256, toBase64, areBytesEqual } from '#audit/crypto'
import type { Checkpoint, MerkleLeaf, MissingEventRange } from '#audit/proofs'
import type { RecordedEvent } from '#store/event'
import type { ExportFilter } from '../event-filter.js'

// The line formats of an NDJSON export, as specified in docs/reference/export-format.md.

/** The format versions that the verifier supports. Exports use version 2 if the ledger has had an erasure, and version 1 otherwise. */
export const supportedExportVersions: readonly number[] = [1, 2]

/** The first line of an export. It describes the format version and the filter. */
export interface ExportHeader {
  readonly roomLedgerExport: number
  readonly filtered: boolean
  readonly filter: ExportFilter
  /** The number of leaves in the tree at the time of the export. It equals the size of the export's checkpoint. */
  readonly size?: number
  /** The name that identifies this ledger in its checkpoints. */
  readonly origin?: string
  /**
   * True if the last line must contain a seal (a signature over the whole export). The verifier uses this flag to detect a removed seal.
   */
  readonly sealed?: boolean
  /** The periods in which a room's owner is unknown, followed by the `LedgerStatement`. */
  readonly notes?: readonly string[]
  /**
   * A proof, as base64 hashes, that the export's checkpoint is consistent with an older tree of `size` leaves. It is included only if it
   * was requested for a filtered export.
   */
  readonly consistentWith?: { readonly size: number; readonly proof: readonly string[] }
  /** The lost events that might have belonged in this export. This field is present only until an administrator acknowledges the loss. */
  readonly missingEvents?: readonly MissingEventRange[]
}

/** A line of an export that contains one event. */
export interface ExportRow {
  /** The exact canonical JSON string that was hashed into the tree. */
  readonly leaf: string
  /** The salt in base64. Erased events have an `erasure` ID instead of a salt. */
  readonly salt?: string
  readonly erasure?: string
  /** The event without its salt. */
  readonly content: Omit<RecordedEvent, 'position'>
  /** The event's leaf index, and its inclusion proof as base64 hashes. Only filtered exports have these fields. */
  readonly index?: number
  readonly proof?: readonly string[]
}

/** The last line of an export. A file without this line has been truncated. */
export interface ExportFooter {
  /** The signed checkpoint of the tree at the time of the export. */
  readonly checkpoint: string
  /** The number of events before this line. */
  readonly events: number
  /**
   * The first four bytes of each leaf hash, concatenated and encoded in base64. They help to locate an altered event, but they do not prove
   * anything.
   */
  readonly leaves?: string
  /** A signature over all preceding lines, in the signed note format. See `formatSealBody`. */
  readonly seal?: string
}

/** Formats an event's line, without the line break. The output is deterministic, so a change to any byte can be detected. */
export const formatExportRow = (row: Omit<ExportRow, 'content'> & Pick<MerkleLeaf, 'content'>): string => {
  const { leaf, salt, erasure, content, index, proof } = row
  const saltOrErasure = erasure === undefined ? `"salt":${JSON.stringify(salt)}` : `"erasure":${JSON.stringify(erasure)}`
  const indexAndProof = index === undefined ? '' : `,"index":${index},"proof":${JSON.stringify(proof)}`
  return `{"leaf":${JSON.stringify(leaf)},${saltOrErasure},"content":${content}${indexAndProof}}`
}

/**
 * Formats the text that is signed to seal an export. The signature covers the whole file, including its filter. The second line of the
 * text is not a number, so a seal cannot be mistaken for a checkpoint.
 *
 * @param linesHash The SHA-256 hash of every byte before the last line.
 * @param hints The decoded `leaves` field of the last line.
 */
export const formatSealBody = (
  { origin, size }: Pick<Checkpoint, 'origin' | 'size'>,
  events: number,
  linesHash: Uint8Array,
  hints: Uint8Array,
): string =>
  [origin, `export 1 of ${size} leaves`, `events ${events}`, `sha256 ${toBase64(linesHash)}`, formatLeafDigestLine(hints)].join('\n')

export const formatLeafDigestLine = (hints: Uint8Array): string => `leaves ${toBase64(sha256(hints))}\n`

/** The length in bytes of a truncated leaf hash (a "hint"). The last line of an export lists one for each event. */
const hintSize = 4

/** Collects the first four bytes of each leaf hash, so memory use is only four bytes per event. */
export const createLeafHashPrefixCollector = () => {
  let buffer = new Uint8Array(1024 * hintSize)
  let length = 0
  return {
    add: (leafHash: Uint8Array): void => {
      if (length === buffer.length) {
        const larger = new Uint8Array(buffer.length * 2)
        larger.set(buffer)
        buffer = larger
      }
      buffer.set(leafHash.subarray(0, hintSize), length)
      length += hintSize
    },
    count: (): number => length / hintSize,
    bytes: (): Uint8Array => buffer.subarray(0, length),
  }
}

/**
 * Finds the first difference between the truncated leaf hashes in an export's last line and the hashes computed from its events.
 * @returns The zero-based index and the kind of change, or undefined if the lists are equal.
 */
export const findFirstLeafDifference = (listed: Uint8Array, found: Uint8Array) => {
  if (areBytesEqual(listed, found)) {
    return undefined
  }
  const [expected, actual] = [toUint32Array(listed), toUint32Array(found)]
  const mismatchIndex = expected.findIndex((hint, index) => hint !== actual[index])
  const index = mismatchIndex < 0 ? expected.length : mismatchIndex
  const [missing, extra] = [expected[index], actual[index]]
  const isMissing = missing !== undefined && !actual.includes(missing)
  const isExtra = extra !== undefined && (!expected.includes(extra) || actual.indexOf(extra) !== actual.lastIndexOf(extra))
  if (isMissing) {
    return { index, kind: isExtra ? 'altered' : 'removed' } as const
  }
  return { index, kind: isExtra ? 'inserted' : 'moved' } as const
}

/** Converts each four-byte hash prefix to a number for easy comparison. */
const toUint32Array = (hints: Uint8Array): Uint32Array =>
  new Uint32Array(new Uint8Array(hints).buffer, 0, Math.floor(hints.length / hintSize))
