import { tryParseJson } from '#formats'
import { collectTrustedKeys, verifyCheckpoint, parseCheckpoint, parseNoteVerifier, type NoteVerifier } from '#audit/verify'

import { isObject } from './parse-line.js'
import type { VerifierMessageCode, VerifierMessage } from './messages.js'

/** The keys that are trusted in a ledger of this origin. */
export type TrustedKeyLookup = (origin: string) => readonly NoteVerifier[]

/**
 * Trust begins with one key, and extends to those that it leads to by statements of rotation.
 * @param key verifier string or PEM; PEM has no name, so without `name` it is taken for the key of any ledger that is asked about
 * @param statements notes in which an old key names the new one, in any order; those of other keys are ignored
 */
export const createTrustedKeyLookup = (key: string, statements: readonly string[] = [], name?: string) => {
  const isNameless = name === undefined && key.trim().startsWith('-----BEGIN')
  // The check of the key itself does not depend on a name.
  const read = parseNoteVerifier(key, isNameless ? 'any' : name)
  if (!read.ok) {
    return read
  }
  const trust: TrustedKeyLookup = (origin) => {
    const first = isNameless ? parseNoteVerifier(key, origin) : read
    return first.ok ? collectTrustedKeys(first.verifier, statements).map(({ verifier }) => verifier) : []
  }
  return { ok: true, trust } as const
}

/** The statements of rotation in an answer of `GET /v1/audit/public-keys`; undefined for another text. */
export const parseRotationStatements = (answer: string): readonly string[] | undefined => {
  const parsed = tryParseJson(answer)
  const items: unknown = isObject(parsed) ? parsed['items'] : undefined
  if (!Array.isArray(items) || !items.every(isObject)) {
    return undefined
  }
  return items.map(({ statement }) => statement).filter((statement) => typeof statement === 'string')
}

/**
 * Opens a checkpoint with the trusted keys.
 * @param what the sentence that says why it is not one of theirs is about
 * @returns what it says, whether or not it can be trusted: with it, more can be found; and the flaw, if there is one
 */
export const verifyTrustedCheckpoint = (note: string, trust: TrustedKeyLookup, what: VerifierMessage) => {
  const checkpoint = parseCheckpoint(note.slice(0, note.lastIndexOf('\n\n') + 1))
  const flawed = (kind: 'key' | 'origin', code: VerifierMessageCode, values?: VerifierMessage['values']) => ({
    checkpoint,
    flaw: { kind, sentence: { code, values: { ...values, what } } },
  })
  if (!checkpoint) {
    return flawed('key', 'no-checkpoint')
  }
  const { origin } = checkpoint
  const trusted = trust(origin)
  const own = trusted.filter(({ name }) => name === origin)
  if (own.length === 0) {
    return flawed('origin', 'other-ledger', { origin, given: trusted[0]?.name ?? '?' })
  }
  const opened = verifyCheckpoint(note, own)
  if (opened.ok) {
    return { checkpoint, flaw: undefined }
  }
  if (opened.problem !== 'no-known-key') {
    return flawed('key', 'signature-altered')
  }
  return flawed('key', 'other-key', { keys: own.map(({ keyId }) => keyId).join(', ') })
}
