import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { buildCreateCallback, sendCallbacks } from '../../support/steps/on-air-steps.js'
import { startOwnRestorableWorld } from '../../support/steps/restore-steps.js'

const [ann, ben] = ['annabelle', 'benedict']
const minuteMs = 60_000

const buildTransfer = (from: string, to: string, EventTime: number) => ({
  CallbackCommand: 'Live.CallbackAfterChangeOwner',
  RoomId: 'hall',
  OriginalOwner_Account: from,
  CurrentOwner_Account: to,
  EventTime,
})

describe('the gap of a restore', () => {
  /** The callback of a transfer arrives after the backup, and the room is handed back. */
  const loseLateTransfer = async (delayMs: number) => {
    const steps = await startOwnRestorableWorld()
    const transferredAt = Date.now() - delayMs
    await sendCallbacks(steps.world, buildCreateCallback('hall', ann, transferredAt - 10 * minuteMs))
    await steps.backUp()
    await sendCallbacks(steps.world, buildTransfer(ann, ben, transferredAt), buildTransfer(ben, ann, Date.now()))
    const readStart = async () => Date.parse((await steps.get('/v1/coverage')).items.find(({ cause }) => cause === 'restored').from)
    return { ...steps, transferredAt, readStart }
  }

  it('begins just before the earliest change that the backup lacks, also after a second restore', async () => {
    const { get, restore, transferredAt, readStart } = await loseLateTransfer(5 * minuteMs)

    for (const _attempt of [1, 2]) {
      await restore()

      expect(await readStart()).toBe(transferredAt - 2_000)
      expect(await get(`/v1/audit/owner?roomId=hall&at=${transferredAt + 1}`)).toMatchObject({
        owner: ann,
        coverageGaps: expect.anything(),
      })
      expect(await get(`/v1/audit/owner?roomId=hall&at=${transferredAt - minuteMs}`)).not.toHaveProperty('coverageGaps')
    }
  })

  it('allows a minute for late callbacks if the replaced ledger is lost', async () => {
    const { restore, transferredAt, readStart } = await loseLateTransfer(20_000)

    await restore({ isLedgerLost: true })

    expect(await readStart()).toBeLessThan(transferredAt)
    expect(await readStart()).toBeGreaterThan(transferredAt - 2 * minuteMs)
  })
})

it('marks the commands, the activity, and the access log, and records a restore that has no reason', async () => {
  const { world, get, rooms, backUp, restore, verify } = await startOwnRestorableWorld()
  const paths = ['/v1/operations?', '/v1/audit/operations?', '/v1/audit/activity?person=all&', '/v1/audit/access-log?']
  await rooms.create('hall').set('Prefer', 'wait=10').expect(200)
  const [from, to] = [Date.now() - 10 * minuteMs, Date.now() - 9 * minuteMs].map((time) => new Date(time).toISOString())
  await world.api('post', '/v1/coverage').send({ from, to, reason: 'The proxy was down' }).expect(201)
  for (const path of paths) {
    expect(await get(path), path).not.toHaveProperty('coverageGaps')
  }
  await backUp()
  await rooms.destroy('hall').set('Prefer', 'wait=10').expect(200)

  await restore()

  for (const path of paths) {
    expect((await get(path)).coverageGaps, path).toMatchObject({ count: 1 })
    await world.api('get', `${path}format=csv`).expect(200).expect('Ledger-Coverage-Gaps', '1')
    expect(await get(`${path}from=${Date.now()}`), path).not.toHaveProperty('coverageGaps')
  }
  expect((await get('/v1/rooms/hall/operations')).coverageGaps).toMatchObject({ count: 1 })
  expect((await get('/v1/audit/restores')).items).toMatchObject([{ reason: 'No reason was given' }])
  expect(await verify()).toMatchObject({ code: 0 })
})

it('changes the ETag of a room that has as many erasures as before, but other ones', async () => {
  const { world, rooms, recordOldBroadcast, backUp, erase, restore } = await startOwnRestorableWorld()
  await recordOldBroadcast('hall', ann)
  await backUp()
  expect((await rooms.changeOwner('hall', ben)).body.operationId).toBeDefined()
  await erase(ben)
  const { headers, body } = await world.api('get', '/v1/rooms/hall').expect(200)
  expect(body).toMatchObject({ owner: ann, erasures: 1 })
  await erase(ann)

  await restore()

  const response = await world.api('get', '/v1/rooms/hall').set('If-None-Match', headers['etag']).expect(200)
  expect(response.body).toMatchObject({ owner: 'erased:2', erasures: 1 })
})

it('remembers that an API key was removed and added again', async () => {
  const { world, get, backUp, restore } = await startOwnRestorableWorld()
  const keysFile = join(world.directory, 'keys.json')
  const keys = readFileSync(keysFile, 'utf8')
  const listChanges = async () =>
    (await get('/v1/audit/access-log')).items.filter(({ filter }) => filter.name === 'reader').map(({ call, at }) => ({ call, at }))
  await backUp()
  await world.restart({}, () => writeFileSync(keysFile, JSON.stringify(JSON.parse(keys).filter(({ id }) => id !== 'reader'))))
  await world.restart({}, () => writeFileSync(keysFile, keys))
  const changes = await listChanges()
  expect(changes).toHaveLength(3)

  expect(await restore()).toContain('API key reader was removed')

  expect(await listChanges()).toEqual(changes)
})
