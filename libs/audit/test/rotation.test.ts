import { generateKeyPairSync } from 'node:crypto'
import { describe, expect, it } from 'vitest'
import { parseCheckpoint, verifyRotation, signRotationStatement, signNote, createNoteVerifier } from '../src/index.js'

const origin = 'room-ledger.example/1400000001'
const generateKey = () => {
  const { privateKey, publicKey } = generateKeyPairSync('ed25519')
  return { signer: { name: origin, privateKey }, verifier: createNoteVerifier(origin, publicKey) }
}
const [oldKey, newKey, unrelatedKey] = [generateKey(), generateKey(), generateKey()]
const rotation = { origin, from: oldKey.verifier.vkey, to: newKey.verifier.vkey, at: '2026-03-26T17:29:16.000Z' }
const statement = signRotationStatement(rotation, oldKey.signer)
const body = statement.slice(0, statement.indexOf('\n\n') + 1)

describe('a key rotation statement', () => {
  it('reveals the new public key when it is verified with the old key', () => {
    const result = verifyRotation(statement, oldKey.verifier)
    expect(result).toMatchObject({ ok: true, rotation, to: { name: origin, vkey: newKey.verifier.vkey } })
  })

  it('has one line each for the header, origin, old key, new key, and time', () => {
    expect(body).toBe(`room-ledger key rotation v1\n${origin}\n${rotation.from}\n${rotation.to}\n${rotation.at}\n`)
  })

  it('cannot be parsed as a checkpoint', () => {
    expect(parseCheckpoint(body)).toBeUndefined()
  })

  it.each([
    ['is signed by an unrelated key', signNote(body, unrelatedKey.signer), 'no-known-key'],
    ['is signed only by the new key', signNote(body, newKey.signer), 'no-known-key'],
    ['has an altered new key', statement.replace(rotation.to, unrelatedKey.verifier.vkey), 'bad-signature'],
    ['has an altered time', statement.replace('2026', '2027'), 'bad-signature'],
    ['is not a signed note', body, 'malformed'],
    ['rotates a different key', signNote(body.replace(rotation.from, unrelatedKey.verifier.vkey), oldKey.signer), 'other-key'],
    ['has an extra line', signNote(`${body}more\n`, oldKey.signer), 'malformed'],
    ['has an extra blank line', signNote(`${body}\n`, oldKey.signer), 'malformed'],
    ['has no time', signNote(body.replace(`${rotation.at}\n`, ''), oldKey.signer), 'malformed'],
    ['has an invalid new key', signNote(body.replace(rotation.to, 'none'), oldKey.signer), 'malformed'],
    ['has an unknown version', signNote(body.replace('v1', 'v2'), oldKey.signer), 'malformed'],
    ['has an unrelated body', signNote('a letter\n', oldKey.signer), 'malformed'],
  ])('is rejected if it %s', (_, note, problem) => {
    expect(verifyRotation(note, oldKey.verifier)).toEqual({ ok: false, problem })
  })

  it.each([
    ['a signer other than the old key', rotation, newKey.signer],
    ['an invalid new key', { ...rotation, to: 'none' }, oldKey.signer],
    ['an invalid time', { ...rotation, at: '26 March' }, oldKey.signer],
    ['a two-line origin', { ...rotation, origin: 'a\nb' }, oldKey.signer],
  ])('cannot be created with %s', (_, rotation, signer) => {
    expect(() => signRotationStatement(rotation, signer)).toThrow(TypeError)
  })
})
