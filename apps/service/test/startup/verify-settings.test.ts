import { mkdir, mkdtemp, rm, symlink, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { buildTestSettings, writeKey } from '../../../../test/support/service/test-settings.js'
import { loadAndVerifySettings } from '../../src/startup/verify-settings.js'

/** On Linux, even the superuser cannot write to the first file or read the second. */
const [unwritableFile, unreadableFile] = ['/proc/sys/kernel/osrelease', '/proc/sys/vm/compact_memory']

describe.runIf(process.platform === 'linux')('the file permission check at startup', () => {
  let directory: string
  beforeEach(async () => void (directory = await mkdtemp(join(tmpdir(), 'room-ledger-closed-'))))
  afterEach(() => rm(directory, { recursive: true }))

  it.each([
    ['DATA_DIR', 'derived/directory.db', unwritableFile],
    ['DATA_DIR', 'directory.db', unwritableFile],
    ['DATA_DIR', 'sandbox.json', unwritableFile],
    ['DATA_DIR', 'ledger.json', unreadableFile],
    ['DATA_DIR', 'event-store-prefix', unreadableFile],
    ['EVENT_STORE_URL', 'room-ledger.db', unwritableFile],
    ['EVENT_STORE_URL', 'room-ledger.db-head', unwritableFile],
    ['EVENT_STORE_URL', 'room-ledger.db-lock', unwritableFile],
    ['AUDIT_SIGNING_KEY_FILE', 'key.pem', unreadableFile],
    ['API_KEYS_FILE', 'keys.json', unreadableFile],
  ])('reports an error for the setting %s and suggests a fix if the file %s is inaccessible', async (variable, name, inaccessibleFile) => {
    const { file } = await writeKey(directory)
    if (name === 'keys.json') {
      await rm(file)
    }
    await mkdir(dirname(join(directory, name)), { recursive: true })
    await symlink(inaccessibleFile, join(directory, name))
    const settings = { ...buildTestSettings(directory), ...(name === 'key.pem' && { AUDIT_SIGNING_KEY_FILE: join(directory, name) }) }
    const problem = { variable, message: expect.stringMatching(/\(EACCES\): .*Run ch(mod|own) -R /) }
    await expect(loadAndVerifySettings(settings)).rejects.toMatchObject({ problems: [problem] })
  })

  it('rejects an unusable sink only for a new ledger', async () => {
    const { file } = await writeKey(directory)
    const env = { ...buildTestSettings(directory), AUDIT_CHECKPOINT_SINK: join(file, 'sink') }
    await expect(loadAndVerifySettings(env)).rejects.toThrow('AUDIT_CHECKPOINT_SINK')

    await writeFile(join(directory, 'room-ledger.db'), '')

    expect(await loadAndVerifySettings(env)).toMatchObject({ dataDir: directory })
  })

  it('reports no problem if all files are accessible', async () => {
    await writeKey(directory)
    await writeFile(join(directory, 'directory.db'), '')
    expect(await loadAndVerifySettings(buildTestSettings(directory))).toMatchObject({ dataDir: directory })
  })
})
