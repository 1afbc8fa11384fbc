import { expect, it, vi } from 'vitest'
import { syncWhileWriting } from '../../src/sqlite-file/copy-file.js'

it('syncs a copy while it is being written, and again after the last write', async () => {
  const writing = Promise.withResolvers<void>()
  const sync = vi
    .fn<() => Promise<void>>()
    .mockResolvedValueOnce(undefined)
    .mockImplementationOnce(async () => writing.resolve())

  await syncWhileWriting({ sync }, writing.promise)

  expect(sync).toHaveBeenCalledTimes(3)
})

it('fails if an early sync fails, even though a later one would succeed', async () => {
  const writing = Promise.withResolvers<void>()
  const sync = vi.fn<() => Promise<void>>().mockImplementationOnce(() => {
    writing.resolve()
    return Promise.reject(new Error('EIO'))
  })

  await expect(syncWhileWriting({ sync }, writing.promise)).rejects.toThrow('EIO')
})
