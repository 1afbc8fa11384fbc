import type { ChildProcess } from 'node:child_process'
import { truncateSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { subscribe, unsubscribe } from 'node:diagnostics_channel'
import { expect, it, onTestFinished } from 'vitest'
import { syncDatabaseDuring } from '#store/sqlite-file'
import { createDirectoryForTest } from './temporary-directory.js'

it.each([
  { bytes: 4096, exitCodes: [] },
  { bytes: 64e6, exitCodes: [0] },
])('syncs only a large database in a child process, which ends with a failed task ($bytes bytes)', async ({ bytes, exitCodes }) => {
  const path = join(createDirectoryForTest(), 'index.db')
  writeFileSync(path, '')
  writeFileSync(`${path}-wal`, '')
  truncateSync(path, bytes)
  const children: ChildProcess[] = []
  const addChild = (message: unknown): void => void children.push((message as { process: ChildProcess }).process)
  subscribe('child_process', addChild)
  onTestFinished(() => void unsubscribe('child_process', addChild))

  await expect(syncDatabaseDuring(path, () => Promise.reject(new Error('disk full')))).rejects.toThrow('disk full')

  expect(children.map(({ exitCode }) => exitCode)).toEqual(exitCodes)
})
