import { generateKeyPairSync } from 'node:crypto'
import { describe, expect, it } from 'vitest'
import { formatCheckpoint, emptyRoot, hashLeaf, verifyCheckpoint, parseCheckpoint, signNote, createNoteVerifier } from '../src/index.js'

const origin = 'room-ledger.example/1400000001'
const root = hashLeaf('a')

describe('the checkpoint format', () => {
  it('round-trips the example from the C2SP specification', () => {
    const body = 'example.com/behind-the-sofa\n20852163\nCsUYapGGPo4dkMgIAUqom/Xajj7h2fB2MPA3j2jxq2I=\n'
    const checkpoint = parseCheckpoint(body)
    expect(checkpoint).toMatchObject({ origin: 'example.com/behind-the-sofa', size: 20_852_163 })
    expect(checkpoint && formatCheckpoint(checkpoint)).toBe(body)
  })

  it('represents an empty tree with size 0 and the empty root', () => {
    const body = formatCheckpoint({ origin, size: 0, root: emptyRoot })
    expect(body).toBe(`${origin}\n0\n47DEQpj8HBSa+/TImW+5JCeuQeRkm5NMpJWZG3hSuFU=\n`)
    expect(parseCheckpoint(body)).toEqual({ origin, size: 0, root: emptyRoot })
  })

  it('ignores extension lines', () => {
    expect(parseCheckpoint(`${formatCheckpoint({ origin, size: 7, root })}more\nand more\n`)).toEqual({ origin, size: 7, root })
  })

  const body = formatCheckpoint({ origin, size: 7, root })
  it.each([
    ['no content', ''],
    ['no origin', body.replace(origin, '')],
    ['a size with a leading zero', body.replace('\n7\n', '\n07\n')],
    ['a negative size', body.replace('\n7\n', '\n-7\n')],
    ['a size beyond the safe integer range', body.replace('\n7\n', '\n9007199254740993\n')],
    ['no size', body.replace('\n7\n', '\n')],
    ['a short root', body.replace(/.{4}=\n$/, '\n')],
    ['stray base64 bits in the root', body.replace(/.=\n$/, '9=\n')],
    ['a trailing blank line', `${body}\n`],
    ['no newline at the end', body.slice(0, -1)],
  ])('does not parse a body with %s', (_, text) => {
    expect(parseCheckpoint(text)).toBeUndefined()
  })

  it.each([
    ['an origin that spans several lines', { origin: `${origin}\n8\n${root.toString('base64')}`, size: 7, root }],
    ['no origin', { origin: '', size: 7, root }],
    ['a fractional size', { origin, size: 0.5, root }],
    ['a negative size', { origin, size: -1, root }],
    ['a root of the wrong length', { origin, size: 7, root: root.subarray(1) }],
  ])('refuses to format a checkpoint with %s', (_, checkpoint) => {
    expect(() => formatCheckpoint(checkpoint)).toThrow(TypeError)
  })
})

describe('checkpoint verification', () => {
  const { privateKey, publicKey } = generateKeyPairSync('ed25519')
  const verifier = createNoteVerifier(origin, publicKey)
  const note = signNote(formatCheckpoint({ origin, size: 7, root }), { name: origin, privateKey })

  it('returns the checkpoint if a trusted key signed it', () => {
    expect(verifyCheckpoint(note, [verifier])).toEqual({ ok: true, checkpoint: { origin, size: 7, root } })
  })

  it('returns different errors for an unknown key, an altered body, and malformed input', () => {
    const unknownVerifier = createNoteVerifier(origin, generateKeyPairSync('ed25519').publicKey)
    expect(verifyCheckpoint(note, [unknownVerifier])).toEqual({ ok: false, problem: 'no-known-key' })
    expect(verifyCheckpoint(note.replace('\n7\n', '\n8\n'), [verifier])).toEqual({ ok: false, problem: 'bad-signature' })
    expect(verifyCheckpoint('checkpoint', [verifier])).toEqual({ ok: false, problem: 'malformed' })
  })

  it('rejects text that has a valid signature but is not a checkpoint', () => {
    const otherNote = signNote('a letter\n', { name: origin, privateKey })
    expect(verifyCheckpoint(otherNote, [verifier])).toEqual({ ok: false, problem: 'no-checkpoint' })
  })
})
