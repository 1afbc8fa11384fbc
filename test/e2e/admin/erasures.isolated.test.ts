import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { toCanonicalJson, hashLeaf } from '#audit'
import { verifyInclusion } from '../../../libs/audit/test/support/verify-proofs.js'
import { eventually } from '../../support/runner/eventually.js'
import { findFilesContaining, readFilesIn } from '../../support/checks/file-search.js'
import { downloadAndVerifyExport } from '../../support/checks/export-verification.js'
import { createWorld, type World } from '../../support/service/world.js'

/** This account name appears nowhere else in a ledger, not even as part of a word. */
const ann = 'xyzzy'

describe('erasing an account', () => {
  let world: World
  /** A checkpoint from before the erasure. */
  let oldCheckpoint: string
  /** The hex values derived from the callbacks that name the account. An attacker could reproduce them by trying every account. */
  let traces: readonly string[]
  const startedAt = Date.now() - 3_600_000
  let eventTime = startedAt
  const sendCallback = (command: string, body: object) =>
    world.callback({ CallbackCommand: `Live.Callback${command}`, EventTime: (eventTime += 60_000), ...body }).expect(200)
  const create = (roomId: string, owner: string) =>
    sendCallback('AfterCreateRoom', {
      RoomInfo: { RoomId: roomId, Owner_Account: owner, RoomName: `The show of ${owner}` },
      Operator_Account: owner,
    })
  const changeOwner = (roomId: string, from: string, to: string) =>
    sendCallback('AfterChangeOwner', { RoomId: roomId, OriginalOwner_Account: from, CurrentOwner_Account: to, Operator_Account: from })
  const destroy = (roomId: string, operator: string) =>
    sendCallback('AfterDestroyRoom', { RoomId: roomId, EventType: 'DestroyByUser', Operator_Account: operator })
  const erase = (body: object, query = '') => world.api('post', `/v1/erasures${query}`).send(body)
  const get = async (path: string) => (await world.api('get', path).expect(200)).body

  /** Sends a command that names the account. */
  const sendOwnerCommand = () =>
    world
      .api('put', '/v1/rooms/given/owner')
      .set({ 'Idempotency-Key': 'k1', Prefer: 'wait=10' })
      .send({ newOwner: ann, reason: 'Handed over' })
  let originalResponse: Awaited<ReturnType<typeof sendOwnerCommand>>

  const downloadExport = async (query = ''): Promise<string> => {
    const response = await fetch(`${world.url}/v1/audit/export${query}`, { headers: { authorization: `Bearer ${world.secret}` } })
    return response.text()
  }

  beforeAll(async () => {
    world = await createWorld({ AUDIT_CHECKPOINT_INTERVAL_MS: '200' })
    await world
      .api('post', '/v1/rooms')
      .set('Prefer', 'wait=10')
      .send({ roomId: 'given', owner: 'ben', seatTemplate: 'VideoDynamicGrid9Seats' })
      .expect(200)
    await create(`live_${ann}`, ann)
    await destroy(`live_${ann}`, ann)
    await sendCallback('AfterCreateRoom', { RoomInfo: { RoomId: 'shared', Owner_Account: ann, RoomName: 'A duet' }, Operator_Account: ann })
    await changeOwner('shared', ann, 'ben')
    await create('quiet', 'carla')
    await create(`live_${ann}a`, `${ann}a`)
    originalResponse = await sendOwnerCommand().expect(200)
    await world.api('delete', '/v1/rooms/given').set('Prefer', 'wait=10').expect(200)
    const events = await world.store.events('room-')
    const { length } = events
    traces = events
      .filter((event) => new RegExp(`${ann}(?!a)`).test(JSON.stringify(event.data)) && 'callback' in event.metadata)
      .flatMap(({ id, metadata }) => {
        const { bodySha256, contentSha256 } = metadata['callback'] as { readonly bodySha256: string; readonly contentSha256: string }
        return [id.replaceAll('-', ''), bodySha256, contentSha256]
      })
    oldCheckpoint = await eventually(
      async () => (await world.api('get', '/v1/audit/checkpoints/latest').expect(200)).text,
      (text) => Number(text.split('\n')[1]) >= length,
    )
  })
  afterAll(() => world.close())

  it('returns 409 if the account owns an active room, and 400 if the reason contains the account name', async () => {
    await create('busy', ann)
    const response = await erase({ account: ann, reason: 'asked for' }).expect(409)
    expect(response.body).toMatchObject({ type: '/problems/account-in-use', errors: { account: ['is in use in room busy'] } })
    await destroy('busy', ann)
    expect((await erase({ account: ann, reason: `${ann} asked` }).expect(400)).body.errors).toHaveProperty('reason')
  })

  it('counts the affected data in a dry run and changes nothing', async () => {
    const dryRun = await erase({ account: ann, reason: 'asked for' }, '?dryRun=true').expect(200)
    expect(dryRun.body).toEqual({
      rooms: 4,
      similarAccounts: [],
      events: expect.any(Number),
      mentions: { total: 0, kept: 0, items: [] },
      remaining: expect.arrayContaining([expect.stringContaining('Backups')]),
    })
    expect((await get('/v1/rooms/shared/owners')).items[0].to).toBe(ann)
    expect((await get('/v1/erasures')).items).toEqual([])
  })

  it('replaces the account with a pseudonym everywhere and leaves all other data unchanged', async () => {
    const before = {
      owners: await get('/v1/rooms/shared/owners'),
      quiet: await get('/v1/rooms/quiet'),
      other: await get(`/v1/rooms/live_${ann}a/owners`),
      etag: (await world.api('get', '/v1/rooms/shared')).headers['etag'],
    }
    const erasure = await erase({ account: ann, reason: 'A request under article 17' }).expect(202)
    expect(erasure.body).toMatchObject({ rooms: 4, reason: 'A request under article 17', requestedBy: { kind: 'apiKey' } })

    const owners = await get('/v1/rooms/shared/owners')
    const normalizeOwners = (items: { to: string; since: string; until: string | null }[]) =>
      items.map(({ to, since, until }) => [to === ann ? 'erased:1' : to, since, until])
    expect(owners.items[0].to).toBe('erased:1')
    expect(normalizeOwners(owners.items)).toEqual(normalizeOwners(before.owners.items))
    expect(owners).toMatchObject({ continuous: before.owners.continuous, gaps: before.owners.gaps })
    expect(await get('/v1/rooms/quiet')).toEqual(before.quiet)
    expect(await get(`/v1/rooms/live_${ann}a/owners`)).toEqual(before.other)
    const shared = await world.api('get', '/v1/rooms/shared').set('If-None-Match', before.etag!).expect(200)
    expect(shared.headers['etag']).not.toBe(before.etag)

    await world.api('get', `/v1/rooms/live_${ann}`).expect(404)
    expect(await get('/v1/rooms/live_erased:1')).toMatchObject({
      roomId: 'live_erased:1',
      owner: 'erased:1',
      info: { roomName: null },
    })
    const bodies = await Promise.all(
      [
        '/v1/rooms',
        '/v1/broadcasts',
        '/v1/events?limit=500',
        '/v1/audit/anomalies',
        '/v1/rooms/shared/history',
        '/v1/audit/access-log',
      ].map(get),
    )
    expect(bodies.filter((body) => new RegExp(`${ann}(?!a)`).test(JSON.stringify(body)))).toEqual([])
    expect((await get(`/v1/accounts/${ann}/ownerships`)).items).toEqual([])
    expect((await get('/v1/accounts/erased:1/ownerships')).items).toHaveLength(4)
  })

  it('does not store the account name again when someone searches for it later', async () => {
    await world.api('get', `/v1/audit/export?account=${ann}&roomId=live_${ann}`).expect(404)
    expect(await downloadExport('?account=ben')).toContain('ben')
    const queries = (await get('/v1/audit/access-log')).items.map(({ query }: { query: object }) => query)
    expect(queries).toEqual(expect.arrayContaining([{ account: '[unknown]', roomId: '[unknown]' }, { account: 'ben' }]))
  })

  it('removes the account from every file', async () => {
    await sendCallback('AfterDestroyRoom', { RoomId: `live_${ann}a`, EventType: 'DestroyByUser', Operator_Account: `${ann}a` })
    await erase({ account: `${ann}a`, reason: 'Asked for' }).expect(202)
    await eventually(
      async () => (await get('/v1/erasures')).items,
      (items) => items.every(({ status }: { status: string }) => status === 'done'),
    )
    expect(findFilesContaining(world.directory, ann)).toEqual([])
    expect(traces.length).toBeGreaterThan(10)
    const files = [...readFilesIn(world.directory).values()]
    const getEncodings = (hex: string) => [
      Buffer.from(hex),
      Buffer.from(hex, 'hex'),
      Buffer.from(hex.replace(/^(.{8})(.{4})(.{4})(.{4})(.{12})$/, '$1-$2-$3-$4-$5')),
    ]
    expect(traces.filter((trace) => getEncodings(trace).some((encoding) => files.some((file) => file.includes(encoding))))).toEqual([])
    expect(await downloadAndVerifyExport(world)).toMatchObject({ ok: true, findings: [] })

    const [newest] = (await get('/v1/erasures')).items
    expect(await get(`/v1/erasures/${newest.erasureId}`)).toEqual(newest)
    await world.api('get', '/v1/erasures/none').expect(404)
  })

  it('returns the redacted operation when the Idempotency-Key of an erased request is reused', async () => {
    const replayed = await sendOwnerCommand().expect(200)
    expect(replayed.body).toMatchObject({
      operationId: originalResponse.body.operationId,
      status: 'confirmed',
      parameters: { newOwner: 'erased:1' },
      reason: null,
    })
  })

  it('tells feed subscribers what to delete, with the cursors of the erased events', async () => {
    const { events } = await get('/v1/events?types=SubjectErased&roomId=shared')
    const [{ data }] = events
    expect(data).toEqual({ erasureId: expect.any(String), cursors: [expect.any(String), expect.any(String)] })
    const { events: after } = await get(`/v1/events?after=${data.cursors[0]}&limit=1&roomId=shared`)
    expect(after[0].cursor).toBe(data.cursors[1])
  })

  it.each(['', '?types=OwnerChanged', '?account=erased:1', '?roomId=live_erased:1', '?roomId=shared&types=RoomCreated'])(
    'keeps the export (%s) consistent with an earlier checkpoint, and the export reports how many events were erased and when',
    async (query) => {
      expect(await downloadExport(query)).not.toContain(ann)
      const { findings, notes } = await downloadAndVerifyExport(world, query, oldCheckpoint)
      expect(findings).toEqual([])
      expect(notes.at(-1)).toEqual({
        code: 'erased',
        values: { count: expect.any(Number), date: expect.stringMatching(/^\d{4}-\d\d-\d\d$/) },
      })
    },
  )

  it('keeps an erased event readable and its inclusion proof valid', async () => {
    const erasedEvents = (await world.store.events('room-')).filter(({ metadata }) => metadata['erasure'])
    expect(erasedEvents.length).toBeGreaterThan(0)
    for (const { id } of erasedEvents) {
      const { recordedAt, erasure } = (await get(`/v1/audit/events/${id}`)).content.metadata
      const { leafHash, proof, ...treePosition } = await get(`/v1/audit/proofs/inclusion?eventId=${id}`)
      expect(leafHash).toBe(hashLeaf(toCanonicalJson({ commitment: erasure.commitment, recordedAt, v: 1 })).toString('base64'))
      const decodeBase64 = (text: string): Buffer => Buffer.from(text, 'base64')
      expect(
        verifyInclusion({
          ...treePosition,
          leafHash: decodeBase64(leafHash),
          root: decodeBase64(treePosition.root),
          proof: proof.map(decodeBase64),
        }),
      ).toBe(true)
    }
  })

  it('prevents exporting the ledger as of an earlier checkpoint, because that export would lack the erasure record', async () => {
    const size = oldCheckpoint.split('\n')[1]
    const { body } = await world.api('get', `/v1/audit/export?size=${size}`).expect(400)
    expect(body.errors.size.join()).toContain('before the last erasure')
    expect(await downloadExport(`?size=${size}&format=csv`)).toContain('Personal data was removed by erasure')
  })
})

