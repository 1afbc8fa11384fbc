import { encodeUtf8, joinBytes, sha256, toBase64 } from '#audit/crypto'
import type { RecordedEvent } from '#store/event'
import { decodeStrictBase64 } from './base64.js'
import { toCanonicalJson } from './canonical-json.js'
import { hashSize } from './merkle/tree.js'

/** The `metadata.erasure` field of an erased event. It preserves the salted hash (commitment) of the original content. */
export interface ErasureMarker {
  /** The ID of the most recent erasure that affected the event. */
  readonly id: string
  /** The salted hash of the original content, in base64, copied from the event's Merkle leaf. */
  readonly commitment: string
}

export interface MerkleLeaf {
  /** The canonical JSON string that is hashed into the tree. */
  readonly leaf: string
  /** The event's salt in base64, or an empty string if it has none. */
  readonly salt: string
  /** The event without its salt, as canonical JSON. The leaf contains a salted hash of this content. */
  readonly content: string
  /**
   * The erasure ID, if the event was erased. An erased event keeps its original leaf, so the hash in the leaf does not match `content`.
   */
  readonly erasure?: string
}

/**
 * Builds an event's Merkle leaf, as specified in docs/reference/audit-format.md. The commitment is SHA-256(salt bytes ‖ content), so the
 * content cannot be found by brute force without the salt. An erased event keeps its original leaf, so all roots and proofs stay valid.
 *
 * Events written by other programs also get a leaf. A salt that is not base64 is treated as ordinary metadata, and a `recordedAt` that
 * is not a string becomes null.
 */
export const toMerkleLeaf = ({ id, stream, revision, type, data, metadata }: Omit<RecordedEvent, 'position'>): MerkleLeaf => {
  // The type says that metadata is an object, but other programs can write any JSON value.
  const { salt: rawSalt, ...rest } = typeof metadata === 'object' && metadata !== null ? metadata : {}
  const saltBytes = typeof rawSalt === 'string' ? decodeStrictBase64(rawSalt) : undefined
  const salt = saltBytes && (rawSalt as string)
  const content = toCanonicalJson({ id, stream, revision, type, data, metadata: salt === undefined ? metadata : rest })
  const erasure = rawSalt === undefined ? parseErasureMarker(rest['erasure']) : undefined
  const commitment = erasure?.commitment ?? toBase64(sha256(joinBytes([saltBytes ?? encodeUtf8(''), encodeUtf8(content)])))
  const recordedAt = typeof rest['recordedAt'] === 'string' ? rest['recordedAt'] : null
  // The keys are already sorted, so JSON.stringify produces canonical JSON.
  return { leaf: JSON.stringify({ commitment, recordedAt, v: 1 }), salt: salt ?? '', content, ...(erasure && { erasure: erasure.id }) }
}

/** Parses the `metadata.erasure` field, or returns undefined if it is malformed. Other programs can write anything to that field. */
const parseErasureMarker = (value: unknown): ErasureMarker | undefined => {
  const { id, commitment } = (value ?? {}) as Partial<Record<keyof ErasureMarker, unknown>>
  if (typeof id !== 'string' || typeof commitment !== 'string') {
    return undefined
  }
  return decodeStrictBase64(commitment)?.length === hashSize ? { id, commitment } : undefined
}

/**
 * Returns true if the audit log covers a stream.
 * @param names The names of the covered streams. A name that ends in `-` is a prefix.
 */
export const isAuditedStream = (names: readonly string[], stream: string): boolean =>
  names.some((name) => (name.endsWith('-') ? stream.startsWith(name) : stream === name))
