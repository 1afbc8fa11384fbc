import { createPublicKey, generateKeyPairSync } from 'node:crypto'
import { chmodSync, copyFileSync, existsSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { startService, type RunningService } from '../../../apps/service/src/startup/start.js'
import { SettingsError } from '#platform/settings'
import { createKeyFile, verifyNote, verifyRotation, parseNoteVerifier, type NoteVerifier } from '#audit'
import { startDouble } from '../../double/index.js'
import { callWith, settingsFor, writeKey } from '../../support/settings-for.js'
import { runProgram } from '../../support/program.js'

const verifierOf = (vkey: string): NoteVerifier => {
  const read = parseNoteVerifier(vkey)
  if (!read.ok) {
    throw new Error(read.why)
  }
  return read.verifier
}

/** These tests run the service on its own SQLite file, with a key that it generates. */
describe('the signing key', () => {
  let folder: string
  let secret: string
  let key: string
  let service: RunningService | undefined
  beforeEach(async () => {
    folder = await mkdtemp(join(tmpdir(), 'room-ledger-keys-'))
    key = join(folder, 'audit-key.pem')
    secret = (await writeKey(folder)).secret
  })
  afterEach(async () => {
    await stop()
    await rm(folder, { recursive: true, force: true })
  })

  const env = (more: Record<string, string> = {}) => ({
    ...settingsFor(folder),
    EVENT_STORE_URL: `sqlite:${join(folder, 'ledger.db')}`,
    AUDIT_SIGNING_KEY_FILE: key,
    LOG_LEVEL: 'fatal',
    ...more,
  })
  const start = async () => {
    service = await startService(env())
    const { url } = service
    const headers = { Authorization: `Bearer ${secret}` }
    const text = async (path: string): Promise<string> => (await fetch(`${url}/v1/audit/${path}`, { headers })).text()
    return { text, keys: async () => (await callWith(secret)(`${url}/v1/audit/public-keys`, 'GET')).body.items }
  }
  const stop = async (): Promise<void> => {
    await service?.stop()
    service = undefined
  }
  /** Returns the error of a failed startup. The program would print this message and exit with code 78. */
  const refusal = async (more: Record<string, string> = {}): Promise<string> => {
    const error = await startService(env(more)).catch((refused: unknown) => refused)
    expect(error).toBeInstanceOf(SettingsError)
    const { message } = error as SettingsError
    expect(message.split('\n')).toHaveLength(3)
    expect(message).not.toMatch(/^\s+at |PRIVATE KEY|a-secret/m)
    return message
  }
  const rotate = async (...args: string[]) => {
    const rotation = runProgram(['rotate-key', ...args], env(), folder)
    return { code: (await rotation.ended).code, stdout: rotation.stdout(), stderr: rotation.stderr() }
  }

  it('changes at the next startup after a rotation, and the old key is still listed as the signer of the rotation statement', async () => {
    const first = await start()
    expect(statSync(key).mode & 0o777).toBe(0o600)
    const old = verifierOf(await first.text('public-key?format=vkey'))
    const { code, stdout } = await rotate()
    expect([code, stdout]).toEqual([0, expect.stringContaining(old.vkey)])
    expect(verifierOf(await first.text('public-key?format=vkey')).vkey).toBe(old.vkey)
    await stop()

    const second = await start()
    const current = verifierOf(await second.text('public-key?format=vkey'))
    expect(current.vkey).not.toBe(old.vkey)
    const [before, now, ...more] = await second.keys()
    expect([before.vkey, before.current, now.vkey, now.current, more]).toEqual([old.vkey, false, current.vkey, true, []])
    const read = verifyRotation(now.statement, old)
    expect(read.ok && read.to.vkey).toBe(current.vkey)
    expect(verifyNote(await second.text('checkpoints/latest'), [old, current])).toMatchObject({ ok: true })
    await stop()
    const third = await start()
    expect((await third.keys()).length).toBe(2)
    expect(verifyNote(await third.text('checkpoints/latest'), [current])).toMatchObject({ ok: true })
    await stop()

    // The old key belonged to the ledger once, but is no longer accepted.
    copyFileSync(
      readdirSync(folder)
        .filter((name) => name.endsWith('.old'))
        .map((name) => join(folder, name))[0]!,
      key,
    )
    expect(await refusal()).toMatch(/AUDIT_SIGNING_KEY_FILE .*contains key .*signed with key/)
  })

  it('causes a startup error that names the setting if it is missing or does not match the ledger or the ledger origin', async () => {
    await start()
    await stop()
    const kept = `${key}.kept`
    copyFileSync(key, kept)

    rmSync(key)
    createKeyFile(key)
    expect(await refusal()).toMatch(/AUDIT_SIGNING_KEY_FILE .*contains key .*signed with key .*rotate-key/)
    expect((await rotate()).code).toBe(0)
    expect(await refusal()).toMatch(/AUDIT_SIGNING_KEY_FILE .*is not a valid rotation statement/)
    rmSync(key)
    expect(await refusal()).toMatch(/AUDIT_SIGNING_KEY_FILE .*does not exist.*Restore the file/)
    expect(existsSync(key)).toBe(false)
    copyFileSync(kept, key)
    expect(await refusal({ LEDGER_ORIGIN: 'another.name' })).toMatch(/LEDGER_ORIGIN is another\.name/)
    await start()
    await stop()
  })

  it.each<[string, RegExp, (file: string) => void]>([
    ['arbitrary text', /cannot be read: it is not an unencrypted private key in PEM/, (file) => writeFileSync(file, 'a-secret text')],
    ['nothing', /cannot be read: it is not an unencrypted private key in PEM/, (file) => writeFileSync(file, '')],
    [
      'a public key',
      /cannot be read: it is not an unencrypted private key in PEM/,
      (file) => writeFileSync(file, createPublicKey(createKeyFile(`${file}.x`)).export({ type: 'spki', format: 'pem' })),
    ],
    [
      'a key of the wrong type',
      /a key of type x25519, not Ed25519/,
      (file) => writeFileSync(file, generateKeyPairSync('x25519').privateKey.export({ type: 'pkcs8', format: 'pem' })),
    ],
  ])('causes a single error that names the setting if the key file contains %s', async (_, says, put) => {
    put(key)
    const before = readFileSync(key)
    const message = await refusal()
    expect(message).toMatch(says)
    expect(message).toContain(`AUDIT_SIGNING_KEY_FILE ${key}`)
    expect(readFileSync(key).equals(before)).toBe(true)
  })

  it('causes a single error that names the setting if the key file cannot be created', async () => {
    writeFileSync(join(folder, 'file'), '')
    expect(await refusal({ AUDIT_SIGNING_KEY_FILE: join(folder, 'file', 'key.pem') })).toMatch(/AUDIT_SIGNING_KEY_FILE .*(ENOTDIR|EEXIST)/)
  })

  it('is not generated automatically when the store is EventStoreDB, because all instances need the same key', async () => {
    const double = await startDouble()
    try {
      expect(await refusal({ EVENT_STORE_URL: double.url })).toMatch(/AUDIT_SIGNING_KEY_FILE .*does not exist.*openssl genpkey/)
      expect(existsSync(key)).toBe(false)
    } finally {
      await double.close()
    }
  })

  it('cannot be rotated if the key file is missing, unless --key specifies another file', async () => {
    expect(await rotate()).toMatchObject({ code: 1, stderr: expect.stringMatching(/AUDIT_SIGNING_KEY_FILE: .*does not exist/) })
    const own = join(folder, 'own.pem')
    createKeyFile(own)
    chmodSync(own, 0o600)
    expect(await rotate('--key', own, '--remove-old')).toMatchObject({
      code: 0,
      stdout: expect.stringContaining('The old private key was deleted.'),
    })
    expect(
      readdirSync(folder)
        .filter((name) => name.startsWith('own.pem'))
        .map((name) => name.replace(/\.[\da-f]{8}\./, '.ID.')),
    ).toEqual(expect.arrayContaining(['own.pem', 'own.pem.ID.pub', 'own.pem.rotation']))
  })
})
