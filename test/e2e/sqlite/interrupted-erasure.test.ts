import { StatementSync } from 'node:sqlite'
import { expect, it, onTestFinished, vi } from 'vitest'
import { readExportLines, createTrustedKeyLookup, verifyExport } from '#audit/export/verify'
import { findFilesContaining } from '../../support/checks/file-search.js'
import { createWorld, eventually } from '../../support/service/world.js'

const account = 'xyzzy'

/** Makes SQLite report a full disk for every rewrite of the room's events. @returns a function that frees the disk */
const fillDiskFor = (roomId: string): (() => void) => {
  const { run } = StatementSync.prototype
  const spy = vi.spyOn(StatementSync.prototype, 'run').mockImplementation(function (this: StatementSync, ...args: unknown[]) {
    if (this.sourceSQL.startsWith('UPDATE events') && args[0] === `room-${roomId}`) {
      throw Object.assign(new Error('database or disk is full'), { code: 'ERR_SQLITE_ERROR', errcode: 13 })
    }
    return Reflect.apply(run, this, args)
  })
  onTestFinished(() => spy.mockRestore())
  return () => spy.mockRestore()
}

it('an erasure that was interrupted by a full disk finishes without a restart or another request', async () => {
  const world = await createWorld()
  onTestFinished(() => world.close())
  const get = async (path: string) => (await world.api('get', path).expect(200)).body
  let eventTime = Date.now() - 60_000
  for (const RoomId of [`live_${account}`, 'second']) {
    const created = { CallbackCommand: 'Live.CallbackAfterCreateRoom', RoomInfo: { RoomId, Owner_Account: account } }
    const destroyed = { CallbackCommand: 'Live.CallbackAfterDestroyRoom', RoomId, EventType: 'DestroyByUser' }
    for (const body of [created, destroyed]) {
      await world.callback({ ...body, Operator_Account: account, EventTime: (eventTime += 1_000) }).expect(200)
    }
  }

  const freeDisk = fillDiskFor('second')
  const failedResponse = await world.api('post', '/v1/erasures').send({ account, reason: 'Requested' }).expect(503)
  expect(failedResponse.body.detail).not.toMatch(/nothing was/i)
  expect((await get('/v1/erasures')).items).toMatchObject([{ status: 'running' }])
  await get(`/v1/accounts/${account}/ownerships`)
  freeDisk()

  await eventually(async () => (await get('/v1/erasures')).items[0].status === 'done')
  const repeatedResponse = await world.api('post', '/v1/erasures').send({ account, reason: 'Requested' }).expect(202)
  expect((await get('/v1/erasures')).items).toMatchObject([{ erasureId: repeatedResponse.body.erasureId, rooms: 2 }])
  expect((await get('/v1/rooms?sort=roomId')).items).toMatchObject([
    { roomId: 'live_erased:1', owner: 'erased:1' },
    { roomId: 'second', owner: 'erased:1' },
  ])
  expect(findFilesContaining(world.directory, account)).toEqual([])

  const trust = createTrustedKeyLookup((await world.api('get', '/v1/audit/public-key?format=vkey').expect(200)).text)
  if (!trust.ok) {
    throw new Error('The public key cannot be read.')
  }
  const exportResponse = await fetch(`${world.url}/v1/audit/export`, { headers: { authorization: `Bearer ${world.secret}` } })
  expect(await verifyExport(readExportLines(exportResponse.body!), trust)).toMatchObject({ ok: true, findings: [] })
})
