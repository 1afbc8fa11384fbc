import { encodeUtf8, verifySignature, type Bytes } from '#audit/crypto'
import { decodeStrictBase64 } from '../base64.js'
import { isValidKeyName, readKeyId, type NoteVerifier } from './verifier.js'

/**
 * - `malformed`: not a signed note.
 * - `bad-signature`: the signature of a known key does not match the text.
 * - `no-known-key`: signed, but by none of the verifiers.
 */
type NoteProblem = 'malformed' | 'bad-signature' | 'no-known-key'

type OpenedNote = { readonly ok: true; readonly body: string } | { readonly ok: false; readonly problem: NoteProblem }

/** Bytes. The notes of a log are far smaller; a larger text is not read. */
const maxBytes = 1_000_000
const maxSignatures = 100

/**
 * Opens a note with the keys that are trusted. Signatures of other keys are ignored; one of a trusted key that does not match
 * spoils the note.
 */
export const verifyNote = (text: string, verifiers: readonly NoteVerifier[]): OpenedNote => {
  // The last blank line divides: the text may hold others.
  const divide = text.lastIndexOf('\n\n')
  const body = text.slice(0, divide + 1)
  const rows = text.slice(divide + 2, -1).split('\n')
  const isNote = encodeUtf8(text).length <= maxBytes && divide >= 0 && isValidNoteBody(text) && rows.length <= maxSignatures
  const signatures = isNote ? rows.map(signatureIn) : []
  if (signatures.length === 0 || signatures.includes(undefined)) {
    return { ok: false, problem: 'malformed' }
  }
  const matches = verifiers.flatMap(({ name, keyId, publicKey }) =>
    signatures
      .filter((signature) => signature!.name === name && signature!.keyId === keyId)
      .map((signature) => verifySignature(publicKey, encodeUtf8(body), signature!.bytes)),
  )
  if (matches.length === 0) {
    return { ok: false, problem: 'no-known-key' }
  }
  return matches.includes(false) ? { ok: false, problem: 'bad-signature' } : { ok: true, body }
}

const signatureIn = (row: string): { name: string; keyId: string; bytes: Bytes } | undefined => {
  const [, name, encoded] = /^\u2014 ([^ ]+) ([^ ]+)$/u.exec(row) ?? []
  const bytes = decodeStrictBase64(encoded ?? '')
  if (name === undefined || !isValidKeyName(name) || !bytes || bytes.length < 5) {
    return undefined
  }
  return { name, keyId: readKeyId(bytes), bytes: bytes.subarray(4) }
}

/** True if a text can be that of a note: it ends with a newline, and has no other control characters. */
export const isValidNoteBody = (text: string): boolean =>
  text.endsWith('\n') && text.isWellFormed() && encodeUtf8(text).every((byte) => byte >= 0x20 || byte === 0x0a)
