import { encodeUtf8, verifySignature, type Bytes } from '#audit/crypto'
import { decodeStrictBase64 } from '../base64.js'
import { isValidKeyName, readKeyId, type NoteVerifier } from './verifier.js'

/**
 * - `malformed`: the text is not a signed note.
 * - `bad-signature`: a signature by a trusted key does not match the body.
 * - `no-known-key`: none of the signatures is from a trusted key.
 */
type NoteProblem = 'malformed' | 'bad-signature' | 'no-known-key'

type VerifyNoteResult = { readonly ok: true; readonly body: string } | { readonly ok: false; readonly problem: NoteProblem }

/** The size limit for a signed note. Valid notes are far smaller, so anything larger is rejected as malformed. */
const maxBytes = 1_000_000
const maxSignatures = 100

/**
 * Verifies a signed note against the trusted keys and returns its body. Signatures by other keys are ignored. One invalid signature by
 * a trusted key makes the whole note invalid.
 */
export const verifyNote = (text: string, verifiers: readonly NoteVerifier[]): VerifyNoteResult => {
  // The last blank line separates the body from the signatures. The body may contain other blank lines.
  const separatorIndex = text.lastIndexOf('\n\n')
  const body = text.slice(0, separatorIndex + 1)
  const signatureLines = text.slice(separatorIndex + 2, -1).split('\n')
  const isNote =
    encodeUtf8(text).length <= maxBytes && separatorIndex >= 0 && isValidNoteBody(text) && signatureLines.length <= maxSignatures
  const signatures = isNote ? signatureLines.map(parseSignatureLine) : []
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

const parseSignatureLine = (line: string): { name: string; keyId: string; bytes: Bytes } | undefined => {
  const [, name, encoded] = /^\u2014 ([^ ]+) ([^ ]+)$/u.exec(line) ?? []
  const bytes = decodeStrictBase64(encoded ?? '')
  if (name === undefined || !isValidKeyName(name) || !bytes || bytes.length < 5) {
    return undefined
  }
  return { name, keyId: readKeyId(bytes), bytes: bytes.subarray(4) }
}

/** Returns true if the text is well-formed Unicode, ends with a newline, and contains no other control characters. */
export const isValidNoteBody = (text: string): boolean =>
  text.endsWith('\n') && text.isWellFormed() && encodeUtf8(text).every((byte) => byte >= 0x20 || byte === 0x0a)
