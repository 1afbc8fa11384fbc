import { copyFile, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { CallbackIntake, Inbox, InboxUnavailableError } from '#ledger/inbox'
import { startService } from '../../../apps/service/src/startup/start.js'
import { buildCreateCallback, sendCallbacks } from '../../support/steps/on-air-steps.js'
import { createRoomSteps } from '../../support/steps/room-steps.js'
import { expectInboxToDrain, whileStoreIsLocked } from '../../support/faults/store-outage.js'
import { buildTestSettings } from '../../support/service/test-settings.js'
import { createWorld, type World } from '../../support/service/world.js'

let world: World
beforeEach(async () => {
  vi.useFakeTimers({ toFake: ['Date'], shouldAdvanceTime: true, advanceTimeDelta: 1 })
  world = await createWorld()
  await sendCallbacks(world, buildCreateCallback('hall', 'anna', Date.now()))
  advance(10)
})
afterEach(async () => {
  vi.restoreAllMocks()
  await world.close()
  vi.useRealTimers()
})

/** Moves the clock forward, and returns the new time. */
const advance = (seconds: number): string => {
  vi.setSystemTime(Date.now() + seconds * 1000)
  return new Date().toISOString()
}
const get = async (path: string) => (await world.api('get', path).expect(200)).body
const findCauses = async (at: string) => (await get(`/v1/coverage?from=${at}&to=${Date.parse(at) + 1}`)).items.map(({ cause }) => cause)

/** Stops the service for a while, and returns the time in the middle. */
const stopFor = async (seconds: number): Promise<string> => {
  const times: string[] = []
  await world.restart({}, () => times.push(advance(seconds / 2), advance(seconds / 2)))
  advance(10)
  return times[0]!
}

describe('GET /v1/coverage', () => {
  it('reports no gap while the service runs, even if the clock jumps', async () => {
    advance(3 * 86_400)
    expect(await get('/v1/coverage')).toEqual({ since: expect.any(String), items: [], nextCursor: null })
  })

  it('lists each stop, oldest first and in pages', async () => {
    const [firstStop, running, secondStop] = [await stopFor(90), advance(600), (advance(600), await stopFor(90))]

    const first = await get('/v1/coverage?limit=1')
    const second = await get(`/v1/coverage?limit=1&cursor=${first.nextCursor}`)

    expect([...first.items, ...second.items]).toEqual((await get('/v1/coverage')).items)
    expect(second.nextCursor).toBeNull()
    expect(await Promise.all([firstStop, running, secondStop].map(findCauses))).toEqual([['not-running'], [], ['not-running']])
    await world.api('get', '/v1/coverage?cursor=nonsense').expect(400)
    await world.api('get', '/v1/coverage?from=2026-02-02&to=2026-02-01').expect(400)
  })

  it('counts --inbox-only as accepting', async () => {
    const times: string[] = []
    await world.restart({}, async () => {
      const service = await startService({ ...buildTestSettings(world.directory), LOG_LEVEL: 'fatal' }, { inboxOnly: true })
      times.push(advance(600))
      advance(600)
      await service.stop()
      times.push(advance(60))
      advance(60)
    })
    expect(await Promise.all(times.map(findCauses))).toEqual([[], ['not-running']])
  })

  it('reports a refused callback only if it was correctly signed', async () => {
    vi.spyOn(CallbackIntake.prototype, 'accept').mockRejectedValue(new InboxUnavailableError('the inbox cannot be written'))
    const callback = buildCreateCallback('other', 'anna', Date.now())
    await world.callback(callback, { query: { Sign: 'f'.repeat(64) } }).expect(401)
    expect((await get('/v1/coverage')).items).toEqual([])

    const sentAt = advance(1)
    await world.callback(callback).expect(503)

    expect(await findCauses(sentAt)).toEqual(['rejecting'])
    advance(60)
    await world.restart()
    expect(await findCauses(sentAt)).toEqual(['rejecting'])
  })

  it('reports the time that was lost when the file was replaced with an older copy', async () => {
    const [file, copy] = [world.store.url.slice('sqlite:'.length), join(world.directory, 'copy')]
    {
      using db = new DatabaseSync(file, { readOnly: true })
      db.prepare('VACUUM INTO ?').run(copy)
    }
    const lostAt = advance(600)
    advance(600)

    await world.restart({}, async () => {
      await Promise.all(['-head', '-seal', '-wal', '-shm'].map((suffix) => rm(file + suffix, { force: true })))
      await copyFile(copy, file)
    })

    expect(await findCauses(lostAt)).toEqual(['restored'])
  })
})

describe('a response whose period overlaps a gap', () => {
  it('has the count and the seconds, and the count in a header in every format', async () => {
    const at = Date.parse(await stopFor(90))
    const inside = `from=${at}&to=${at + 20_000}`
    const after = `from=${Date.now()}&to=${Date.now() + 20_000}`
    const lists = ['/v1/owner-changes?', '/v1/audit/owner-changes?', '/v1/broadcasts?', '/v1/broadcasts/summary?']

    for (const path of [...lists, '/v1/broadcasts/series?step=minute&']) {
      const { body } = await world.api('get', path + inside).expect('Ledger-Coverage-Gaps', '1')
      expect(body.coverageGaps).toEqual({ count: 1, seconds: 20, briefRestarts: 0 })
      expect(await get(path + after)).not.toHaveProperty('coverageGaps')
    }
    for (const path of lists) {
      await world.api('get', `${path}${inside}&format=csv`).expect(200).expect('Ledger-Coverage-Gaps', '1')
    }
  })

  it("begins a trail's period at the room's first fact, and a lookup's at its last", async () => {
    await stopFor(90)
    const transfer = { CallbackCommand: 'Live.CallbackAfterChangeOwner', OriginalOwner_Account: 'anna', CurrentOwner_Account: 'ben' }
    expect(await get('/v1/audit/owner?roomId=hall')).toMatchObject({ coverageGaps: { count: 1 } })

    await sendCallbacks(world, buildCreateCallback('later', 'anna', Date.now()), { ...transfer, RoomId: 'hall', EventTime: Date.now() })

    expect(await get('/v1/rooms/hall/owners')).toMatchObject({ continuous: true, coverageGaps: { count: 1 } })
    expect(await get('/v1/rooms/later/owners')).not.toHaveProperty('coverageGaps')
    expect(await get('/v1/audit/owner?roomId=hall')).not.toHaveProperty('coverageGaps')
  })

  it('marks a long cached page without changing its content', async () => {
    const transfers = Array.from({ length: 40 }, (_, index) => ({
      CallbackCommand: 'Live.CallbackAfterChangeOwner',
      RoomId: 'hall',
      CurrentOwner_Account: `主播${index}`,
      EventTime: Date.now() - 100 + index,
    }))
    await sendCallbacks(world, ...transfers)
    const unmarked = await get('/v1/rooms/hall/owners')
    await stopFor(90)

    const marked = { ...unmarked, coverageGaps: { count: 1, seconds: expect.any(Number), briefRestarts: 0 } }
    expect([await get('/v1/rooms/hall/owners'), await get('/v1/rooms/hall/owners')]).toEqual([marked, marked])
  })

  it('states the doubt in the sentence and in the report', async () => {
    const query = `roomId=hall&at=${await stopFor(90)}`
    const doubt = expect.stringContaining('may have missed callbacks')

    expect(await get(`/v1/audit/owner?${query}`)).toMatchObject({ owner: 'anna', sentence: doubt, knownThen: { sentence: doubt } })
    expect((await world.api('get', `/v1/audit/owner?${query}`).set('Accept-Language', 'zh')).body.sentence).toContain('可能漏收了回调')
    const { text } = await world.api('get', `/v1/audit/report?${query}`).expect('Ledger-Coverage-Gaps', '1')
    expect(text).toEqual(doubt)
    expect(text).not.toContain('The owner trail is continuous')
  })

  it('mentions a brief restart in the sentence only if the requested time is inside it', async () => {
    const at = await stopFor(6)

    await world.api('get', '/v1/audit/owner?roomId=hall').expect('Ledger-Brief-Restarts', '1')
    expect((await get('/v1/coverage?briefRestarts=false')).items).toEqual([])
    expect((await get(`/v1/audit/owner?roomId=hall&at=${at}`)).sentence).toContain('may have missed')
    expect(await get('/v1/audit/owner?roomId=hall')).toMatchObject({
      coverageGaps: { count: 1 },
      sentence: expect.not.stringContaining('may have missed'),
    })
  })
})

it('marks JSON during an inbox backlog, and withholds the files that cannot be marked', async () => {
  const { headers } = await world.api('get', '/v1/rooms/hall')
  const drain = vi.spyOn(Inbox.prototype, 'readOldest').mockImplementation(() => {
    throw new InboxUnavailableError('the drain is stalled')
  })
  await whileStoreIsLocked(world, () => sendCallbacks(world, buildCreateCallback('waiting', 'ben', Date.now())))

  for (const path of ['rooms', 'rooms/hall', 'rooms/hall/owners', 'owner-changes', 'broadcasts/summary', 'audit/owner?roomId=hall']) {
    expect(await get(`/v1/${path}`), path).toMatchObject({ inboxBacklog: 1 })
  }
  expect((await get('/v1/audit/owner?roomId=hall')).sentence).toContain('not recorded yet')
  expect((await world.api('get', '/v1/rooms/unknown').expect(404)).body.inboxBacklog).toBe(1)
  await world.api('get', '/v1/rooms/hall').set('If-None-Match', headers['etag']!).expect(200)
  for (const path of ['audit/export', 'audit/export?format=csv', 'audit/evidence?roomId=hall', 'audit/report?roomId=hall']) {
    await world.api('get', `/v1/${path}`).expect(503).expect('Retry-After', /\d/)
  }
  drain.mockRestore()
  await expectInboxToDrain(world)
  expect(await get('/v1/rooms/hall')).not.toHaveProperty('inboxBacklog')
})

it('checks the active rooms after a gap, and adopts the public rooms that were created during it', async () => {
  const steps = createRoomSteps(world)
  await steps.actAtVendor('create', 'active')
  await steps.actAtVendor('create', 'reused')
  await steps.actAtVendor('dissolve', 'reused')
  await expect.poll(() => steps.getRoom('reused')).toMatchObject({ status: 'destroyed' })
  await steps.setFaults({ drop: 1 })
  advance(600)

  await world.restart({ RECONCILE_RATE: '20' }, async () => {
    advance(45)
    await steps.actAtVendor('transferOwner', 'active', { newOwner: 'ben' })
    for (const roomId of ['reused', ...Array.from({ length: 21 }, (_, index) => `new-${index}`)]) {
      await steps.actAtVendor('create', roomId)
    }
    advance(45)
  })

  await expect.poll(async () => (await get('/v1/rooms?q=new-')).items.length).toBe(21)
  await expect.poll(() => steps.getRoom('reused')).toMatchObject({ status: 'active', life: 2 })
  expect(await steps.getRoom('active')).toMatchObject({ owner: 'ben' })
})
