import fs, { mkdtemp, readFile, rm } from 'node:fs/promises'
import { syncBuiltinESMExports } from 'node:module'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished, vi } from 'vitest'
import { replaceFileAtomically } from '../src/replace-file.js'

it('given a new text, then it is on the disk before it takes the name: a power cut leaves no empty file', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'room-ledger-replace-'))
  onTestFinished(() => rm(folder, { recursive: true }))
  // Not `vi.mock`: test files share their modules, and another one may have loaded this one already.
  const [writeFile, rename] = [vi.spyOn(fs, 'writeFile'), vi.spyOn(fs, 'rename')]
  syncBuiltinESMExports()
  onTestFinished(() => {
    vi.restoreAllMocks()
    syncBuiltinESMExports()
  })
  await replaceFileAtomically(join(folder, 'latest'), 'new')
  expect(await readFile(join(folder, 'latest'), 'utf8')).toBe('new')
  expect(writeFile).toHaveBeenCalledWith(expect.any(String), 'new', expect.objectContaining({ flush: true }))
  expect(writeFile).toHaveBeenCalledBefore(rename)
})
