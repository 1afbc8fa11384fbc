import {
  chmodSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { beforeEach, expect, it } from 'vitest'
import { openApiKeys } from '#platform/settings'
import { callProgram } from '../../../test/support/programs/call-program.js'
import { buildKeyEntry } from '../../../test/support/service/keys-file.js'
import { readKeyEntries, updateKeyEntries } from '../src/keys/keys-file.js'
import { createTrialKey } from '../src/serve/sandbox-mode.js'

let directory: string
let file: string
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'room-ledger-keys-'))
  file = join(directory, 'keys.json')
  return () => rmSync(directory, { recursive: true })
})
const runKeys = (...args: readonly string[]) => callProgram(['keys', ...args], { API_KEYS_FILE: 'keys.json' }, directory)

it('creates an API keys file that only its owner can read, and prints only the new secret', async () => {
  const { code, stdout } = await runKeys('add', 'dashboard', '--scopes', 'rooms:read, admin', '--may-act-for')

  expect([code, stdout]).toEqual([0, expect.stringMatching(/^[\da-f]{64}\n$/)])
  expect(openApiKeys(file).verify(stdout.trim())).toMatchObject({ id: 'dashboard', scopes: ['rooms:read', 'admin'], mayActFor: true })
  expect(readFileSync(file, 'utf8')).not.toContain(stdout.trim())
  expect(statSync(file).mode & 0o077).toBe(0)
})

it('lists and removes API keys in a UTF-16 file, editing the file in place', async () => {
  const entries = [buildKeyEntry('first-secret', ['admin'], 'first'), buildKeyEntry('second-secret', ['rooms:read'], 'second')]
  writeFileSync(file, `\uFEFF${JSON.stringify(entries)}`, 'utf16le')
  const { ino, mode } = statSync(file)

  expect((await runKeys('list')).stdout).toMatch(/^ID .*\nfirst +admin +no\nsecond +rooms:read +no\n$/)
  expect(await runKeys('remove', 'first')).toMatchObject({ code: 0 })

  expect(JSON.parse((await runKeys('list', '--json')).stdout)).toEqual([{ id: 'second', scopes: ['rooms:read'], mayActFor: false }])
  expect(statSync(file)).toMatchObject({ ino, mode })
})

it.each([
  ['a duplicate ID', ['add', 'first', '--scopes', 'admin'], 'already has a key'],
  ['an unknown scope', ['add', 'second', '--scopes', 'rooms:write'], 'unknown scope rooms:write'],
  ['no scope', ['add', 'second', '--scopes', ','], '--scopes is empty'],
  ['an empty ID', ['add', '', '--scopes', 'admin'], 'id must be'],
  ['the removal of an unknown ID', ['remove', 'second'], 'has no key with the ID second'],
])('rejects %s and leaves the file unchanged', async (_, args, message) => {
  const content = JSON.stringify([buildKeyEntry('first-secret', ['admin'], 'first')])
  writeFileSync(file, content)

  expect(await runKeys(...args)).toEqual({ code: 1, stdout: '', stderr: expect.stringContaining(message) })
  expect(readFileSync(file, 'utf8')).toBe(content)
})

it('does not overwrite an invalid API keys file', async () => {
  writeFileSync(file, '[{')
  expect(await runKeys('add', 'first', '--scopes', 'admin')).toMatchObject({ code: 1, stdout: '' })
  expect(readFileSync(file, 'utf8')).toBe('[{')
})

it('reports an error that mentions API_KEYS_FILE if that variable is not set', async () => {
  expect(await callProgram(['keys', 'list'], {}, directory)).toMatchObject({ code: 1, stderr: expect.stringContaining('API_KEYS_FILE') })
})