describe('responses about other accounts', () => {
  /** The fields that an erasure changes, such as content-derived IDs and positions. They are left out of the comparison. */
  const volatileFields = new Set(['eventId', 'eventIds', 'destroyedBy', 'position', 'nextCursor', 'erasures', 'reason'])
  const normalize = (body: unknown): unknown =>
    JSON.parse(JSON.stringify(body).replaceAll(ann, 'erased:1'), (name, value) => (volatileFields.has(name) ? undefined : value))

  it("are unchanged by an erasure except for the erased account's name, even with late or lost callbacks", async () => {
    const world = await createWorld()
    onTestFinished(() => world.close())
    const people = [ann, 'ben', 'carla', 'dora']
    const startedAt = Date.now() - 3_600_000
    const rooms = Array.from({ length: 12 }, (_, n) => (n % 4 === 0 ? `live_${ann}_${n}` : `room-${n}`))
    const callbacks = rooms.flatMap((RoomId, n) => {
      const owner = (k: number) => people[(n + k) % people.length]!
      const at = (k: number) => startedAt + n * 60_000 + k * 1000
      const buildOwnerChange = (k: number) => ({
        CallbackCommand: 'Live.CallbackAfterChangeOwner',
        EventTime: at(k),
        RoomId,
        OriginalOwner_Account: owner(k - 1),
        CurrentOwner_Account: owner(k),
        Operator_Account: owner(k - 1),
      })
      const info = { RoomId, Owner_Account: owner(0), ...(owner(0) !== ann && { RoomName: `The show of ${owner(0)}` }) }
      const createCallback = {
        CallbackCommand: 'Live.CallbackAfterCreateRoom',
        EventTime: at(0),
        RoomInfo: info,
        Operator_Account: owner(0),
      }
      const destroyCallback = {
        CallbackCommand: 'Live.CallbackAfterDestroyRoom',
        EventTime: at(9),
        RoomId,
        EventType: 'DestroyByUser',
        Operator_Account: 'ben',
      }
      // Every third room loses a callback, every second room has two swapped, and two changes occur in the same millisecond.
      const changes = [buildOwnerChange(1), buildOwnerChange(2), { ...buildOwnerChange(3), EventTime: at(2) }, buildOwnerChange(5)].filter(
        (_, k) => n % 3 !== 0 || k !== 1,
      )
      return [createCallback, ...(n % 2 === 0 ? changes : changes.toReversed()), destroyCallback]
    })
    for (const callback of callbacks) {
      await world.callback(callback).expect(200)
    }

    const get = async (path: string) => (await world.api('get', path).expect(200)).body
    const readResponses = async (name: string) => {
      const ids = rooms.map((roomId) => encodeURIComponent(roomId.replace(ann, name)))
      const roomPaths = ids.flatMap((id) => ['', '/owners', '/history?limit=500'].map((part) => `/v1/rooms/${id}${part}`))
      const accountPaths = [name, 'ben', 'carla', 'dora'].map(
        (account) => `/v1/accounts/${encodeURIComponent(account)}/ownerships?limit=500`,
      )
      const listPaths = ['/v1/rooms?sort=createdAt', '/v1/broadcasts', '/v1/audit/anomalies?limit=500']
      const summaryPaths = ['/v1/broadcasts/summary?by=owner', '/v1/broadcasts/summary?by=room', '/v1/broadcasts/summary?by=day']
      return Promise.all(
        [...roomPaths, ...accountPaths, ...listPaths, ...summaryPaths].map(async (path) => [
          path.replace(ann, 'erased:1'),
          normalize(await get(path)),
        ]),
      )
    }
    const before = await readResponses(ann)
    await world.api('post', '/v1/erasures').send({ account: ann, reason: 'Asked for' }).expect(202)
    const after = await readResponses('erased:1')
    for (const [index, [path, body]] of after.entries()) {
      expect({ path, answer: body }).toEqual({ path, answer: before[index]![1] })
    }
  })
})

