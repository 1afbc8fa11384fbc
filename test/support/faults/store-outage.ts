import { DatabaseSync } from 'node:sqlite'
import { expect } from 'vitest'
import type { World } from '../service/world.js'

/** Runs `work` while another connection holds the write lock of the world's SQLite store. */
export const whileStoreIsLocked = async <Result>(world: World, work: () => Promise<Result>): Promise<Result> => {
  using db = new DatabaseSync(world.store.url.slice('sqlite:'.length), { timeout: 5_000 })
  db.exec('BEGIN IMMEDIATE')
  return await work()
}

export const readBacklog = async (world: World) => (await world.api('get', '/v1/callbacks').expect(200)).body.inbox

export const expectInboxToDrain = async (world: World): Promise<void> => {
  await expect.poll(() => readBacklog(world)).toEqual({ waiting: 0, oldestReceivedAt: null })
}
