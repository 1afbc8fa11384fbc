import { toBase64, type Bytes } from '#audit/crypto'
import { decodeStrictBase64 } from '../base64.js'
import { hashSize } from '../merkle/tree.js'
import { verifyNote } from './note.js'
import type { NoteVerifier } from './verifier.js'

/** A state of the log: how many leaves, and their root. */
export interface Checkpoint {
  /** Name of the log: a schemaless URL. */
  readonly origin: string
  readonly size: number
  readonly root: Bytes
}

/**
 * The text of a checkpoint as C2SP tlog-checkpoint has it: origin, size, root, a line each.
 * @throws TypeError when a field cannot be in one: an origin of several lines would say something else
 */
export const formatCheckpoint = ({ origin, size, root }: Checkpoint): string => {
  const body = `${origin}\n${size}\n${toBase64(root)}\n`
  if (origin.includes('\n') || !parseCheckpoint(body)) {
    throw new TypeError(`no checkpoint can be made of ${JSON.stringify(body)}`)
  }
  return body
}

/** @returns undefined for any other text. Lines after the third, which others may add, are ignored. */
export const parseCheckpoint = (body: string): Checkpoint | undefined => {
  const [, origin, digits, encoded] = /^([^\n]+)\n(0|[1-9]\d{0,15})\n([^\n]+)\n(?:[^\n]+\n)*$/.exec(body) ?? []
  const [size, root] = [Number(digits), decodeStrictBase64(encoded ?? '')]
  return origin !== undefined && root?.length === hashSize && Number.isSafeInteger(size) ? { origin, size, root } : undefined
}

/** Opens a note and reads the checkpoint in it. `no-checkpoint`: it is signed, but says something else. */
export const verifyCheckpoint = (note: string, verifiers: readonly NoteVerifier[]) => {
  const opened = verifyNote(note, verifiers)
  if (!opened.ok) {
    return opened
  }
  const checkpoint = parseCheckpoint(opened.body)
  return checkpoint ? ({ ok: true, checkpoint } as const) : ({ ok: false, problem: 'no-checkpoint' } as const)
}
