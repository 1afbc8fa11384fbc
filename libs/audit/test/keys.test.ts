import { createPublicKey, generateKeyPairSync, type KeyObject } from 'node:crypto'
import { existsSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { createMemoryStore } from '../../store/test/support/memory-store.js'
import type { EventStore } from '#store'
import {
  registerSigningKey,
  createKeyFile,
  readRegisteredSigningKeys,
  readKeyFile,
  verifyRotation,
  rotateKeyFile,
  getRotationFilePath,
  signRotationStatement,
  createNoteVerifier,
  type NoteVerifier,
} from '../src/index.js'
import { createTestDirectory, origin } from './support/ledger.js'

const at = '2026-01-01T00:00:00.000Z'
const now = () => at
const generateKey = (): { privateKey: KeyObject; verifier: NoteVerifier } => {
  const { privateKey, publicKey } = generateKeyPairSync('ed25519')
  return { privateKey, verifier: createNoteVerifier(origin, publicKey) }
}
const signStatement = (from: ReturnType<typeof generateKey>, to: ReturnType<typeof generateKey>): string =>
  signRotationStatement({ origin, from: from.verifier.vkey, to: to.verifier.vkey, at }, { name: origin, privateKey: from.privateKey })
const registerKey = (store: EventStore, { verifier }: { verifier: NoteVerifier }, statements?: string) =>
  registerSigningKey({ store, verifier, statements, now })

describe('a key file', () => {
  it('is created with owner-only permissions, can be read back, and leaves no temporary file', () => {
    const directory = createTestDirectory()
    const file = join(directory, 'deep', 'key.pem')
    expect(readKeyFile(file)).toMatchObject({ ok: false, problem: 'missing' })
    const createdKey = createKeyFile(file)
    expect(statSync(file).mode & 0o777).toBe(0o600)
    const result = readKeyFile(file)
    expect(result.ok && result.privateKey.equals(createdKey)).toBe(true)
    expect(readdirSync(join(directory, 'deep'))).toEqual(['key.pem'])
  })

  it('is not overwritten when another key is created at the same path', () => {
    const directory = createTestDirectory()
    const file = join(directory, 'key.pem')
    createKeyFile(file)
    const before = readFileSync(file, 'utf8')
    expect(() => createKeyFile(file)).toThrow(/EEXIST/)
    expect([readFileSync(file, 'utf8'), readdirSync(directory)]).toEqual([before, ['key.pem']])
  })

  it.each<[string, string]>([
    ['arbitrary text', 'a secret of somebody else'],
    ['an invalid PEM', '-----BEGIN PRIVATE KEY-----\na secret of somebody else\n-----END PRIVATE KEY-----\n'],
    ['a public key', generateKeyPairSync('ed25519').publicKey.export({ type: 'spki', format: 'pem' }).toString()],
    [
      'an encrypted key',
      generateKeyPairSync('ed25519').privateKey.export({ type: 'pkcs8', format: 'pem', cipher: 'aes-256-cbc', passphrase: 'x' }).toString(),
    ],
    ['a key of another type', generateKeyPairSync('x25519').privateKey.export({ type: 'pkcs8', format: 'pem' }).toString()],
    ['nothing', ''],
  ])('is rejected if it contains %s, and the error does not reveal its content', (_, text) => {
    const file = join(createTestDirectory(), 'key.pem')
    writeFileSync(file, text)
    const result = readKeyFile(file)
    expect(result.ok).toBe(false)
    expect(JSON.stringify(result)).not.toContain('secret')
    const contentLines = text.split('\n').filter((line) => line.length > 8 && !line.startsWith('-----'))
    expect(contentLines.filter((line) => JSON.stringify(result).includes(line))).toEqual([])
  })

  it('is reported as unreadable if the path is a directory', () => {
    expect(readKeyFile(createTestDirectory())).toMatchObject({ ok: false, problem: 'unreadable', why: expect.stringContaining('EISDIR') })
  })
})

describe('registering a signing key', () => {
  it('accepts the first key unconditionally and records it only once', async () => {
    const store = createMemoryStore()
    const key = generateKey()
    for (let attempt = 0; attempt < 2; attempt += 1) {
      expect(await registerKey(store, key)).toMatchObject({ ok: true })
    }
    expect(await readRegisteredSigningKeys(store)).toMatchObject([
      { verifier: { vkey: key.verifier.vkey }, statement: null, adoptedAt: at },
    ])
  })

  it('accepts a replacement key only with a rotation statement signed by the previous key', async () => {
    const store = createMemoryStore()
    const [oldKey, newKey, unrelatedKey] = [generateKey(), generateKey(), generateKey()]
    await registerKey(store, oldKey)
    expect(await registerKey(store, newKey)).toMatchObject({ ok: false, problem: 'other-key', current: { vkey: oldKey.verifier.vkey } })
    for (const invalidStatement of [
      '',
      'nonsense',
      signStatement(unrelatedKey, newKey),
      signStatement(oldKey, unrelatedKey),
      signStatement(newKey, oldKey),
    ]) {
      expect(await registerKey(store, newKey, invalidStatement)).toMatchObject({ ok: false, problem: 'bad-statement' })
    }
    expect(await readRegisteredSigningKeys(store)).toHaveLength(1)

    expect(await registerKey(store, newKey, signStatement(oldKey, newKey))).toMatchObject({ ok: true })
    const [, second] = await readRegisteredSigningKeys(store)
    const result = verifyRotation(second!.statement!, oldKey.verifier)
    expect(result.ok && result.to.vkey).toBe(newKey.verifier.vkey)
    expect(await registerKey(store, oldKey)).toMatchObject({ ok: false, problem: 'other-key' })
  })

  it('follows a chain of key rotations, even if the statements are out of order or some are unrelated', async () => {
    const store = createMemoryStore()
    const [a, b, c, d] = [generateKey(), generateKey(), generateKey(), generateKey()]
    await registerKey(store, a)
    const statements = [signStatement(b, c), signStatement(d, a), signStatement(a, b)].join('')
    expect(await registerKey(store, c, statements)).toMatchObject({ ok: true })
    expect((await readRegisteredSigningKeys(store)).map(({ verifier }) => verifier.vkey)).toEqual(
      [a, b, c].map(({ verifier }) => verifier.vkey),
    )
    expect(await registerKey(store, d, signStatement(c, a) + signStatement(a, b))).toMatchObject({ ok: false, problem: 'bad-statement' })
  })

  it('records a key only once when many instances start concurrently', async () => {
    const store = createMemoryStore()
    const [a, b] = [generateKey(), generateKey()]
    await Promise.all(Array.from({ length: 5 }, () => registerKey(store, a)))
    const results = await Promise.all(Array.from({ length: 5 }, () => registerKey(store, b, signStatement(a, b))))
    expect(results.every(({ ok }) => ok)).toBe(true)
    expect(await readRegisteredSigningKeys(store)).toHaveLength(2)
  })
})

describe('key file rotation', () => {
  const setUp = () => {
    const file = join(createTestDirectory(), 'key.pem')
    return { file, first: createNoteVerifier(origin, createPublicKey(createKeyFile(file))) }
  }
  const rotate = async (file: string, removeOld = false) => {
    const rotated = await rotateKeyFile({ file, origin, at, removeOld })
    if (!rotated.ok) {
      throw new Error(rotated.why)
    }
    return rotated
  }
  const readVerifier = (file: string): NoteVerifier => {
    const result = readKeyFile(file)
    if (!result.ok) {
      throw new Error(result.why)
    }
    return createNoteVerifier(origin, createPublicKey(result.privateKey))
  }

  it('replaces the key, writes a rotation statement, and keeps the old key', async () => {
    const { file, first } = setUp()
    const rotated = await rotate(file)
    expect(readVerifier(file).vkey).toBe(rotated.to.vkey)
    expect([rotated.from.vkey, readVerifier(rotated.oldPrivateFile!).vkey]).toEqual([first.vkey, first.vkey])
    expect([statSync(file), statSync(rotated.oldPrivateFile!)].map(({ mode }) => mode & 0o777)).toEqual([0o600, 0o600])
    const result = verifyRotation(readFileSync(getRotationFilePath(file), 'utf8'), first)
    expect(result.ok && result.to.vkey).toBe(rotated.to.vkey)
    expect(createPublicKey(readFileSync(rotated.oldPublicFile)).equals(first.publicKey)).toBe(true)
  })

  it('keeps no copy of the old private key if removeOld is set', async () => {
    const { file, first } = setUp()
    const { oldPrivateFile } = await rotate(file, true)
    expect([oldPrivateFile, existsSync(`${file}.${first.keyId}.old`)]).toEqual([undefined, false])
  })

  it('registers both new keys when the key is rotated twice between restarts', async () => {
    const { file, first } = setUp()
    const store = createMemoryStore()
    await registerKey(store, { verifier: first })
    const keys = [first, (await rotate(file)).to, (await rotate(file)).to]
    expect(await registerKey(store, { verifier: readVerifier(file) }, readFileSync(getRotationFilePath(file), 'utf8'))).toMatchObject({
      ok: true,
    })
    expect((await readRegisteredSigningKeys(store)).map(({ verifier }) => verifier.vkey)).toEqual(keys.map(({ vkey }) => vkey))
  })

  it('fails if the key file does not exist', async () => {
    expect(await rotateKeyFile({ file: join(createTestDirectory(), 'none.pem'), origin, at, removeOld: false })).toMatchObject({
      ok: false,
    })
  })
})