it.each(['support', 'try'])('adds the key %s to the demo, which keeps it and its own key when it starts again', async (id) => {
  const demo = await createTrialKey(join(directory, 'data'))
  const { stdout } = await callProgram(['keys', 'add', id, '--scopes', 'rooms:read'], {}, directory)
  await createTrialKey(join(directory, 'data'))

  const keys = openApiKeys(demo.file, { isSandbox: true })
  expect([keys.verify(demo.secret)?.id, keys.verify(stdout.trim())?.id]).toEqual(['demo-key', id])
})

it("does not use the demo's keys file if a vendor is configured", async () => {
  await createTrialKey(join(directory, 'data'))
  const { stderr } = await callProgram(['keys', 'list'], { LIVE_BASE_URL: 'http://127.0.0.1' }, directory)
  expect(stderr).toContain('API_KEYS_FILE is not set')
})

it('waits until another command has finished changing the API keys file', async () => {
  mkdirSync(`${file}.lock`)
  const update = updateKeyEntries(file, (entries) => [...entries, buildKeyEntry('second', ['admin'])])
  writeFileSync(file, JSON.stringify([buildKeyEntry('first', ['admin'])]))
  rmSync(`${file}.lock`, { recursive: true })
  await update

  expect(readKeyEntries(file).map(({ id }) => id)).toEqual(['first', 'second'])
})

it('removes a lock from before the machine started', async () => {
  mkdirSync(`${file}.lock`)
  utimesSync(`${file}.lock`, new Date('2001-01-01'), new Date('2001-01-01'))

  expect(await runKeys('add', 'first', '--scopes', 'admin')).toMatchObject({ code: 0 })
})

it.each(['', '\n'])('gives the demo a new key if its key file contains %j', async (content) => {
  await createTrialKey(directory)
  writeFileSync(join(directory, 'sandbox-api-key'), content)

  const demo = await createTrialKey(directory)

  expect(demo.secret).toMatch(/^try-/)
  expect(openApiKeys(demo.file, { isSandbox: true }).verify(demo.secret)?.id).toBe('demo-key')
  expect(await createTrialKey(directory)).toEqual(demo)
})

it('detects a change when Kubernetes swaps the symbolic link of a mounted secret', () => {
  const publish = (version: string): void => {
    mkdirSync(join(directory, version))
    writeFileSync(join(directory, version, 'keys.json'), JSON.stringify([buildKeyEntry(version, ['admin'])]), { mode: 0o644 })
    symlinkSync(version, join(directory, '..data_tmp'))
    renameSync(join(directory, '..data_tmp'), join(directory, '..data'))
  }
  publish('version-1')
  symlinkSync('..data/keys.json', file)
  const apiKeys = openApiKeys(file)
  expect(apiKeys.hasChanged()).toBe(false)

  publish('version-2')

  expect(apiKeys.hasChanged()).toBe(true)
  apiKeys.reload()
  expect([apiKeys.hasChanged(), apiKeys.verify('version-2')?.id]).toEqual([false, 'version-2'])
})

it('rotates a secret and keeps the ID and permissions', async () => {
  const added = await runKeys('add', 'partner', '--scopes', 'events:read', '--may-act-for')
  const rotated = await runKeys('rotate', 'partner')

  const keys = openApiKeys(file)
  expect(keys.verify(added.stdout.trim())).toBeUndefined()
  expect(keys.verify(rotated.stdout.trim())).toMatchObject({ id: 'partner', scopes: ['events:read'], mayActFor: true })
  expect(await runKeys('rotate', 'other')).toMatchObject({ code: 1, stdout: '' })
})

it.each(['list', 'remove partner', 'rotate partner', 'add other --scopes admin'])(
  'keys %s warns if the service would reject the file',
  async (command) => {
    await runKeys('add', 'partner', '--scopes', 'admin')
    chmodSync(file, 0o660)

    const { stdout, stderr } = await runKeys(...command.split(' '))

    expect(stderr).toContain('chmod go-w')
    expect(stdout + stderr).not.toContain('within a few seconds')
  },
)
