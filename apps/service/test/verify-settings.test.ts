import { mkdir, mkdtemp, rm, symlink, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { settingsFor, writeKey } from '../../../test/support/settings-for.js'
import { checkedSettings } from '../src/startup/verify-settings.js'

/** Files of Linux that not even the superuser may write, or read. */
const [unwritable, unreadable] = ['/proc/sys/kernel/osrelease', '/proc/sys/vm/compact_memory']

describe.runIf(process.platform === 'linux')('files that the process may not use', () => {
  let folder: string
  beforeEach(async () => void (folder = await mkdtemp(join(tmpdir(), 'room-ledger-closed-'))))
  afterEach(() => rm(folder, { recursive: true }))

  it.each([
    ['DATA_DIR', 'derived/directory.db', unwritable],
    ['DATA_DIR', 'directory.db', unwritable],
    ['DATA_DIR', 'sandbox.json', unwritable],
    ['EVENT_STORE_URL', 'room-ledger.db', unwritable],
    ['EVENT_STORE_URL', 'room-ledger.db-head', unwritable],
    ['EVENT_STORE_URL', 'room-ledger.db-lock', unwritable],
    ['AUDIT_SIGNING_KEY_FILE', 'key.pem', unreadable],
    ['API_KEYS_FILE', 'keys.json', unreadable],
  ])('given that %s leads to %s, then the message names both, and what helps', async (variable, name, closed) => {
    const { file } = await writeKey(folder)
    if (name === 'keys.json') {
      await rm(file)
    }
    await mkdir(dirname(join(folder, name)), { recursive: true })
    await symlink(closed, join(folder, name))
    const settings = { ...settingsFor(folder), ...(name === 'key.pem' && { AUDIT_SIGNING_KEY_FILE: join(folder, name) }) }
    const problem = { variable, message: expect.stringMatching(/\(EACCES\): .*Run ch(mod|own) -R /) }
    await expect(checkedSettings(settings)).rejects.toMatchObject({ problems: [problem] })
  })

  it('given that all can be used, then there is no complaint', async () => {
    await writeKey(folder)
    await writeFile(join(folder, 'directory.db'), '')
    expect(await checkedSettings(settingsFor(folder))).toMatchObject({ dataDir: folder })
  })
})
