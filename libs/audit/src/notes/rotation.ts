import { verifyNote } from './note.js'
import { parseNoteVerifier, type NoteVerifier } from './verifier.js'

/** The first line. A checkpoint has a number in the second one, so neither can be taken for the other. */
export const rotationHeader = 'room-ledger key rotation v1'

export interface KeyRotation {
  readonly origin: string
  /** Verifier string of the old key. */
  readonly from: string
  /** Verifier string of the new key. */
  readonly to: string
  /** RFC 3339 UTC with milliseconds. */
  readonly at: string
}

/** Reads a statement that the old key must have signed, and gives the new key. `other-key`: it is not about the key given. */
export const verifyRotation = (note: string, old: NoteVerifier) => {
  const opened = verifyNote(note, [old])
  if (!opened.ok) {
    return opened
  }
  const parsed = parseRotation(opened.body)
  if (!parsed) {
    return { ok: false, problem: 'malformed' } as const
  }
  return parsed.rotation.from === old.vkey ? ({ ok: true, ...parsed } as const) : ({ ok: false, problem: 'other-key' } as const)
}

/** Reads the text of a statement, signed or not. */
export const parseRotation = (body: string): { rotation: KeyRotation; to: NoteVerifier } | undefined => {
  const [first, origin, from, to, at, end, ...more] = body.split('\n')
  if (first !== rotationHeader || !origin || !from || !to || !at || end !== '' || more.length > 0) {
    return undefined
  }
  const read = parseNoteVerifier(to)
  if (!read.ok || !parseNoteVerifier(from).ok || !/^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z$/.test(at)) {
    return undefined
  }
  return { rotation: { origin, from, to, at }, to: read.verifier }
}

/** A key that can be trusted, and for all but the first one: who vouches for it, and in which statement. */
export interface TrustedKey {
  readonly verifier: NoteVerifier
  readonly by?: TrustedKey
  readonly statement?: string
}

/**
 * The keys that a key leads to: itself, those that it vouches for, those that they vouch for, and so on.
 * @param statements notes in which an old key names the new one, in any order; those of other keys are ignored
 */
export const collectTrustedKeys = (first: NoteVerifier, statements: readonly string[]): readonly TrustedKey[] => {
  const keys = new Map<string, TrustedKey>([[first.vkey, { verifier: first }]])
  // A map also goes through what is added meanwhile.
  for (const by of keys.values()) {
    for (const statement of statements) {
      const read = verifyRotation(statement, by.verifier)
      if (read.ok && read.rotation.origin === first.name && !keys.has(read.to.vkey)) {
        keys.set(read.to.vkey, { verifier: read.to, by, statement })
      }
    }
  }
  return [...keys.values()]
}
