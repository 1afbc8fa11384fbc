import { areBytesEqual, encodeUtf8, joinBytes, importPublicKey, exportRawPublicKey, sha256, toBase64, type PublicKey } from '#audit/crypto'
import { decodeStrictBase64 } from '../base64.js'

/** A named public key for verifying signed notes (the C2SP text format that checkpoints use). */
export interface NoteVerifier {
  readonly name: string
  /** The first 4 bytes of SHA-256(name ‖ newline ‖ 0x01 ‖ public key), as 8 hex digits. */
  readonly keyId: string
  /** The verifier string, a one-line form of the key: `name+keyId+base64(0x01 ‖ public key)`. */
  readonly vkey: string
  readonly publicKey: PublicKey
}

type ParseVerifierResult = { readonly ok: true; readonly verifier: NoteVerifier } | { readonly ok: false; readonly why: string }

/** The C2SP signature type identifier for Ed25519. */
const ed25519 = Uint8Array.of(1)

/** The DER prefix of an Ed25519 public key (RFC 8410 §4). The 32 key bytes follow it. */
const derPrefix = Uint8Array.of(0x30, 0x2a, 0x30, 0x05, 0x06, 0x03, 0x2b, 0x65, 0x70, 0x03, 0x21, 0x00)

const toHex = (bytes: Uint8Array): string => Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join('')

/** Formats the first 4 bytes as a key ID of 8 hex digits. */
export const readKeyId = (bytes: Uint8Array): string => toHex(bytes.subarray(0, 4))

/** Returns the SHA-256 hash of a key in DER form, in groups of eight hex digits. A key ID is too short to rule out a forged key. */
export const getKeyFingerprint = ({ publicKey }: NoteVerifier): string =>
  toHex(sha256(joinBytes([derPrefix, exportRawPublicKey(publicKey)!]))).replaceAll(/.{8}(?!$)/g, '$& ')

/** @throws TypeError if the key is not an Ed25519 public key, or the name is empty or contains whitespace or a plus sign. */
export const createNoteVerifier = (name: string, publicKey: PublicKey): NoteVerifier => {
  if (!isValidKeyName(name)) {
    throw new TypeError(`${JSON.stringify(name)} is not a valid key name`)
  }
  const raw = exportRawPublicKey(publicKey)
  if (!raw) {
    throw new TypeError('not an Ed25519 public key')
  }
  const encoded = joinBytes([ed25519, raw])
  const keyId = readKeyId(sha256(joinBytes([encodeUtf8(`${name}\n`), encoded])))
  return { name, keyId, vkey: `${name}+${keyId}+${toBase64(encoded)}`, publicKey }
}

/**
 * Parses a public key from a verifier string or PEM.
 *
 * @param name The key's name. It is required for PEM, which has no name. If it is given with a verifier string, the two must match.
 */
export const parseNoteVerifier = (text: string, name?: string): ParseVerifierResult => {
  const trimmed = text.trim()
  if (trimmed.startsWith('-----BEGIN')) {
    return parsePem(trimmed, name)
  }
  const result = parseVkey(trimmed)
  return result.ok && name !== undefined && result.verifier.name !== name
    ? invalid(`the key is named ${result.verifier.name}, not ${name}`)
    : result
}

const parseVkey = (text: string): ParseVerifierResult => {
  const [, name = '', keyId, key = ''] = /^([^+]+)\+([\da-f]{8})\+(.+)$/u.exec(text) ?? []
  if (!isValidKeyName(name)) {
    return invalid('it is neither PEM nor a verifier string (name+id+key)')
  }
  const encoded = decodeStrictBase64(key)
  if (encoded?.length !== 33 || encoded[0] !== ed25519[0]) {
    return invalid('the verifier string does not contain an Ed25519 key')
  }
  const verifier = createNoteVerifier(name, importPublicKey(encoded.subarray(1)))
  return verifier.keyId === keyId ? { ok: true, verifier } : invalid('the verifier string is corrupt: its key ID does not match its key')
}

const parsePem = (text: string, name: string | undefined): ParseVerifierResult => {
  if (name === undefined) {
    return invalid('a PEM key has no name, so a name must be provided')
  }
  if (!isValidKeyName(name)) {
    return invalid(`${JSON.stringify(name)} is not a valid key name`)
  }
  if (text.includes('PRIVATE KEY')) {
    return invalid('this is a private key; provide the public key instead')
  }
  const [, body = ''] = /^-----BEGIN PUBLIC KEY-----([^-]+)-----END PUBLIC KEY-----/.exec(text) ?? []
  const der = decodeStrictBase64(body.replaceAll(/\s/g, ''))
  if (der?.length !== derPrefix.length + 32 || !areBytesEqual(der.subarray(0, derPrefix.length), derPrefix)) {
    return invalid('it is not an Ed25519 public key')
  }
  return { ok: true, verifier: createNoteVerifier(name, importPublicKey(der.subarray(derPrefix.length))) }
}

/** A key name must not be empty, and must not contain whitespace, plus signs, or control characters. */
export const isValidKeyName = (name: string): boolean => /^[^+\s\p{Cc}]+$/u.test(name) && name.isWellFormed()
const invalid = (why: string): ParseVerifierResult => ({ ok: false, why })
