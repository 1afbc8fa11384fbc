import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { expect, it, onTestFinished } from 'vitest'
import { findFilesContaining } from '../../support/checks/file-search.js'
import { createWorld, eventually } from '../../support/service/world.js'

it("an erasure reports that it is blocked by another program's open transaction, and finishes once the transaction ends", async () => {
  const world = await createWorld()
  onTestFinished(() => world.close())
  const accounts = ['xyzzy', 'plugh']
  for (const [index, account] of accounts.entries()) {
    const RoomId = `show${index}`
    const created = { CallbackCommand: 'Live.CallbackAfterCreateRoom', RoomInfo: { RoomId, Owner_Account: account } }
    await world.callback({ ...created, EventTime: Date.now() - 2_000 }).expect(200)
    await world.callback({ CallbackCommand: 'Live.CallbackAfterDestroyRoom', RoomId, EventTime: Date.now() - 1_000 }).expect(200)
  }
  using otherProgram = new DatabaseSync(join(world.directory, 'room-ledger.db'), { readOnly: true })
  otherProgram.exec('BEGIN; SELECT count(*) FROM events')
  const listErasures = async (): Promise<{ status: string; remaining: string[] }[]> =>
    (await world.api('get', '/v1/erasures').expect(200)).body.items

  for (const account of accounts) {
    await world.api('post', '/v1/erasures').send({ account, reason: 'Requested' }).expect(202)
  }
  const blocked = { status: 'running', remaining: expect.arrayContaining([expect.stringMatching(/have the file open.*transaction open/)]) }
  expect(await listErasures()).toMatchObject([blocked, blocked])

  otherProgram.exec('COMMIT')
  await eventually(async () => (await listErasures()).every(({ status }) => status === 'done'))
  expect(accounts.flatMap((account) => findFilesContaining(world.directory, account))).toEqual([])
  expect(() => otherProgram.exec('SELECT count(*) FROM events')).toThrow('reopen it')
})
