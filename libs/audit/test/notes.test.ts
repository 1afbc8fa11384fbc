import { createPrivateKey, createPublicKey, generateKeyPairSync, type KeyObject } from 'node:crypto'
import { describe, expect, it } from 'vitest'
import { verifyNote, parseNoteVerifier, signNote, createNoteVerifier, type NoteVerifier } from '../src/index.js'

/** Go's signer keys contain only the Ed25519 seed. The hex prefix turns the seed into a PKCS#8 key. */
const createKeyFromSeed = (seed: Buffer): KeyObject =>
  createPrivateKey({ key: Buffer.concat([Buffer.from('302e020100300506032b657004220420', 'hex'), seed]), format: 'der', type: 'pkcs8' })

const parseVerifier = (text: string): NoteVerifier => {
  const parsed = parseNoteVerifier(text)
  if (!parsed.ok) {
    throw new Error(parsed.why)
  }
  return parsed.verifier
}

// The example from the Go package golang.org/x/mod/sumdb/note.
const peter = {
  seed: Buffer.from('AYEKFALVFGyNhPJEMzD1QIDr+Y7hfZx09iUvxdXHKDFz', 'base64').subarray(1),
  vkey: 'PeterNeumann+c74f20a3+ARpc2QcUPDhMQegwxbzhKqiBfsVkmqq/LDE4izWy10TW',
  text: "If you think cryptography is the answer to your problem,\nthen you don't know what your problem is.\n",
  line: '\u2014 PeterNeumann x08go/ZJkuBS9UG/SffcvIAQxVBtiFupLLr8pAcElZInNIuGUgYN1FFYC2pZSNXgKvqfqdngotpRZb6KE6RyyBwJnAM=\n',
}
const enoch = {
  vkey: 'EnochRoot+af0cfe78+ATtqJ7zOtqQtYqOo0CpvDXNlMhV3HeJDpjrASKGLWdop',
  line: '\u2014 EnochRoot rwz+eBzmZa0SO3NbfRGzPCpDckykFXSdeX+MNtCOXm2/5n2tiOHp+vAF1aGrQ5ovTG01oOTGwnWLox33WWd1RvMc+QQ=\n',
}
const note = `${peter.text}\n${peter.line}`

describe('the signed note implementation', () => {
  it('produces the same encoded public key and signature as the Go reference example', () => {
    const privateKey = createKeyFromSeed(peter.seed)
    expect(createNoteVerifier('PeterNeumann', createPublicKey(privateKey)).vkey).toBe(peter.vkey)
    expect(signNote(peter.text, { name: 'PeterNeumann', privateKey })).toBe(note)
  })

  it('verifies the note in the Go example', () => {
    const result = verifyNote(note, [parseVerifier(peter.vkey)])
    expect(result).toEqual({ ok: true, body: peter.text })
  })

  it('ignores a signature by an unknown key, even if it is only one byte long', () => {
    const [keyId, oneByteSignature] = [Buffer.alloc(4, 7), Buffer.alloc(1)]
    const formatSignatureLine = (bytes: Buffer) => `\u2014 Other ${bytes.toString('base64')}\n`
    expect(verifyNote(note + formatSignatureLine(Buffer.concat([keyId, oneByteSignature])), [parseVerifier(peter.vkey)])).toEqual({
      ok: true,
      body: peter.text,
    })
    expect(verifyNote(note + formatSignatureLine(keyId), [parseVerifier(peter.vkey)])).toEqual({ ok: false, problem: 'malformed' })
  })

  it('verifies a note with two signatures if one or both keys are trusted', () => {
    const cosignedNote = note + enoch.line
    for (const verifiers of [
      [parseVerifier(enoch.vkey)],
      [parseVerifier(peter.vkey)],
      [parseVerifier(peter.vkey), parseVerifier(enoch.vkey)],
    ]) {
      expect(verifyNote(cosignedNote, verifiers)).toEqual({ ok: true, body: peter.text })
    }
  })

  it('verifies the example in the C2SP specification', () => {
    const key = parseVerifier('example.com/foo+530d903a+AekyeRrm56hApGFkyQR4ZCbV54Id2LKaANYcrnKv3U2k')
    const example =
      'This is an example message.\n\n' +
      '\u2014 example.com/foo Uw2QOkn8srV1yJGh2VYRlL1Tnagv1YEq6TfXppzi2ONncAlTgK7Ztg1ERYNZXsYjOBH3mFXmRKuwHjG1Yu72IneyaQM=\n'
    expect(verifyNote(example, [key])).toMatchObject({ ok: true, body: 'This is an example message.\n' })
  })
})

