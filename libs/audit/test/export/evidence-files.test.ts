import { gzipSync } from 'node:zlib'
import { expect, it } from 'vitest'
import { describeFailure, findEvidenceFiles, verifyEvidence, type TrustOptions } from '../../src/export/index.js'
import { buildEvents, createFakeLedger, createSigner, generateKey, getVerifierString, toChunks } from './support/export-fixture.js'
import { createZip } from './support/zip.js'

const ledger = createFakeLedger(buildEvents(8))
const text = await ledger.export()
const files = { 'public-key.txt': getVerifierString(ledger.signer), 'export.ndjson': text }
const original = await createZip(files)
const withPrefix = (prefix: string) => Object.fromEntries(Object.entries(files).map(([name, content]) => [prefix + name, content]))

/** Returns whether the file is verified, or the code of the reason why it could not be checked. */
const verify = (bytes: Buffer, options: TrustOptions = {}) =>
  findEvidenceFiles([{ name: 'attachment', size: bytes.length, read: (start) => toChunks(bytes.subarray(start)) }])
    .then((evidence) => verifyEvidence(evidence, options, () => {}))
    .then(
      ({ ok }) => ok,
      (error) => describeFailure(error).code,
    )

it.each<[string, () => Promise<Buffer>, boolean | string]>([
  ['without compression', () => createZip(files, { level: 0 }), true],
  ['as ZIP64', () => createZip(files, { zip64: true }), true],
  ['on macOS', () => createZip({ ...withPrefix('__MACOSX/证据/._'), ...withPrefix('证据/') }), true],
  ['with backslashes', () => createZip(withPrefix('audit\\q3\\')), true],
  ['inside another ZIP file', () => createZip({ 'letter.txt': 'Hello', 'evidence.ZIP': original }), true],
  ['after an alteration', () => createZip({ ...files, 'export.ndjson': text.replace('account-3', 'account-9') }), false],
  ['with a password', () => createZip(files, { password: 'secret', zipCrypto: true }), 'unsupported-archive'],
  ['with a second export', () => createZip({ ...files, ...withPrefix('other/') }), 'several-exports'],
  ['without its export', () => createZip({ 'letter.txt': 'Hello' }), 'no-export'],
  ['without its key', () => createZip({ 'export.ndjson': text }), 'no-key'],
])('judges evidence that was zipped %s', async (_, build, expected) => {
  expect(await verify(await build())).toBe(expected)
})

const keptFiles = {
  'checkpoint.txt': ledger.checkpoint(8),
  'key-rotations.json': JSON.stringify({ items: [{ vkey: files['public-key.txt'], statement: null }] }),
  'public-key.txt': files['public-key.txt'],
}

it.each(Object.entries(keptFiles))('rejects a change to any character of %s, also if the user has their own key', async (name, content) => {
  const trusted = { keys: [files['public-key.txt']], rotations: keptFiles['key-rotations.json'] }
  const verifyWith = async (changed: string) => verify(await createZip({ ...files, ...keptFiles, [name]: changed }, { level: 0 }), trusted)
  expect(await verifyWith(content)).toBe(true)
  for (let index = 0; index < content.length; index += 1) {
    const changed = content.slice(0, index) + (content[index] === 'x' ? 'y' : 'x') + content.slice(index + 1)
    expect(await verifyWith(changed), changed).toBe(false)
  }
})

it("rejects another download's genuine checkpoint", async () => {
  expect(await verify(await createZip({ ...files, 'checkpoint.txt': ledger.checkpoint(4) }))).toBe(false)
})

const tarFile = Buffer.concat([Buffer.alloc(257), Buffer.from('ustar'), Buffer.alloc(250), Buffer.from(text)])

it.each([
  ['a .tar.gz file', gzipSync(tarFile), 'other-archive'],
  ['a .tar file', tarFile, 'other-archive'],
  ['a compressed export', gzipSync(text), 'other-archive'],
  ['a CSV file', Buffer.from('at,roomId\r\n'), 'not-an-export'],
])('names the real problem with %s, with or without a key', async (_, bytes, code) => {
  expect([await verify(bytes), await verify(bytes, { keys: [files['public-key.txt']] })]).toEqual([code, code])
})

it('does not mistake a damaged archive for a forgery', async () => {
  for (let offset = 250; offset < original.length - 300; offset += 97) {
    expect(await verify(original.subarray(0, offset))).toBe('damaged-archive')
    expect([true, 'damaged-archive']).toContain(await verify(Buffer.from(original.with(offset, original[offset]! ^ 0xff))))
  }
})

it("prefers the user's key to the one in the archive", async () => {
  expect(await verify(original, { keys: [getVerifierString(createSigner(generateKey()))] })).toBe(false)
})

it.each<[string, (note: string) => string, boolean | string]>([
  ['trailing spaces', (note) => note.replaceAll('\n', ' \t\r\n'), true],
  ['indentation and no-break spaces', (note) => note.replaceAll('\n', '\n  ').replaceAll(' ', '\u00a0'), true],
  ['no blank line', (note) => note.replace('\n\n', '\n'), true],
  ['no signature', (note) => note.split('\n\n')[0]!, 'invalid-checkpoint'],
  ['another size', (note) => note.replace('\n4\n', '\n5\n'), false],
])('judges a saved checkpoint with %s', async (_, save, expected) => {
  expect(await verify(original, { checkpoint: save(ledger.checkpoint(4)) })).toBe(expected)
})
