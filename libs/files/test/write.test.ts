import fs, { mkdtemp, readFile, rm } from 'node:fs/promises'
import { syncBuiltinESMExports } from 'node:module'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished, vi } from 'vitest'
import { replaceFileAtomically } from '#files'

it('flushes the content to disk before renaming, so that a power failure cannot leave an empty file', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'room-ledger-replace-'))
  onTestFinished(() => rm(directory, { recursive: true }))
  // `vi.mock` would not work here. Test files share their modules, and another file may already have loaded this module.
  const [writeFile, rename] = [vi.spyOn(fs, 'writeFile'), vi.spyOn(fs, 'rename')]
  syncBuiltinESMExports()
  onTestFinished(() => {
    vi.restoreAllMocks()
    syncBuiltinESMExports()
  })
  await replaceFileAtomically(join(directory, 'latest'), 'new')
  expect(await readFile(join(directory, 'latest'), 'utf8')).toBe('new')
  expect(writeFile).toHaveBeenCalledWith(expect.any(String), 'new', expect.objectContaining({ flush: true }))
  expect(writeFile).toHaveBeenCalledBefore(rename)
})