describe('the retention job', () => {
  it('removes an expired room everywhere at startup, and the remaining log still passes verification', async () => {
    const world = await createWorld()
    onTestFinished(() => world.close())
    const day = 24 * 3_600_000
    const recordLife = async (roomId: string, endedAt: number, isEnded = true): Promise<void> => {
      const createFields = { RoomInfo: { RoomId: roomId, Owner_Account: ann }, Operator_Account: ann }
      await world.callback({ CallbackCommand: 'Live.CallbackAfterCreateRoom', EventTime: endedAt - 1000, ...createFields }).expect(200)
      const destroyFields = { RoomId: roomId, EventType: 'DestroyByUser', Operator_Account: ann }
      if (isEnded) {
        await world.callback({ CallbackCommand: 'Live.CallbackAfterDestroyRoom', EventTime: endedAt, ...destroyFields }).expect(200)
      }
    }
    await recordLife('old', Date.now() - 40 * day)
    await recordLife('young', Date.now() - 20 * day)
    await recordLife('running', Date.now() - 50 * day, false)
    const get = async (path: string) => (await world.api('get', path).expect(200)).body
    expect((await get('/v1/status')).retention).toBeNull()

    await world.restart({ RETENTION_DAYS: '30' })
    const { retention } = await eventually(
      () => get('/v1/status'),
      (status) => status.retention.rooms === 1,
    )
    expect(retention).toEqual({ days: 30, before: expect.any(String), rooms: 1 })
    await world.api('get', '/v1/rooms/old').expect(404)
    const getSortedIds = (items: { roomId: string }[]) => items.map(({ roomId }) => roomId).toSorted()
    expect(getSortedIds((await get('/v1/rooms')).items)).toEqual(['running', 'young'])
    expect(getSortedIds((await get(`/v1/accounts/${ann}/ownerships`)).items)).toEqual(['running', 'young'])
    const subjects = (await get('/v1/events')).events.map(({ subject }: { subject: string }) => subject)
    expect(new Set(subjects)).toEqual(new Set(['running', 'young']))
    expect(await downloadAndVerifyExport(world)).toMatchObject({ ok: true, findings: [] })

    await recordLife('old', Date.now())
    expect(await get('/v1/rooms/old')).toMatchObject({ life: 1, owner: ann })
  })
})
