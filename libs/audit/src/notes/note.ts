import { bytesOf, isSignedBy, type Bytes } from '#audit/crypto'
import { fromBase64 } from '../base64.js'
import { isKeyName, keyIdIn, type Verifier } from './verifier.js'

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
export const openNote = (text: string, verifiers: readonly Verifier[]): OpenedNote => {
  // The last blank line divides: the text may hold others.
  const divide = text.lastIndexOf('\n\n')
  const body = text.slice(0, divide + 1)
  const rows = text.slice(divide + 2, -1).split('\n')
  const isNote = bytesOf(text).length <= maxBytes && divide >= 0 && isBody(text) && rows.length <= maxSignatures
  const signatures = isNote ? rows.map(signatureIn) : []
  if (signatures.length === 0 || signatures.includes(undefined)) return { ok: false, problem: 'malformed' }
  const matches = verifiers.flatMap(({ name, keyId, publicKey }) =>
    signatures
      .filter((signature) => signature!.name === name && signature!.keyId === keyId)
      .map((signature) => isSignedBy(publicKey, bytesOf(body), signature!.bytes)),
  )
  if (matches.length === 0) return { ok: false, problem: 'no-known-key' }
  return matches.includes(false) ? { ok: false, problem: 'bad-signature' } : { ok: true, body }
}

const signatureIn = (row: string): { name: string; keyId: string; bytes: Bytes } | undefined => {
  const [, name, encoded] = /^\u2014 ([^ ]+) ([^ ]+)$/u.exec(row) ?? []
  const bytes = fromBase64(encoded ?? '')
  if (name === undefined || !isKeyName(name) || !bytes || bytes.length < 5) return undefined
  return { name, keyId: keyIdIn(bytes), bytes: bytes.subarray(4) }
}

/** True if a text can be that of a note: it ends with a newline, and has no other control characters. */
export const isBody = (text: string): boolean =>
  text.endsWith('\n') && text.isWellFormed() && bytesOf(text).every((byte) => byte >= 0x20 || byte === 0x0a)
