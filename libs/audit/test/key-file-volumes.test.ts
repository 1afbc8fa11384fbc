import fs, { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { beforeEach, expect, it, onTestFinished, vi } from 'vitest'
import { createKeyFile, readKeyFile } from '../src/keys/key-file.js'

let directory: string
let file: string
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'room-ledger-key-'))
  file = join(directory, 'key.pem')
  return () => rmSync(directory, { recursive: true })
})

it('creates a key file on a volume that does not support hard links, without overwriting an existing key', () => {
  const link = vi.spyOn(fs, 'linkSync').mockImplementation(() => {
    throw Object.assign(new Error('operation not permitted'), { code: 'EPERM' })
  })
  syncBuiltinESMExports()
  onTestFinished(() => {
    link.mockRestore()
    syncBuiltinESMExports()
  })
  createKeyFile(file)
  const pem = readFileSync(file, 'utf8')

  expect(() => createKeyFile(file)).toThrow('operation not permitted')
  expect([readdirSync(directory), readFileSync(file, 'utf8')]).toEqual([['key.pem'], pem])
})

it.each(['utf8', 'utf16le'] as const)('reads a key that was saved as %s with a byte order mark', (encoding) => {
  createKeyFile(file)
  writeFileSync(file, `\uFEFF${readFileSync(file, 'utf8').replaceAll('\n', '\r\n')}`, encoding)
  expect(readKeyFile(file).ok).toBe(true)
})

it('names the cause if a key is UTF-16 without a byte order mark', () => {
  createKeyFile(file)
  writeFileSync(file, readFileSync(file, 'utf8'), 'utf16le')
  expect(readKeyFile(file).why).toContain('UTF-16 without a byte order mark')
})
