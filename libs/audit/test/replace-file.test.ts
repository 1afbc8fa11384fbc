import { mkdtemp, readFile, rename, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished, vi } from 'vitest'
import { replaceFile } from '../src/replace-file.js'

vi.mock('node:fs/promises', { spy: true })

it('given a new text, then it is on the disk before it takes the name: a power cut leaves no empty file', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'room-ledger-replace-'))
  onTestFinished(() => rm(folder, { recursive: true }))
  await replaceFile(join(folder, 'latest'), 'new')
  expect(await readFile(join(folder, 'latest'), 'utf8')).toBe('new')
  expect(writeFile).toHaveBeenCalledWith(expect.any(String), 'new', expect.objectContaining({ flush: true }))
  expect(writeFile).toHaveBeenCalledBefore(vi.mocked(rename))
})
