import { randomBytes } from 'node:crypto'
import { cpSync, rmSync } from 'node:fs'
import type { IncomingHttpHeaders } from 'node:http'
import { join } from 'node:path'
import * as fc from 'fast-check'
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest'
import { generateActivity } from '../../support/activity/generate-activity.js'
import { activitySettings, importActivity } from '../../support/activity/activity.js'
import { eventually } from '../../support/runner/eventually.js'
import { buildCreateCallback, buildDestroyCallback, sendCallbacks } from '../../support/steps/on-air-steps.js'
import { startPostgres, type Postgres } from '../../support/servers/postgres.js'
import { startRequestHook } from '../../support/servers/request-hook.js'
import { withRequiredPrograms } from '../../support/runner/required-programs.js'
import { adminAccount } from '../../support/service/test-settings.js'
import { startRestorableWorld } from '../../support/steps/restore-steps.js'
import { openWarehouse, readExpectedTables } from '../../support/checks/warehouse.js'

withRequiredPrograms(['psql', 'initdb', 'postgres'], 'sync through changes of the ledger', () => {
  let postgres: Postgres
  beforeAll(async () => void (postgres = await startPostgres()))
  afterAll(() => postgres.close())

  const setUp = async () => {
    const ledger = await startRestorableWorld()
    const warehouse = await openWarehouse(postgres)
    onTestFinished(warehouse[Symbol.asyncDispose])
    const syncAndCompare = async (beforeResponse: Parameters<typeof startRequestHook>[1] = () => undefined) => {
      using hook = await startRequestHook(ledger.world.url, beforeResponse)
      await warehouse.sync({ url: hook.url, secret: ledger.world.secret })
      const tables = await warehouse.readTables()
      expect(tables).toEqual(await readExpectedTables(ledger.world))
      return JSON.stringify(tables)
    }
    const snapshot = join(ledger.backups, 'snapshot')
    const copyWhileStopped = (from: string, to: string) =>
      ledger.world.restart({ PORT: new URL(ledger.world.url).port }, () => {
        rmSync(to, { recursive: true, force: true })
        cpSync(from, to, { recursive: true })
      })
    return {
      ...ledger,
      warehouse,
      syncAndCompare,
      takeSnapshot: () => copyWhileStopped(ledger.world.directory, snapshot),
      revertToSnapshot: () => copyWhileStopped(snapshot, ledger.world.directory),
    }
  }

  it('corrects the rows when callbacks arrive in a random order', async () => {
    const { world, syncAndCompare } = await setUp()
    await world.restart(activitySettings)
    const bodies = Array.from(generateActivity({ hosts: 5, days: 6, includeGifts: false, until: Date.UTC(2026, 2) }), ({ body }) => body)
    const [shuffled] = await fc.sample(fc.shuffledSubarray(bodies, { minLength: bodies.length }), { seed: 1, numRuns: 1 })

    expect(shuffled.length).toBeGreaterThan(100)
    await syncAndCompare()
    while (shuffled.length > 0) {
      await sendCallbacks(world, ...shuffled.splice(0, Math.max(15, shuffled.length / 2)))
      await syncAndCompare()
    }
  })

  it('corrects an earlier broadcast when a late destroy shows that its last events belong to the next one', async () => {
    const { world, warehouse, recordOldBroadcast, syncAndCompare } = await setUp()
    const start = Date.now() - 3_600_000
    const update = (EventTime) => ({
      CallbackCommand: 'Live.CallbackAfterUpdateRoomInfo',
      RoomInfo: { RoomId: 'r', RoomName: 'x' },
      EventTime,
    })
    await sendCallbacks(world, buildDestroyCallback('r', start), update(start + 600_000), update(start + 700_000))
    // The facts after the destroy cause a check, which must not fall between the sync and the comparison.
    await eventually(async () => (await world.api('get', '/v1/events?roomId=r&types=RoomObserved')).body.events.length > 0)
    await recordOldBroadcast('other', 'ben')
    await syncAndCompare()

    await sendCallbacks(world, buildDestroyCallback('r', start + 800_000))
    await syncAndCompare()

    expect(await warehouse.query(`SELECT count(*) FROM broadcasts WHERE room_id = 'r'`)).toEqual([{ count: 2 }])
  })

  it('corrects an earlier broadcast when the callback of its destroy command turns out to end the next one', async () => {
    const { world, warehouse, rooms, recordOldBroadcast, syncAndCompare } = await setUp()
    const readEndings = () => warehouse.query(`SELECT ending ->> 'kind' AS kind FROM broadcasts WHERE room_id = 'r' ORDER BY life`)
    await rooms.prepare('destroy-room', 'r')
    // The failing reads keep the command open.
    await rooms.setFaults({ callbacks: { drop: 1 }, rest: { http502: 1, commands: ['get_room_info'] } })
    await rooms.destroy('r').expect(202)
    await sendCallbacks(world, buildCreateCallback('r', 'ben', Date.now()))
    await recordOldBroadcast('other', 'ben')
    await syncAndCompare()
    expect(await readEndings()).toEqual([{ kind: 'command' }, { kind: null }])

    const destroy = { ...buildDestroyCallback('r', Date.now()), Operator_Account: adminAccount }
    await world.callback(destroy, { query: { OptPlatform: 'RESTAPI' } }).expect(200)
    await warehouse.sync(world)

    expect(await readEndings()).toEqual([{ kind: 'unknown' }, { kind: 'command' }])
    await syncAndCompare()
  })

  it('resumes a killed first load after the last committed page', async () => {
    const { world, warehouse, syncAndCompare } = await setUp()
    await world.restart(activitySettings)
    await importActivity(world, { hosts: 12, days: 12, includeGifts: false })
    let pageCount = 0
    using hook = await startRequestHook(world.url, async ({ pathname }) => {
      if (pathname === '/v1/events' && (pageCount += 1) === 2) {
        await eventually(async () => (await warehouse.query('SELECT FROM events')).length === 500)
        program.kill('SIGKILL')
      }
    })
    const program = warehouse.start({ url: hook.url, secret: world.secret })
    expect(await program.ended).toMatchObject({ signal: 'SIGKILL' })

    const positions: unknown[] = []
    await syncAndCompare(({ searchParams }) => positions.push(searchParams.get('after')))

    expect(positions).not.toContain('start')
  })

  it('replaces the history that another version of the service has derived', async () => {
    const { warehouse, recordOldBroadcast, syncAndCompare } = await setUp()
    await recordOldBroadcast('hall', 'anna', 'ben')
    await syncAndCompare()
    await warehouse.query(`
      UPDATE room_history SET attribution = 'unique';
      UPDATE sync_state SET position = jsonb_set(position, '{status,version}', '"0.14.0"')`)

    expect(await syncAndCompare()).not.toContain('unique')
  })

  it('copies no row from an instance of another version, even if every status comes from the same version', async () => {
    const { recordOldBroadcast, syncAndCompare } = await setUp()
    await recordOldBroadcast('hall', 'anna', 'ben')
    const requestedUrls = new Set<string>()

    const tables = await syncAndCompare(({ pathname, href }, body, headers) => {
      if (pathname !== '/v1/events/status' && !requestedUrls.has(href) && body.includes('"anna"')) {
        requestedUrls.add(href)
        delete headers['ledger-version']
        body.write('"olga"', body.indexOf('"anna"'))
      }
    })

    expect(tables).not.toContain('olga')
    expect([...requestedUrls].join()).toContain('/history')
  })

  it.each([
    [
      'its header',
      (path: string, _body: Buffer, headers: IncomingHttpHeaders) => path.endsWith('/history') && delete headers['ledger-version'],
    ],
    [
      'only its status',
      (_path: string, body: Buffer, _headers: IncomingHttpHeaders, previousPath: string) =>
        previousPath.endsWith('/history') && body.includes('"ledgerId"') && body.write('"version":"X', body.indexOf('"version":"')),
    ],
  ])('stores no history while another version responds and %s shows that, and then continues', async (_name, imitateOtherVersion) => {
    const { world, warehouse, recordOldBroadcast } = await setUp()
    await recordOldBroadcast('hall', 'anna', 'ben')
    let isUpgrading = true
    let previousPath = ''
    using hook = await startRequestHook(world.url, ({ pathname }, body, headers) => {
      if (isUpgrading) {
        imitateOtherVersion(pathname, body, headers, previousPath)
      }
      previousPath = pathname
    })

    const program = warehouse.start({ url: hook.url, secret: world.secret })
    onTestFinished(() => program.kill('SIGKILL'))

    await expect.poll(() => program.output()).toMatch(/two versions|up to date/)
    expect(await warehouse.query('SELECT FROM room_history')).toEqual([])
    isUpgrading = false
    expect(await program.ended).toMatchObject({ code: 0 })
    expect(await warehouse.readTables()).toEqual(await readExpectedTables(world))
  })

  it('reads only the affected rooms again after an erasure', async () => {
    const { recordOldBroadcast, erase, syncAndCompare } = await setUp()
    await recordOldBroadcast('live_annabelle', 'annabelle')
    await recordOldBroadcast('shared', 'ben', 'annabelle', 'carla')
    await recordOldBroadcast('unrelated', 'ben')
    expect(await syncAndCompare()).toContain('annabelle')
    await erase('annabelle')

    const reread: string[] = []
    const tables = await syncAndCompare(
      ({ searchParams }) => searchParams.get('after') === 'start' && reread.push(searchParams.get('roomId')),
    )

    expect(tables).not.toContain('annabelle')
    expect(reread.toSorted()).toEqual(['live_annabelle', 'live_erased:1', 'shared'])
  })

  it.each(['/v1/events', '/v1/broadcasts', '/v1/coverage'])('includes an erasure that overtakes the response of %s', async (path) => {
    const { recordOldBroadcast, erase, syncAndCompare } = await setUp()
    let recording, erasure

    // The room appears after the feed was read, so that its rows are copied before its events.
    const tables = await syncAndCompare(async ({ pathname }) => {
      await (pathname === '/v1/events' && (recording ??= recordOldBroadcast('live_annabelle', 'annabelle')))
      await (pathname === path && (erasure ??= erase('annabelle')))
    })

    expect(tables).toContain('live_erased:1')
    expect(tables).not.toContain('annabelle')
  })

  it('follows a gap that is declared and resolved, and an erasure in its reason', async () => {
    const { world, get, recordOldBroadcast, erase, syncAndCompare } = await setUp()
    await recordOldBroadcast('hall', 'annabelle')
    const period = { from: '2001-01-01T00:00:00Z', to: new Date(Date.now() - 1_000).toISOString() }
    const isMarked = async () => (await get('/v1/broadcasts')).items[0].overlapsGap
    await world
      .api('post', '/v1/coverage')
      .send({ ...period, reason: 'An outage' })
      .expect(201)
    expect([await syncAndCompare(), await isMarked()]).toEqual([expect.stringContaining('An outage'), true])

    await world
      .api('post', '/v1/coverage/resolutions')
      .send({ ...period, reason: 'Confirmed by annabelle' })
      .expect(201)
    expect([await syncAndCompare(), await isMarked()]).toEqual([expect.stringContaining('Confirmed by annabelle'), false])

    await erase('annabelle')
    expect(await syncAndCompare()).not.toContain('annabelle')
  })

  it('deletes expired rooms and broadcasts, and keeps held ones until their release', async () => {
    const { world, get, recordOldBroadcast, hold, release, waitForExpiry, syncAndCompare } = await setUp()
    const retention = { RETENTION_DAYS: '30', RETENTION_SCOPE: 'all' }
    for (const roomId of ['expired', 'reused', 'held', ' ']) {
      await recordOldBroadcast(roomId, `host-of-${roomId.trim()}`)
    }
    await sendCallbacks(world, buildCreateCallback('reused', 'ben', Date.now()))
    const placed = await hold({ roomId: 'held' })
    await syncAndCompare()

    await world.restart(retention)
    await expect.poll(async () => (await get('/v1/broadcasts?roomId=reused')).items).toHaveLength(1)
    expect(new Set((await syncAndCompare()).match(/host-of-\w*/g))).toEqual(new Set(['host-of-held']))

    await release(placed)
    await world.restart(retention)
    await waitForExpiry('held')
    expect(await syncAndCompare()).not.toContain('host-of')
  })

  it('deletes an expired command for a room that never existed', async () => {
    vi.useFakeTimers({ toFake: ['Date'], now: Date.now() - 3 * 86_400_000, shouldAdvanceTime: true })
    onTestFinished(() => void vi.useRealTimers())
    const { world, get, syncAndCompare } = await setUp()
    await world.api('put', '/v1/rooms/never/owner').send({ newOwner: 'annabelle' }).expect(404)
    expect(await syncAndCompare()).toContain('annabelle')

    await world.restart({ RETENTION_DAYS: '1' }, () => vi.useRealTimers())
    await expect.poll(async () => (await get('/v1/operations')).items).toEqual([])

    expect(await syncAndCompare()).not.toContain('annabelle')
  })

  it('never shows empty tables when all copied rooms have expired and another has begun', async () => {
    const { world, warehouse, recordOldBroadcast, waitForExpiry, syncAndCompare } = await setUp()
    await recordOldBroadcast('expired', 'anna')
    await syncAndCompare()
    await world.restart({ RETENTION_DAYS: '30' })
    await waitForExpiry('expired')
    await sendCallbacks(world, buildCreateCallback('new', 'ben', Date.now()))

    const counts: number[] = []
    await syncAndCompare(async () => counts.push((await warehouse.query('SELECT FROM rooms, broadcasts')).length))

    expect(counts).not.toContain(0)
  })

  it.each(['the restore command', 'a disk snapshot'])('drops what %s lost, and never shows empty tables', async (method) => {
    const { warehouse, recordOldBroadcast, backUp, restore, takeSnapshot, revertToSnapshot, syncAndCompare } = await setUp()
    await recordOldBroadcast('kept', 'ben')
    await (method === 'a disk snapshot' ? takeSnapshot() : backUp())
    await recordOldBroadcast('kept', 'lost-host')
    await recordOldBroadcast('lost-room', 'lost-host')
    await syncAndCompare()
    await (method === 'a disk snapshot' ? revertToSnapshot() : restore())
    await recordOldBroadcast('later', 'carla')

    const counts: number[] = []
    const countRows = 'SELECT count(*) FROM events, rooms, broadcasts, ownerships'
    const tables = await syncAndCompare(async () => counts.push((await warehouse.query(countRows))[0].count))

    expect(tables).not.toContain('lost-')
    expect(counts).not.toContain(0)
  })

  it.each(['finished', 'was killed'])('drops rows that were newer than the feed of a run that %s, if a snapshot lost them', async (end) => {
    const { world, warehouse, recordOldBroadcast, takeSnapshot, revertToSnapshot, syncAndCompare } = await setUp()
    await recordOldBroadcast('kept', 'ben')
    await takeSnapshot()
    let recording
    using hook = await startRequestHook(world.url, async ({ pathname }) => {
      await (pathname === '/v1/events' && (recording ??= recordOldBroadcast('lost-room', 'lost-host')))
      if (pathname === '/v1/coverage' && end === 'was killed') {
        program.kill('SIGKILL')
      }
    })
    const program = warehouse.start({ url: hook.url, secret: world.secret })
    await program.ended
    expect(await warehouse.query(`SELECT FROM broadcasts WHERE room_id = 'lost-room'`)).toHaveLength(1)
    await revertToSnapshot()
    await recordOldBroadcast('later', 'carla')

    expect(await syncAndCompare()).not.toContain('lost-')
  })

  it('drops rows that were newer than the feed, if a snapshot loses them during the same run', async () => {
    const { world, warehouse, recordOldBroadcast, takeSnapshot, revertToSnapshot, syncAndCompare } = await setUp()
    await recordOldBroadcast('kept', 'ben')
    await takeSnapshot()
    let recording, reverting
    using hook = await startRequestHook(world.url, async ({ pathname }) => {
      await (pathname === '/v1/events' && (recording ??= recordOldBroadcast('lost-room', 'lost-host')))
      await (pathname === '/v1/coverage' && (reverting ??= revertToSnapshot()))
    })

    await warehouse.sync({ url: hook.url, secret: world.secret })

    expect(reverting).toBeDefined()
    expect(await syncAndCompare()).not.toContain('lost-')
  })

  it.each(['/v1/rooms', '/v1/broadcasts'])('drops a page of %s, if a snapshot loses its events before it is committed', async (path) => {
    const { world, warehouse, recordOldBroadcast, takeSnapshot, revertToSnapshot, syncAndCompare } = await setUp()
    await recordOldBroadcast('kept', 'ben')
    await takeSnapshot()
    let previousPath, recording, reverting
    using hook = await startRequestHook(world.url, async ({ pathname, searchParams }, body) => {
      // This is the last request of the commit before the page.
      const isBeforePage = searchParams.get('after') === 'now' && previousPath === (path === '/v1/rooms' ? 'marks' : 'rooms')
      previousPath =
        { 1: 'marks', 500: 'rooms' }[pathname === '/v1/rooms' && searchParams.has('recordedSince') && searchParams.get('limit')] ??
        previousPath
      await (isBeforePage && (recording ??= recordOldBroadcast('lost-room', 'lost-host')))
      await (pathname === path && body.includes('lost-room') && (reverting ??= revertToSnapshot()))
    })

    await warehouse.sync({ url: hook.url, secret: world.secret })

    expect(reverting).toBeDefined()
    expect(await syncAndCompare()).not.toContain('lost-')
  })

  it('loads nothing again if rows were newer than the feed, and their events still exist', async () => {
    const { world, warehouse, recordOldBroadcast, syncAndCompare } = await setUp()
    await recordOldBroadcast('first', 'ben')
    let recording
    using hook = await startRequestHook(
      world.url,
      ({ pathname }) => pathname === '/v1/events' && (recording ??= recordOldBroadcast('second', 'carla')),
    )
    await warehouse.sync({ url: hook.url, secret: world.secret })

    const cursors: unknown[] = []
    await syncAndCompare(({ searchParams }) => cursors.push(searchParams.get('after')))

    expect(cursors).not.toContain('start')
  })

  it('stores text and times that PostgreSQL would reject', async () => {
    const { world, warehouse, sendOldCallback, syncAndCompare } = await setUp()
    const names = ['a\0b', '\\u0000', '\\\0', "it's $1 😀\n"]
    for (const [index, RoomName] of names.entries()) {
      await sendOldCallback('CreateRoom', { RoomInfo: { RoomId: `{"odd",\\${index}}`, RoomName, Owner_Account: 'ben' } })
    }
    for (const EventTime of [1, 8e15]) {
      await sendOldCallback('ChangeOwner', {
        RoomId: 'far',
        OriginalOwner_Account: 'ben',
        CurrentOwner_Account: `a${EventTime}`,
        EventTime,
      })
    }
    await syncAndCompare()
    const stored = await warehouse.query(`SELECT room_name FROM broadcasts WHERE room_id <> 'far' ORDER BY started_at`)
    expect(stored.map((row) => row.room_name)).toEqual(['a\ufffdb', names[1], '\\\ufffd', names[3]])

    const longAccount = randomBytes(5_000).toString('hex')
    await sendCallbacks(world, buildCreateCallback('long', longAccount, Date.now()), buildDestroyCallback('long', Date.now()))
    await warehouse.sync(world)
    expect(await warehouse.query(`SELECT account FROM ownerships WHERE room_id = 'long'`)).toEqual([{ account: longAccount }])
  })
})
