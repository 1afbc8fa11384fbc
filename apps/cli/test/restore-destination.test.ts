import fs from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import { chooseOldDataDestination } from '../src/restore/move-aside.js'

/** A test cannot mount volumes, so they are recognized by name. */
const isVolume = (directory: string): boolean => directory.endsWith('-volume')

const createDirectories = (backupPath: string) => {
  const root = fs.realpathSync(fs.mkdtempSync(join(tmpdir(), 'room-ledger-destination-')))
  onTestFinished(() => fs.rmSync(root, { recursive: true }))
  const paths = { dataDir: join(root, 'data-volume'), backup: join(root, backupPath) }
  for (const path of Object.values(paths)) {
    fs.mkdirSync(path, { recursive: true })
  }
  return paths
}

describe('choosing a directory for the data that a restore replaces, when DATA_DIR is a volume', () => {
  it('selects a directory next to the backup', () => {
    const { dataDir, backup } = createDirectories('backups-volume/monday')

    expect(dirname(chooseOldDataDestination(dataDir, backup, undefined, isVolume))).toBe(dirname(backup))
  })

  it("requires --move-to if the backup is also a volume, so that the data is not moved to the container's file system", () => {
    const { dataDir, backup } = createDirectories('backup-volume')

    expect(() => chooseOldDataDestination(dataDir, backup, undefined, isVolume)).toThrow('--move-to')
    expect(chooseOldDataDestination(dataDir, backup, join(backup, 'replaced'), isVolume)).toBe(join(backup, 'replaced'))
  })
})