describe('a signed note', () => {
  const verifier = parseVerifier(peter.vkey)

  it('fails verification if any byte is altered', () => {
    const bytes = Buffer.from(note)
    const acceptedOffsets = [...bytes.keys()].filter((offset) => {
      const altered = Buffer.from(bytes)
      altered[offset]! += 1
      return verifyNote(altered.toString(), [verifier]).ok
    })
    expect(acceptedOffsets).toEqual([])
  })

  it('fails verification if it is truncated anywhere', () => {
    const results = [...note].map((_, end) => verifyNote([...note].slice(0, end).join(''), [verifier]).ok)
    expect(results).not.toContain(true)
  })

  it('fails verification if no trusted key signed it', () => {
    const otherVerifier = createNoteVerifier('PeterNeumann', generateKeyPairSync('ed25519').publicKey)
    expect(verifyNote(note, [otherVerifier])).toEqual({ ok: false, problem: 'no-known-key' })
    expect(verifyNote(note, [])).toEqual({ ok: false, problem: 'no-known-key' })
  })

  it('fails verification if one trusted signature is invalid, even if another is valid', () => {
    const privateKey = generateKeyPairSync('ed25519').privateKey
    const otherVerifier = createNoteVerifier('other', createPublicKey(privateKey))
    const text = 'Something else.\n'
    const withBadSignature = signNote(text, { name: 'other', privateKey }) + peter.line
    expect(verifyNote(withBadSignature, [otherVerifier]).ok).toBe(true)
    expect(verifyNote(withBadSignature, [otherVerifier, verifier])).toMatchObject({ ok: false, problem: 'bad-signature' })
    expect(verifyNote(`${note}${peter.line.replace('x08go/ZJ', 'x08go/ZK')}`, [verifier])).toMatchObject({ problem: 'bad-signature' })
  })

  it('may contain blank lines in its body', () => {
    const { privateKey, publicKey } = generateKeyPairSync('ed25519')
    const text = 'Ognuno\n\n\nsera.\n\n'
    expect(verifyNote(signNote(text, { name: 'k', privateKey }), [createNoteVerifier('k', publicKey)])).toMatchObject({
      ok: true,
      body: text,
    })
  })

  it.each([
    ['no content', ''],
    ['no signature', peter.text],
    ['no blank line', peter.text + peter.line],
    ['no body', `\n${peter.line}`],
    ['no newline at the end', note.slice(0, -1)],
    ['a blank line at the end', `${note}\n`],
    ['Windows line endings', note.replaceAll('\n', '\r\n')],
    ['a tab', note.replace(' ', '\t')],
    ['a hyphen instead of the dash', note.replace('\u2014', '-')],
    ['a line that is not a signature', `${note}more\n`],
    ['two spaces', note.replace('PeterNeumann ', 'PeterNeumann  ')],
    ['no signature after the key ID', `${peter.text}\n\u2014 PeterNeumann x08gow==\n`],
    ['stray base64 bits', note.replace('JnAM=', 'JnAN=')],
    ['a Unicode space in a key name', `${note}\u2014 a\u00a0b AAAAAAA=\n`],
    ['too many signatures', note + peter.line.repeat(100)],
    ['an oversized body', signNote(`${'x'.repeat(1_000_000)}\n`, { name: 'PeterNeumann', privateKey: createKeyFromSeed(peter.seed) })],
  ])('is malformed if it has %s', (_, text) => {
    expect(verifyNote(text, [verifier])).toEqual({ ok: false, problem: 'malformed' })
  })

  it.each([
    ['no final newline', 'text', 'k'],
    ['a control character', 'a\tb\n', 'k'],
    ['a lone surrogate', '\ud800\n', 'k'],
    ['a name with a space', 'text\n', 'a b'],
    ['a name with a plus', 'text\n', 'a+b'],
    ['no name', 'text\n', ''],
  ])('cannot be created with %s', (_, text, name) => {
    expect(() => signNote(text, { name, privateKey: createKeyFromSeed(peter.seed) })).toThrow(TypeError)
  })
})
