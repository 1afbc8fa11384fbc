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
import { createApiCaller, buildTestSettings, writeKey } from '../../support/service/test-settings.js'
import { runProgram } from '../../support/programs/program.js'

const parseVerifier = (vkey: string): NoteVerifier => {
  const result = parseNoteVerifier(vkey)
  if (!result.ok) {
    throw new Error(result.why)
  }
  return result.verifier
}

/** These tests run the service on its own SQLite file, with a key that it generates. */
describe('the signing key', () => {
  let directory: string
  let secret: string
  let keyFile: string
  let service: RunningService | undefined
  beforeEach(async () => {
    directory = await mkdtemp(join(tmpdir(), 'room-ledger-keys-'))
    keyFile = join(directory, 'audit-key.pem')
    secret = (await writeKey(directory)).secret
  })
  afterEach(async () => {
    await stop()
    await rm(directory, { recursive: true, force: true })
  })

  const buildEnv = (overrides: Record<string, string> = {}) => ({
    ...buildTestSettings(directory),
    EVENT_STORE_URL: `sqlite:${join(directory, 'ledger.db')}`,
    AUDIT_SIGNING_KEY_FILE: keyFile,
    LOG_LEVEL: 'fatal',
    ...overrides,
  })
  const start = async () => {
    service = await startService(buildEnv())
    const { url } = service
    const headers = { Authorization: `Bearer ${secret}` }
    const fetchText = async (path: string): Promise<string> => (await fetch(`${url}/v1/audit/${path}`, { headers })).text()
    return { text: fetchText, keys: async () => (await createApiCaller(secret)(`${url}/v1/audit/public-keys`, 'GET')).body.items }
  }
  const stop = async (): Promise<void> => {
    await service?.stop()
    service = undefined
  }
  /** Returns the error of a failed startup. The program would print this message and exit with code 78. */
  const getStartupError = async (overrides: Record<string, string> = {}): Promise<string> => {
    const error = await startService(buildEnv(overrides)).catch((thrown: unknown) => thrown)
    expect(error).toBeInstanceOf(SettingsError)
    const { message } = error as SettingsError
    expect(message.split('\n')).toHaveLength(3)
    expect(message).not.toMatch(/^\s+at |PRIVATE KEY|a-secret/m)
    return message
  }
  const rotate = async (...args: string[]) => {
    const rotation = runProgram(['rotate-key', ...args], buildEnv(), directory)
    return { code: (await rotation.ended).code, stdout: rotation.stdout(), stderr: rotation.stderr() }
  }

  it('changes at the next startup after a rotation, and the old key is still listed as the signer of the rotation statement', async () => {
    const first = await start()
    expect(statSync(keyFile).mode & 0o777).toBe(0o600)
    const oldVerifier = parseVerifier(await first.text('public-key?format=vkey'))
    const { code, stdout } = await rotate()
    expect([code, stdout]).toEqual([0, expect.stringContaining(oldVerifier.vkey)])
    expect(parseVerifier(await first.text('public-key?format=vkey')).vkey).toBe(oldVerifier.vkey)
    await stop()

    const second = await start()
    const currentVerifier = parseVerifier(await second.text('public-key?format=vkey'))
    expect(currentVerifier.vkey).not.toBe(oldVerifier.vkey)
    const [oldKey, newKey, ...otherKeys] = await second.keys()
    expect([oldKey.vkey, oldKey.current, newKey.vkey, newKey.current, otherKeys]).toEqual([
      oldVerifier.vkey,
      false,
      currentVerifier.vkey,
      true,
      [],
    ])
    const verification = verifyRotation(newKey.statement, oldVerifier)
    expect(verification.ok && verification.to.vkey).toBe(currentVerifier.vkey)
    expect(verifyNote(await second.text('checkpoints/latest'), [oldVerifier, currentVerifier])).toMatchObject({ ok: true })
    await stop()
    const third = await start()
    expect((await third.keys()).length).toBe(2)
    expect(verifyNote(await third.text('checkpoints/latest'), [currentVerifier])).toMatchObject({ ok: true })
    await stop()

    // The old key belonged to the ledger once, but is no longer accepted.
    copyFileSync(
      readdirSync(directory)
        .filter((name) => name.endsWith('.old'))
        .map((name) => join(directory, name))[0]!,
      keyFile,
    )
    expect(await getStartupError()).toMatch(/AUDIT_SIGNING_KEY_FILE .*contains key .*signed with key/)
  })

  it('causes a startup error that names the setting if it is missing or does not match the ledger or the ledger origin', async () => {
    await start()
    await stop()
    const backupFile = `${keyFile}.kept`
    copyFileSync(keyFile, backupFile)

    rmSync(keyFile)
    createKeyFile(keyFile)
    expect(await getStartupError()).toMatch(/AUDIT_SIGNING_KEY_FILE .*contains key .*signed with key .*rotate-key/)
    expect((await rotate()).code).toBe(0)
    expect(await getStartupError()).toMatch(/AUDIT_SIGNING_KEY_FILE .*is not a valid rotation statement/)
    rmSync(keyFile)
    expect(await getStartupError()).toMatch(/AUDIT_SIGNING_KEY_FILE .*does not exist.*Restore the file/)
    expect(existsSync(keyFile)).toBe(false)
    copyFileSync(backupFile, keyFile)
    expect(await getStartupError({ LEDGER_ORIGIN: 'another.name' })).toMatch(/LEDGER_ORIGIN is another\.name/)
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
  ])('causes a single error that names the setting if the key file contains %s', async (_, expectedMessage, writeKeyFile) => {
    writeKeyFile(keyFile)
    const before = readFileSync(keyFile)
    const message = await getStartupError()
    expect(message).toMatch(expectedMessage)
    expect(message).toContain(`AUDIT_SIGNING_KEY_FILE ${keyFile}`)
    expect(readFileSync(keyFile).equals(before)).toBe(true)
  })

  it('causes a single error that names the setting if the key file cannot be created', async () => {
    writeFileSync(join(directory, 'file'), '')
    expect(await getStartupError({ AUDIT_SIGNING_KEY_FILE: join(directory, 'file', 'key.pem') })).toMatch(
      /AUDIT_SIGNING_KEY_FILE .*(ENOTDIR|EEXIST)/,
    )
  })

  it('is not generated automatically when the store is EventStoreDB, because all instances need the same key', async () => {
    const double = await startDouble()
    try {
      expect(await getStartupError({ EVENT_STORE_URL: double.url })).toMatch(/AUDIT_SIGNING_KEY_FILE .*does not exist.*openssl genpkey/)
      expect(existsSync(keyFile)).toBe(false)
    } finally {
      await double.close()
    }
  })

  it('cannot be rotated if the key file is missing, unless --key specifies another file', async () => {
    expect(await rotate()).toMatchObject({ code: 1, stderr: expect.stringMatching(/AUDIT_SIGNING_KEY_FILE: .*does not exist/) })
    const customKeyFile = join(directory, 'own.pem')
    createKeyFile(customKeyFile)
    chmodSync(customKeyFile, 0o600)
    expect(await rotate('--key', customKeyFile, '--remove-old')).toMatchObject({
      code: 0,
      stdout: expect.stringContaining('The old private key was deleted.'),
    })
    expect(
      readdirSync(directory)
        .filter((name) => name.startsWith('own.pem'))
        .map((name) => name.replace(/\.[\da-f]{8}\./, '.ID.')),
    ).toEqual(expect.arrayContaining(['own.pem', 'own.pem.ID.pub', 'own.pem.rotation']))
  })
})
