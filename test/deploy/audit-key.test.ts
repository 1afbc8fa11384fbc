import { execFile } from 'node:child_process'
import { createPrivateKey } from 'node:crypto'
import { mkdtemp, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { root } from './support/compose-model.js'

const createKey = (file: string) => promisify(execFile)(process.execPath, [join(root, 'deploy/make-audit-key.mjs'), file])

describe('the script that creates the audit signing key', () => {
  let directory: string
  let file: string
  beforeEach(async () => {
    directory = await mkdtemp(join(tmpdir(), 'room-ledger-key-'))
    file = join(directory, 'audit-key.pem')
  })
  afterEach(() => rm(directory, { recursive: true, force: true }))

  it('creates an Ed25519 key in PKCS#8 format that only its owner can read', async () => {
    await createKey(file)
    expect(createPrivateKey(await readFile(file)).asymmetricKeyType).toBe('ed25519')
    expect((await stat(file)).mode & 0o777).toBe(0o600)
    expect(await readdir(directory)).toEqual(['audit-key.pem'])
  })

  it('keeps an existing key, even when several processes run at once', async () => {
    await Promise.all([createKey(file), createKey(file), createKey(file)])
    const firstKey = await readFile(file, 'utf8')
    await createKey(file)
    expect(await readFile(file, 'utf8')).toBe(firstKey)
    expect(await readdir(directory)).toEqual(['audit-key.pem'])
  })

  it('fails without overwriting a file that is not a key', async () => {
    await writeFile(file, 'no key at all')
    await expect(createKey(file)).rejects.toThrow()
    expect(await readFile(file, 'utf8')).toBe('no key at all')
  })
})
