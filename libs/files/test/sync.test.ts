import fs, { mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, symlinkSync } from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { beforeEach, describe, expect, it, vi } from 'vitest'
import { createDirectoryDurably, replaceFileAtomically, replaceFileAtomicallySync, writeFileDurably } from '#files'

let directory: string
let file: string
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'room-ledger-sync-'))
  file = join(directory, 'file')
  return () => {
    vi.restoreAllMocks()
    syncBuiltinESMExports()
    rmSync(directory, { recursive: true })
  }
})

/** Replaces both ways to sync a directory with a function that receives the directory's inode. */
const interceptDirectorySyncs = async (onSync: (inode: number) => unknown) => {
  const intercept = (descriptor: number) => {
    const stats = fs.fstatSync(descriptor)
    if (stats.isDirectory()) {
      onSync(stats.ino)
    }
  }
  await using handle = await fs.promises.open(directory)
  vi.spyOn(Object.getPrototypeOf(handle), 'sync').mockImplementation(async function (this: typeof handle) {
    intercept(this.fd)
  })
  vi.spyOn(fs, 'fsyncSync').mockImplementation(intercept)
  syncBuiltinESMExports()
}
const failDirectorySyncs = (code: string) =>
  interceptDirectorySyncs(() => {
    throw Object.assign(new Error(code), { code })
  })

describe.each([
  ['replaceFileAtomically', () => replaceFileAtomically(file, 'new')],
  ['replaceFileAtomicallySync', async () => replaceFileAtomicallySync(file, 'new')],
  ['writeFileDurably', async () => writeFileDurably(file, 'new', 'wx')],
])('%s', (_, write) => {
  it('syncs the directory once the file has its name', async () => {
    const syncs: unknown[] = []
    await interceptDirectorySyncs((inode) => syncs.push([inode, readFileSync(file, 'utf8')]))
    await write()
    expect(syncs).toEqual([[statSync(directory).ino, 'new']])
  })

  it.each(['EINVAL', 'ENOTSUP', 'EACCES'])('works in a directory that cannot be synced (%s)', async (code) => {
    await failDirectorySyncs(code)
    await write()
    expect(readFileSync(file, 'utf8')).toBe('new')
  })

  it('reports a failing disk', async () => {
    await failDirectorySyncs('EIO')
    await expect(write()).rejects.toThrow('EIO')
  })
})

it("syncs the directory of a symbolic link's target", async () => {
  mkdirSync(join(directory, 'other'))
  symlinkSync('other/target', file)
  const onSync = vi.fn<(inode: number) => void>()
  await interceptDirectorySyncs(onSync)
  writeFileDurably(file, 'new', 'w')
  expect(onSync.mock.calls).toEqual([[statSync(join(directory, 'other')).ino]])
})

it('syncs the parent of each new directory, and nothing for an existing one', async () => {
  const onSync = vi.fn<(inode: number) => void>()
  await interceptDirectorySyncs(onSync)
  expect([createDirectoryDurably(join(directory, 'a/b')), createDirectoryDurably(join(directory, 'a/b'))]).toEqual([true, false])
  expect(onSync.mock.calls).toEqual([[statSync(join(directory, 'a')).ino], [statSync(directory).ino]])
})
