import { createPrivateKey, createPublicKey, generateKeyPairSync, type KeyObject } from 'node:crypto'
import { describe, expect, it } from 'vitest'
import { parseNoteVerifier, signNote, verifyNote, createNoteVerifier } from '../src/index.js'

// The example from the Go package golang.org/x/mod/sumdb/note.
const vkey = 'PeterNeumann+c74f20a3+ARpc2QcUPDhMQegwxbzhKqiBfsVkmqq/LDE4izWy10TW'
const toPem = (key: KeyObject): string => key.export({ format: 'pem', type: key.type === 'private' ? 'pkcs8' : 'spki' }).toString()

describe('a public key in the one-line signed note format', () => {
  it('round-trips the published example', () => {
    const parsed = parseNoteVerifier(`${vkey}\n`)
    expect(parsed).toMatchObject({ ok: true, verifier: { name: 'PeterNeumann', keyId: 'c74f20a3', vkey } })
    expect(parsed.ok && createNoteVerifier('PeterNeumann', parsed.verifier.publicKey).vkey).toBe(vkey)
  })

  it('is rejected if it is truncated or any byte is altered', () => {
    const corruptedKeys: string[] = []
    for (let start = 0; start < vkey.length; start += 1) {
      for (let end = start + 1; end <= vkey.length; end += 1) {
        if (end - start < vkey.length) {
          corruptedKeys.push(vkey.slice(start, end))
        }
      }
    }
    for (const offset of Buffer.from(vkey).keys()) {
      const altered = Buffer.from(vkey)
      altered[offset]! += 1
      corruptedKeys.push(altered.toString())
    }
    expect(corruptedKeys.filter((text) => parseNoteVerifier(text).ok)).toEqual([])
  })

  it.each([
    ['an oversized key with a matching ID', 'PeterNeumann+cc469956+ARpc2QcUPDhMQegwxbzhKqiBfsVkmqq/LDE4izWy10TWBADKEY=='],
    ['an unknown algorithm with a matching ID', 'PeterNeumann+173116ae+ZRpc2QcUPDhMQegwxbzhKqiBfsVkmqq/LDE4izWy10TW'],
    ['an uppercase ID', vkey.replace('c74f20a3', 'C74F20A3')],
    ['no content', ''],
    ['unrelated content', '{"keys":[]}'],
  ])('is rejected with a reason if it has %s', (_, text) => {
    expect(parseNoteVerifier(text)).toEqual({ ok: false, why: expect.stringMatching(/verifier string/) })
  })

  it('is rejected if its name is not the expected name', () => {
    expect(parseNoteVerifier(vkey, 'EnochRoot')).toEqual({ ok: false, why: 'the key is named PeterNeumann, not EnochRoot' })
    expect(parseNoteVerifier(vkey, 'PeterNeumann').ok).toBe(true)
  })
})

describe('a PEM public key', () => {
  const { publicKey, privateKey } = generateKeyPairSync('ed25519')

  it('produces the same key as the one-line format when a key name is provided', () => {
    const name = 'room-ledger.example/1'
    const parsed = parseNoteVerifier(toPem(publicKey), name)
    expect(parsed).toMatchObject({ ok: true, verifier: { vkey: createNoteVerifier(name, publicKey).vkey } })
    const note = signNote('text\n', { name, privateKey: createPrivateKey(toPem(privateKey)) })
    expect(parsed.ok && verifyNote(note, [parsed.verifier]).ok).toBe(true)
  })

  it.each([
    ['a missing name', toPem(publicKey), undefined, /no name/],
    ['an invalid name', toPem(publicKey), 'a b', /is not a valid key name/],
    ['a private key', toPem(privateKey), 'k', /private key; provide the public key/],
    ['a key of another type', toPem(generateKeyPairSync('x25519').publicKey), 'k', /not an Ed25519/],
    ['a corrupt file', toPem(publicKey).replace('MCow', 'AAAA'), 'k', /not an Ed25519/],
  ])('is rejected when given %s, and the error does not include the key', (_, text, name, why) => {
    const parsed = parseNoteVerifier(text, name)
    expect(parsed).toEqual({ ok: false, why: expect.stringMatching(why) })
    expect(JSON.stringify(parsed)).not.toContain(text.split('\n')[1])
  })

  it('must be an Ed25519 public key', () => {
    expect(() => createNoteVerifier('k', privateKey)).toThrow(TypeError)
    expect(() => createNoteVerifier('k', createPublicKey(generateKeyPairSync('x25519').privateKey))).toThrow(TypeError)
  })
})
