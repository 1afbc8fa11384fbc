import { areBytesEqual, encodeUtf8, joinBytes, importPublicKey, exportRawPublicKey, sha256, toBase64, type PublicKey } from '#audit/crypto'
import { decodeStrictBase64 } from '../base64.js'

/** A public key together with its name: what signatures of notes are checked against. */
export interface NoteVerifier {
  readonly name: string
  /** First 4 bytes of SHA-256(name, newline, 0x01, public key), 8 hex digits. */
  readonly keyId: string
  /** `name+keyId+base64(0x01 ‖ public key)`: the verifier as one line of text. */
  readonly vkey: string
  readonly publicKey: PublicKey
}

type ReadVerifier = { readonly ok: true; readonly verifier: NoteVerifier } | { readonly ok: false; readonly why: string }

/** The C2SP signature type of Ed25519. */
const ed25519 = Uint8Array.of(1)

/** The first bytes of an Ed25519 public key in DER (RFC 8410 §4): its 32 bytes follow. */
const derStart = Uint8Array.of(0x30, 0x2a, 0x30, 0x05, 0x06, 0x03, 0x2b, 0x65, 0x70, 0x03, 0x21, 0x00)

/** The id of a key, from the bytes that begin with it: 8 hex digits. */
export const readKeyId = (bytes: Uint8Array): string =>
  Array.from(bytes.subarray(0, 4), (byte) => byte.toString(16).padStart(2, '0')).join('')

/** @throws TypeError when the key is not Ed25519, or the name is empty, or holds white space or a plus */
export const createNoteVerifier = (name: string, publicKey: PublicKey): NoteVerifier => {
  if (!isValidKeyName(name)) {
    throw new TypeError(`a key cannot have the name ${JSON.stringify(name)}`)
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
 * Reads a public key: a verifier string, or PEM.
 *
 * @param name of the key, needed with PEM, which has none; a verifier string must then be of that name
 */
export const parseNoteVerifier = (text: string, name?: string): ReadVerifier => {
  const trimmed = text.trim()
  if (trimmed.startsWith('-----BEGIN')) {
    return readPem(trimmed, name)
  }
  const read = readVkey(trimmed)
  return read.ok && name !== undefined && read.verifier.name !== name ? no(`the key is named ${read.verifier.name}, not ${name}`) : read
}

const readVkey = (text: string): ReadVerifier => {
  const [, name = '', keyId, key = ''] = /^([^+]+)\+([\da-f]{8})\+(.+)$/u.exec(text) ?? []
  if (!isValidKeyName(name)) {
    return no('neither PEM nor a verifier string (name+id+key)')
  }
  const encoded = decodeStrictBase64(key)
  if (encoded?.length !== 33 || encoded[0] !== ed25519[0]) {
    return no('the verifier string holds no Ed25519 key')
  }
  const verifier = createNoteVerifier(name, importPublicKey(encoded.subarray(1)))
  return verifier.keyId === keyId ? { ok: true, verifier } : no('the verifier string is damaged: its id is not that of its key')
}

const readPem = (text: string, name: string | undefined): ReadVerifier => {
  if (name === undefined) {
    return no('PEM has no name of the key')
  }
  if (!isValidKeyName(name)) {
    return no(`a key cannot have the name ${JSON.stringify(name)}`)
  }
  if (text.includes('PRIVATE KEY')) {
    return no('this is a private key; give the public one')
  }
  const [, body = ''] = /^-----BEGIN PUBLIC KEY-----([^-]+)-----END PUBLIC KEY-----/.exec(text) ?? []
  const der = decodeStrictBase64(body.replaceAll(/\s/g, ''))
  if (der?.length !== derStart.length + 32 || !areBytesEqual(der.subarray(0, derStart.length), derStart)) {
    return no('not an Ed25519 public key')
  }
  return { ok: true, verifier: createNoteVerifier(name, importPublicKey(der.subarray(derStart.length))) }
}

/** Not empty, no Unicode space, no plus, no control characters. */
export const isValidKeyName = (name: string): boolean => /^[^+\s\p{Cc}]+$/u.test(name) && name.isWellFormed()
const no = (why: string): ReadVerifier => ({ ok: false, why })
