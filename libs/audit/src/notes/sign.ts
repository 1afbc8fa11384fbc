import { createPublicKey, sign, type KeyObject } from 'node:crypto'
import { isValidNoteBody } from './note.js'
import { rotationHeader, parseRotation, type KeyRotation } from './rotation.js'
import { createNoteVerifier } from './verifier.js'

export interface NoteSigner {
  readonly name: string
  /** Ed25519. */
  readonly privateKey: KeyObject
}

/**
 * Signs a text as C2SP signed-note has it: the text, a blank line, and a line `— name base64(key id ‖ signature)`.
 *
 * @param body ends with a newline, holds no other control characters
 * @throws TypeError when the body or the name of the key cannot be in a note
 */
export const signNote = (body: string, { name, privateKey }: NoteSigner): string => {
  if (!isValidNoteBody(body)) {
    throw new TypeError('the text of a note ends with a newline and has no other control characters')
  }
  const { keyId } = createNoteVerifier(name, createPublicKey(privateKey))
  const signature = Buffer.concat([Buffer.from(keyId, 'hex'), sign(null, Buffer.from(body), privateKey)])
  return `${body}\n\u2014 ${name} ${signature.toString('base64')}\n`
}

/**
 * The old key vouches for the new one: a signed note that names both.
 *
 * @param old the key that `from` names
 * @throws TypeError when it is another, or a field cannot be in a statement
 */
export const signRotationStatement = ({ origin, from, to, at }: KeyRotation, old: NoteSigner): string => {
  const body = `${[rotationHeader, origin, from, to, at].join('\n')}\n`
  if (!parseRotation(body)) {
    throw new TypeError('no statement of rotation can be made of these fields')
  }
  if (createNoteVerifier(old.name, createPublicKey(old.privateKey)).vkey !== from) {
    throw new TypeError('a rotation is signed by the key that it is from')
  }
  return signNote(body, old)
}
