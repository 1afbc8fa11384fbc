import { generateKeyPairSync } from 'node:crypto'
import { describe, expect, it } from 'vitest'
import { parseCheckpoint, verifyRotation, signRotationStatement, signNote, createNoteVerifier } from '../src/index.js'

const origin = 'room-ledger.example/1400000001'
const newKey = () => {
  const { privateKey, publicKey } = generateKeyPairSync('ed25519')
  return { signer: { name: origin, privateKey }, verifier: createNoteVerifier(origin, publicKey) }
}
const [old, next, stranger] = [newKey(), newKey(), newKey()]
const rotation = { origin, from: old.verifier.vkey, to: next.verifier.vkey, at: '2026-03-26T17:29:16.000Z' }
const statement = signRotationStatement(rotation, old.signer)
const body = statement.slice(0, statement.indexOf('\n\n') + 1)

describe('a key rotation statement', () => {
  it('reveals the new public key when it is verified with the old key', () => {
    const read = verifyRotation(statement, old.verifier)
    expect(read).toMatchObject({ ok: true, rotation, to: { name: origin, vkey: next.verifier.vkey } })
  })

  it('has one line each for the header, origin, old key, new key, and time', () => {
    expect(body).toBe(`room-ledger key rotation v1\n${origin}\n${rotation.from}\n${rotation.to}\n${rotation.at}\n`)
  })

  it('cannot be parsed as a checkpoint', () => {
    expect(parseCheckpoint(body)).toBeUndefined()
  })

  it.each([
    ['is signed by an unrelated key', signNote(body, stranger.signer), 'no-known-key'],
    ['is signed only by the new key', signNote(body, next.signer), 'no-known-key'],
    ['has an altered new key', statement.replace(rotation.to, stranger.verifier.vkey), 'bad-signature'],
    ['has an altered time', statement.replace('2026', '2027'), 'bad-signature'],
    ['is not a signed note', body, 'malformed'],
    ['rotates a different key', signNote(body.replace(rotation.from, stranger.verifier.vkey), old.signer), 'other-key'],
    ['has an extra line', signNote(`${body}more\n`, old.signer), 'malformed'],
    ['has an extra blank line', signNote(`${body}\n`, old.signer), 'malformed'],
    ['has no time', signNote(body.replace(`${rotation.at}\n`, ''), old.signer), 'malformed'],
    ['has an invalid new key', signNote(body.replace(rotation.to, 'none'), old.signer), 'malformed'],
    ['has an unknown version', signNote(body.replace('v1', 'v2'), old.signer), 'malformed'],
    ['has an unrelated body', signNote('a letter\n', old.signer), 'malformed'],
  ])('is rejected if it %s', (_, note, problem) => {
    expect(verifyRotation(note, old.verifier)).toEqual({ ok: false, problem })
  })

  it.each([
    ['a signer other than the old key', rotation, next.signer],
    ['an invalid new key', { ...rotation, to: 'none' }, old.signer],
    ['an invalid time', { ...rotation, at: '26 March' }, old.signer],
    ['a two-line origin', { ...rotation, origin: 'a\nb' }, old.signer],
  ])('cannot be created with %s', (_, rotation, signer) => {
    expect(() => signRotationStatement(rotation, signer)).toThrow(TypeError)
  })
})
