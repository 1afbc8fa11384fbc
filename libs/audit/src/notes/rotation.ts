import { verifyNote } from './note.js'
import { parseNoteVerifier, type NoteVerifier } from './verifier.js'

/**
 * The first line of a key rotation statement. A statement cannot be mistaken for a checkpoint, because its second line is not a number.
 */
export const rotationHeader = 'room-ledger key rotation v1'

export interface KeyRotation {
  readonly origin: string
  /** The old key, as a verifier string. */
  readonly from: string
  /** The new key, as a verifier string. */
  readonly to: string
  /** The time of the rotation: an RFC 3339 UTC timestamp with milliseconds. */
  readonly at: string
}

/**
 * Verifies that the old key signed a rotation statement, and returns the new key. Fails with `other-key` if the statement replaces a
 * different key.
 */
export const verifyRotation = (note: string, old: NoteVerifier) => {
  const verified = verifyNote(note, [old])
  if (!verified.ok) {
    return verified
  }
  const parsed = parseRotation(verified.body)
  if (!parsed) {
    return { ok: false, problem: 'malformed' } as const
  }
  return parsed.rotation.from === old.vkey ? ({ ok: true, ...parsed } as const) : ({ ok: false, problem: 'other-key' } as const)
}

/** Parses the body of a rotation statement. It does not check any signature. */
export const parseRotation = (body: string): { rotation: KeyRotation; to: NoteVerifier } | undefined => {
  const [first, origin, from, to, at, end, ...more] = body.split('\n')
  if (first !== rotationHeader || !origin || !from || !to || !at || end !== '' || more.length > 0) {
    return undefined
  }
  const result = parseNoteVerifier(to)
  if (!result.ok || !parseNoteVerifier(from).ok || !/^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z$/.test(at)) {
    return undefined
  }
  return { rotation: { origin, from, to, at }, to: result.verifier }
}

/**
 * A trusted key. `statement` is the rotation statement that authorized the key, and `by` is the key that signed that statement. Both
 * fields are omitted for the first key.
 */
export interface TrustedKey {
  readonly verifier: NoteVerifier
  readonly by?: TrustedKey
  readonly statement?: string
}

/**
 * Returns the first key and all of its successors, found by following the chain of signed rotation statements.
 * @param statements Signed rotation statements, in any order. Statements by untrusted keys are ignored.
 */
export const collectTrustedKeys = (first: NoteVerifier, statements: readonly string[]): readonly TrustedKey[] => {
  const keys = new Map<string, TrustedKey>([[first.vkey, { verifier: first }]])
  // Iterating over a Map also visits the entries that are added during the loop.
  for (const by of keys.values()) {
    for (const statement of statements) {
      const result = verifyRotation(statement, by.verifier)
      if (result.ok && result.rotation.origin === first.name && !keys.has(result.to.vkey)) {
        keys.set(result.to.vkey, { verifier: result.to, by, statement })
      }
    }
  }
  return [...keys.values()]
}
