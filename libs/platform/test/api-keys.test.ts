import { createHash } from 'node:crypto'
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { ApiKeysFileError, openApiKeys } from '../src/index.js'

const hash = (secret: string): string => createHash('sha256').update(secret).digest('hex')
const reader = { id: 'reader', sha256: hash('s1'), scopes: ['rooms:read'] }
const writer = { id: 'writer', sha256: hash('s2').toUpperCase(), scopes: ['rooms:read', 'rooms:command'], mayActFor: true }

describe('the API key registry', () => {
  let directory: string
  let file: string
  beforeAll(() => {
    directory = mkdtempSync(join(tmpdir(), 'room-ledger-keys-'))
    file = join(directory, 'keys.json')
  })
  afterAll(() => rmSync(directory, { recursive: true }))
  const writeKeysFile = (content: unknown): void => writeFileSync(file, typeof content === 'string' ? content : JSON.stringify(content))

  it('finds a key by its secret and rejects unknown secrets', () => {
    writeKeysFile([reader, writer])
    const keys = openApiKeys(file)
    expect(keys.verify('s1')).toEqual({ kind: 'apiKey', id: 'reader', scopes: ['rooms:read'], mayActFor: false })
    expect(keys.verify('s2')).toEqual({ kind: 'apiKey', id: 'writer', scopes: ['rooms:read', 'rooms:command'], mayActFor: true })
    for (const unknownSecret of ['', 's3', 'S1', reader.sha256]) {
      expect(keys.verify(unknownSecret)).toBeUndefined()
    }
  })

  it.each<[string, unknown, RegExp]>([
    ['invalid JSON', '[{', /cannot be read as JSON: syntax error$/],
    ['UTF-16 without a byte order mark', '[\0]\0', /UTF-16 without a byte order mark/],
    ['an ID in a Windows code page', [{ ...reader, id: 'b\uFFFDro' }], /is not valid UTF-8/],
    ['an object instead of an array', {}, /must contain a JSON array/],
    ['a string instead of an entry', ['reader'], /entry 1 must be an object/],
    ['a missing ID', [{ ...reader, id: undefined }], /entry 1: id/],
    ['a 129-byte ID', [{ ...reader, id: 'é'.repeat(64) + 'x' }], /entry 1: id/],
    ['a line break in an ID', [{ ...reader, id: 'a\nb' }], /entry 1: id/],
    ['a secret instead of its hash', [reader, { ...writer, sha256: 'hunter2' }], /entry 2: sha256/],
    ['an unknown scope', [{ ...reader, scopes: ['rooms:*'] }], /entry 1: scopes must be an array with any of rooms:read/],
    ['scopes as a string', [{ ...reader, scopes: 'rooms:read' }], /entry 1: scopes/],
    ['mayActFor as a string', [{ ...reader, mayActFor: 'true' }], /entry 1: mayActFor/],
    ['an unknown field', [{ ...reader, hunter2: 1 }], /entry 1 may contain only/],
    ['a duplicate ID', [reader, { ...writer, id: 'reader' }], /entry 2: the id "reader" is already used by another entry/],
    ['a duplicate secret', [reader, { ...writer, sha256: reader.sha256 }], /entry 2: its secret is already used by another entry/],
  ])('rejects a file with %s and reports the location without leaking secrets', (_, content, message) => {
    writeKeysFile(content)
    expect(() => openApiKeys(file)).toThrow(ApiKeysFileError)
    expect(() => openApiKeys(file)).toThrow(message)
    expect(() => openApiKeys(file)).toThrow(file)
    expect(() => openApiKeys(file)).not.toThrow('hunter2')
  })

  it.each([
    ['empty', ''],
    ['only a line break', '\n'],
    ['one character', 'x'],
    ['one character and a line break', 'x\n'],
    ['published in the documentation', 'trying-only-never-in-production'],
    ['published in the documentation and hashed with a trailing line break', 'trying-only-never-in-production\n'],
  ])('rejects a secret that is %s, except in sandbox mode', (_, secret) => {
    writeKeysFile([reader, { ...writer, sha256: hash(secret).toUpperCase() }])
    expect(() => openApiKeys(file)).toThrow(/entry 2: its secret/)
    expect(openApiKeys(file, { isSandbox: true }).verify(secret)?.id).toBe('writer')
  })

  it.runIf(process.platform !== 'win32').each([0o666, 0o664, 0o646, 0o620, 0o602])(
    'rejects a file that other users can write to (mode %o), both at startup and on reload',
    (mode) => {
      writeKeysFile([reader])
      chmodSync(file, 0o644)
      const keys = openApiKeys(file)
      chmodSync(file, mode)
      try {
        expect(() => openApiKeys(file)).toThrow(`is writable by other users. Run: chmod go-w ${file}`)
        expect(() => keys.reload()).toThrow(ApiKeysFileError)
        expect(keys.verify('s1')?.id).toBe('reader')
      } finally {
        chmodSync(file, 0o600)
      }
    },
  )

  it('reports a missing file', () => {
    expect(() => openApiKeys(join(directory, 'none.json'))).toThrow('none.json cannot be read as JSON: ENOENT')
  })

  it('uses the new keys after a reload, and keeps the previous keys if the file is invalid', () => {
    writeKeysFile([reader])
    const keys = openApiKeys(file)
    writeKeysFile([writer])
    expect(keys.verify('s1')?.id).toBe('reader')
    keys.reload()
    expect([keys.verify('s1'), keys.verify('s2')?.id]).toEqual([undefined, 'writer'])
    writeKeysFile('[')
    expect(() => keys.reload()).toThrow(ApiKeysFileError)
    expect(keys.verify('s2')?.id).toBe('writer')
  })
})
