import { createPublicKey, sign, type KeyObject } from 'node:crypto'
import { isValidNoteBody } from './note.js'
import { rotationHeader, parseRotation, type KeyRotation } from './rotation.js'
import { createNoteVerifier } from './verifier.js'

export interface NoteSigner {
  readonly name: string
  /** An Ed25519 private key. */
  readonly privateKey: KeyObject
}

/**
 * Creates a C2SP signed note: the body, a blank line, and the signature line `— name base64(key ID ‖ signature)`.
 *
 * @param body It must end with a newline and contain no other control characters.
 * @throws TypeError if the body or the key name is invalid.
 */
export const signNote = (body: string, { name, privateKey }: NoteSigner): string => {
  if (!isValidNoteBody(body)) {
    throw new TypeError('The body of a note must end with a newline and contain no other control characters')
  }
  const { keyId } = createNoteVerifier(name, createPublicKey(privateKey))
  const signature = Buffer.concat([Buffer.from(keyId, 'hex'), sign(null, Buffer.from(body), privateKey)])
  return `${body}\n\u2014 ${name} ${signature.toString('base64')}\n`
}

/**
 * Creates a key rotation statement, which names the old and new keys and is signed with the old key.
 *
 * @param old The private key that corresponds to `from`.
 * @throws TypeError if `old` does not match `from`, or a field is invalid.
 */
export const signRotationStatement = ({ origin, from, to, at }: KeyRotation, old: NoteSigner): string => {
  const body = `${[rotationHeader, origin, from, to, at].join('\n')}\n`
  if (!parseRotation(body)) {
    throw new TypeError('The fields do not form a valid rotation statement')
  }
  if (createNoteVerifier(old.name, createPublicKey(old.privateKey)).vkey !== from) {
    throw new TypeError('A rotation statement must be signed by the key that it replaces')
  }
  return signNote(body, old)
}
