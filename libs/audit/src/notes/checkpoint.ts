import { toBase64, type Bytes } from '#audit/crypto'
import { decodeStrictBase64 } from '../base64.js'
import { hashSize } from '../merkle/tree.js'
import { verifyNote } from './note.js'
import type { NoteVerifier } from './verifier.js'

/** A snapshot of the log's Merkle tree: the number of leaves and the root hash. */
export interface Checkpoint {
  /** The name of the log, as a URL without a scheme. */
  readonly origin: string
  readonly size: number
  readonly root: Bytes
}

/**
 * Formats a checkpoint according to C2SP tlog-checkpoint: the origin, size, and root, each on its own line.
 * @throws TypeError if a field is invalid. For example, an origin with a line break would change the checkpoint's meaning.
 */
export const formatCheckpoint = ({ origin, size, root }: Checkpoint): string => {
  const body = `${origin}\n${size}\n${toBase64(root)}\n`
  if (origin.includes('\n') || !parseCheckpoint(body)) {
    throw new TypeError(`Invalid checkpoint: ${JSON.stringify(body)}`)
  }
  return body
}

/** Returns undefined if the text is not a checkpoint. Extension lines after the third line are ignored. */
export const parseCheckpoint = (body: string): Checkpoint | undefined => {
  const [, origin, digits, encoded] = /^([^\n]+)\n(0|[1-9]\d{0,15})\n([^\n]+)\n(?:[^\n]+\n)*$/.exec(body) ?? []
  const [size, root] = [Number(digits), decodeStrictBase64(encoded ?? '')]
  return origin !== undefined && root?.length === hashSize && Number.isSafeInteger(size) ? { origin, size, root } : undefined
}

/** Parses the checkpoint in a signed note without checking the signature. */
export const parseUnverifiedCheckpoint = (note: string): Checkpoint | undefined =>
  parseCheckpoint(note.slice(0, note.lastIndexOf('\n\n') + 1))

/**
 * Verifies a signed note and parses its checkpoint. `no-checkpoint` means that the signature is valid but the body is not a checkpoint.
 */
export const verifyCheckpoint = (note: string, verifiers: readonly NoteVerifier[]) => {
  const verified = verifyNote(note, verifiers)
  if (!verified.ok) {
    return verified
  }
  const checkpoint = parseCheckpoint(verified.body)
  return checkpoint ? ({ ok: true, checkpoint } as const) : ({ ok: false, problem: 'no-checkpoint' } as const)
}
