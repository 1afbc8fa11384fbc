import { encodeUtf8, joinBytes, sha256, toBase64 } from '#audit/crypto'
import type { RecordedEvent } from '#store/event'
import { decodeStrictBase64 } from './base64.js'
import { toCanonicalJson } from './canonical-json.js'
import { hashSize } from './merkle/tree.js'

/**
 * `metadata.erasure` of an event whose content was erased: what is left of the event before.
 * @schemaName Erasure
 */
export interface ErasureMarker {
  /** Id of the erasure that emptied it last. */
  readonly id: string
  /** Base64: the commitment in the leaf of the original event. */
  readonly commitment: string
}

export interface MerkleLeaf {
  /** Canonical JSON: the text that is hashed. */
  readonly leaf: string
  /** Base64; empty where the event has none. */
  readonly salt: string
  /** Canonical JSON of the event without its salt: what the leaf commits to. */
  readonly content: string
  /** Of an erased event: the id of its erasure. Then the leaf is that of the event before, and does not commit to the content. */
  readonly erasure?: string
}

/**
 * The leaf of an event (docs/reference/audit-format.md). Its commitment is SHA-256(salt bytes ‖ content): without the salt,
 * trying every likely content does not reveal the right one. Events that others wrote have a leaf too: a salt that is not
 * base64 stays in the metadata and the salt is empty, and a `recordedAt` that is not text becomes null. An erased event has
 * the leaf that it had before, so that every root and proof stays valid.
 */
export const toMerkleLeaf = ({ id, stream, revision, type, data, metadata }: Omit<RecordedEvent, 'position'>): MerkleLeaf => {
  // By its type it is an object; the metadata that other programs write need not be.
  const { salt: given, ...rest } = typeof metadata === 'object' && metadata !== null ? metadata : {}
  const saltBytes = typeof given === 'string' ? decodeStrictBase64(given) : undefined
  const salt = saltBytes && (given as string)
  const content = toCanonicalJson({ id, stream, revision, type, data, metadata: salt === undefined ? metadata : rest })
  const erasure = given === undefined ? readErasure(rest['erasure']) : undefined
  const commitment = erasure?.commitment ?? toBase64(sha256(joinBytes([saltBytes ?? encodeUtf8(''), encodeUtf8(content)])))
  const recordedAt = typeof rest['recordedAt'] === 'string' ? rest['recordedAt'] : null
  // Canonical as it stands: its names are in order.
  return { leaf: JSON.stringify({ commitment, recordedAt, v: 1 }), salt: salt ?? '', content, ...(erasure && { erasure: erasure.id }) }
}

/** `metadata.erasure`, when it has the form of one; others may write anything there. */
const readErasure = (value: unknown): ErasureMarker | undefined => {
  const { id, commitment } = (value ?? {}) as Partial<Record<keyof ErasureMarker, unknown>>
  if (typeof id !== 'string' || typeof commitment !== 'string') {
    return undefined
  }
  return decodeStrictBase64(commitment)?.length === hashSize ? { id, commitment } : undefined
}

/** True if a log covers a stream. @param names of the streams that it covers; one that ends in `-` stands for all that begin so */
export const isStreamCovered = (names: readonly string[], stream: string): boolean =>
  names.some((name) => (name.endsWith('-') ? stream.startsWith(name) : stream === name))
