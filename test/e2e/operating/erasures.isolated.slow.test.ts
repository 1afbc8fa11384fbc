import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { toCanonicalJson, hashLeaf } from '#audit'
import { verifyInclusion } from '../../../libs/audit/test/support/verify-proofs.js'
import { eventually } from '../../support/eventually.js'
import { filesWith, readFilesIn } from '../../support/files-with.js'
import { verifyExportOf } from '../../support/verify-export-of.js'
import { createWorld, type World } from '../../support/world.js'

/** This account name appears nowhere else in a ledger, not even as part of a word. */
const ann = 'xyzzy'

describe('erasing an account', () => {
  let world: World
  /** A checkpoint from before the erasure. */
  let old: string
  /** The hex values derived from the callbacks that name the account. An attacker could reproduce them by trying every account. */
  let traces: readonly string[]
  const begun = Date.now() - 3_600_000
  let at = begun
  const callback = (command: string, body: object) =>
    world.callback({ CallbackCommand: `Live.Callback${command}`, EventTime: (at += 60_000), ...body }).expect(200)
  const create = (roomId: string, owner: string) =>
    callback('AfterCreateRoom', {
      RoomInfo: { RoomId: roomId, Owner_Account: owner, RoomName: `The show of ${owner}` },
      Operator_Account: owner,
    })
  const give = (roomId: string, from: string, to: string) =>
    callback('AfterChangeOwner', { RoomId: roomId, OriginalOwner_Account: from, CurrentOwner_Account: to, Operator_Account: from })
  const destroy = (roomId: string, operator: string) =>
    callback('AfterDestroyRoom', { RoomId: roomId, EventType: 'DestroyByUser', Operator_Account: operator })
  const erase = (body: object, query = '') => world.api('post', `/v1/erasures${query}`).send(body)
  const get = async (path: string) => (await world.api('get', path).expect(200)).body

  /** A command that names the account. */
  const change = () =>
    world
      .api('put', '/v1/rooms/given/owner')
      .set({ 'Idempotency-Key': 'k1', Prefer: 'wait=10' })
      .send({ newOwner: ann, reason: 'Handed over' })
  let asked: Awaited<ReturnType<typeof change>>

  const exported = async (query = ''): Promise<string> => {
    const answer = await fetch(`${world.url}/v1/audit/export${query}`, { headers: { authorization: `Bearer ${world.secret}` } })
    return answer.text()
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
    await create('shared', ann)
    await give('shared', ann, 'ben')
    await create('quiet', 'carla')
    await create(`live_${ann}a`, `${ann}a`)
    asked = await change().expect(200)
    await world.api('delete', '/v1/rooms/given').set('Prefer', 'wait=10').expect(200)
    const events = await world.store.events('room-')
    const { length } = events
    traces = events
      .filter((event) => new RegExp(`${ann}(?!a)`).test(JSON.stringify(event.data)) && 'callback' in event.metadata)
      .flatMap(({ id, metadata }) => {
        const { bodySha256, contentSha256 } = metadata['callback'] as { readonly bodySha256: string; readonly contentSha256: string }
        return [id.replaceAll('-', ''), bodySha256, contentSha256]
      })
    old = await eventually(
      async () => (await world.api('get', '/v1/audit/checkpoints/latest').expect(200)).text,
      (text) => Number(text.split('\n')[1]) >= length,
    )
  })
  afterAll(() => world.close())

  it('returns 409 if the account owns an active room, and 400 if the reason contains the account name', async () => {
    await create('busy', ann)
    const refused = await erase({ account: ann, reason: 'asked for' }).expect(409)
    expect(refused.body).toMatchObject({ type: '/problems/account-in-use', errors: { account: ['is in use in room busy'] } })
    await destroy('busy', ann)
    expect((await erase({ account: ann, reason: `${ann} asked` }).expect(400)).body.errors).toHaveProperty('reason')
  })

  it('counts the affected data in a dry run and changes nothing', async () => {
    const counted = await erase({ account: ann, reason: 'asked for' }, '?dryRun=true').expect(200)
    expect(counted.body).toEqual({
      rooms: 4,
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
    const erased = await erase({ account: ann, reason: 'A request under article 17' }).expect(202)
    expect(erased.body).toMatchObject({ rooms: 4, reason: 'A request under article 17', requestedBy: { kind: 'apiKey' } })

    const owners = await get('/v1/rooms/shared/owners')
    const shown = (items: { to: string; since: string; until: string | null }[]) =>
      items.map(({ to, since, until }) => [to === ann ? 'erased:1' : to, since, until])
    expect(owners.items[0].to).toBe('erased:1')
    expect(shown(owners.items)).toEqual(shown(before.owners.items))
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
    const texts = await Promise.all(
      [
        '/v1/rooms',
        '/v1/broadcasts',
        '/v1/events?limit=500',
        '/v1/audit/anomalies',
        '/v1/rooms/shared/history',
        '/v1/audit/access-log',
      ].map(get),
    )
    expect(texts.filter((answer) => new RegExp(`${ann}(?!a)`).test(JSON.stringify(answer)))).toEqual([])
    expect((await get(`/v1/accounts/${ann}/ownerships`)).items).toEqual([])
    expect((await get('/v1/accounts/erased:1/ownerships')).items).toHaveLength(4)
  })

  it('does not store the account name again when someone searches for it later', async () => {
    await world.api('get', `/v1/audit/export?account=${ann}&roomId=live_${ann}`).expect(404)
    expect(await exported('?account=ben')).toContain('ben')
    const queries = (await get('/v1/audit/access-log')).items.map(({ query }: { query: object }) => query)
    expect(queries).toEqual(expect.arrayContaining([{ account: '[unknown]', roomId: '[unknown]' }, { account: 'ben' }]))
  })

  it('removes the account from every file', async () => {
    await callback('AfterDestroyRoom', { RoomId: `live_${ann}a`, EventType: 'DestroyByUser', Operator_Account: `${ann}a` })
    await erase({ account: `${ann}a`, reason: 'Asked for' }).expect(202)
    await eventually(
      async () => (await get('/v1/erasures')).items,
      (items) => items.every(({ status }: { status: string }) => status === 'done'),
    )
    expect(filesWith(world.folder, ann)).toEqual([])
    expect(traces.length).toBeGreaterThan(10)
    const files = [...readFilesIn(world.folder).values()]
    const forms = (hex: string) => [
      Buffer.from(hex),
      Buffer.from(hex, 'hex'),
      Buffer.from(hex.replace(/^(.{8})(.{4})(.{4})(.{4})(.{12})$/, '$1-$2-$3-$4-$5')),
    ]
    expect(traces.filter((trace) => forms(trace).some((form) => files.some((file) => file.includes(form))))).toEqual([])
    expect(await verifyExportOf(world)).toMatchObject({ ok: true, findings: [] })

    const [newest] = (await get('/v1/erasures')).items
    expect(await get(`/v1/erasures/${newest.erasureId}`)).toEqual(newest)
    await world.api('get', '/v1/erasures/none').expect(404)
  })

  it('returns the redacted operation when the Idempotency-Key of an erased request is reused', async () => {
    const again = await change().expect(200)
    expect(again.body).toMatchObject({
      operationId: asked.body.operationId,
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
      expect(await exported(query)).not.toContain(ann)
      const { findings, notes } = await verifyExportOf(world, query, old)
      expect(findings).toEqual([])
      expect(notes.at(-1)).toEqual({
        code: 'erased',
        values: { count: expect.any(Number), date: expect.stringMatching(/^\d{4}-\d\d-\d\d$/) },
      })
    },
  )

  it('keeps an erased event readable and its inclusion proof valid', async () => {
    const erased = (await world.store.events('room-')).filter(({ metadata }) => metadata['erasure'])
    expect(erased.length).toBeGreaterThan(0)
    for (const { id } of erased) {
      const { recordedAt, erasure } = (await get(`/v1/audit/events/${id}`)).content.metadata
      const { leafHash, proof, ...place } = await get(`/v1/audit/proofs/inclusion?eventId=${id}`)
      expect(leafHash).toBe(hashLeaf(toCanonicalJson({ commitment: erasure.commitment, recordedAt, v: 1 })).toString('base64'))
      const bytes = (text: string): Buffer => Buffer.from(text, 'base64')
      expect(verifyInclusion({ ...place, leafHash: bytes(leafHash), root: bytes(place.root), proof: proof.map(bytes) })).toBe(true)
    }
  })

  it('prevents exporting the ledger as of an earlier checkpoint, because that export would lack the erasure record', async () => {
    const size = old.split('\n')[1]
    const { body } = await world.api('get', `/v1/audit/export?size=${size}`).expect(400)
    expect(body.errors.size.join()).toContain('before the last erasure')
    expect(await exported(`?size=${size}&format=csv`)).toContain('Personal data was removed by erasure')
  })
})

describe('responses about other accounts', () => {
  /** Removes the values that an erasure changes: content-derived IDs and positions. */
  const fresh = new Set(['eventId', 'eventIds', 'destroyedBy', 'position', 'nextCursor', 'erasures', 'reason'])
  const comparable = (answer: unknown): unknown =>
    JSON.parse(JSON.stringify(answer).replaceAll(ann, 'erased:1'), (name, value) => (fresh.has(name) ? undefined : value))

  it("are unchanged by an erasure except for the erased account's name, even with late or lost callbacks", async () => {
    const world = await createWorld()
    onTestFinished(() => world.close())
    const people = [ann, 'ben', 'carla', 'dora']
    const begun = Date.now() - 3_600_000
    const rooms = Array.from({ length: 12 }, (_, n) => (n % 4 === 0 ? `live_${ann}_${n}` : `room-${n}`))
    const callbacks = rooms.flatMap((RoomId, n) => {
      const owner = (k: number) => people[(n + k) % people.length]!
      const at = (k: number) => begun + n * 60_000 + k * 1000
      const given = (k: number) => ({
        CallbackCommand: 'Live.CallbackAfterChangeOwner',
        EventTime: at(k),
        RoomId,
        OriginalOwner_Account: owner(k - 1),
        CurrentOwner_Account: owner(k),
        Operator_Account: owner(k - 1),
      })
      const info = { RoomId, Owner_Account: owner(0), ...(owner(0) !== ann && { RoomName: `The show of ${owner(0)}` }) }
      const made = { CallbackCommand: 'Live.CallbackAfterCreateRoom', EventTime: at(0), RoomInfo: info, Operator_Account: owner(0) }
      const gone = {
        CallbackCommand: 'Live.CallbackAfterDestroyRoom',
        EventTime: at(9),
        RoomId,
        EventType: 'DestroyByUser',
        Operator_Account: 'ben',
      }
      // Every third room loses a callback, every second room has two swapped, and two changes occur in the same millisecond.
      const changes = [given(1), given(2), { ...given(3), EventTime: at(2) }, given(5)].filter((_, k) => n % 3 !== 0 || k !== 1)
      return [made, ...(n % 2 === 0 ? changes : changes.toReversed()), gone]
    })
    for (const callback of callbacks) {
      await world.callback(callback).expect(200)
    }

    const get = async (path: string) => (await world.api('get', path).expect(200)).body
    const answers = async (name: string) => {
      const ids = rooms.map((roomId) => encodeURIComponent(roomId.replace(ann, name)))
      const ofRooms = ids.flatMap((id) => ['', '/owners', '/history?limit=500'].map((part) => `/v1/rooms/${id}${part}`))
      const accounts = [name, 'ben', 'carla', 'dora'].map((account) => `/v1/accounts/${encodeURIComponent(account)}/ownerships?limit=500`)
      const lists = ['/v1/rooms?sort=createdAt', '/v1/broadcasts', '/v1/audit/anomalies?limit=500']
      const sums = ['/v1/broadcasts/summary?by=owner', '/v1/broadcasts/summary?by=room', '/v1/broadcasts/summary?by=day']
      return Promise.all(
        [...ofRooms, ...accounts, ...lists, ...sums].map(async (path) => [path.replace(ann, 'erased:1'), comparable(await get(path))]),
      )
    }
    const before = await answers(ann)
    await world.api('post', '/v1/erasures').send({ account: ann, reason: 'Asked for' }).expect(202)
    const after = await answers('erased:1')
    for (const [index, [path, answer]] of after.entries()) {
      expect({ path, answer }).toEqual({ path, answer: before[index]![1] })
    }
  })
})

describe('the retention job', () => {
  it('removes an expired room everywhere at startup, and the remaining log still passes verification', async () => {
    const world = await createWorld()
    onTestFinished(() => world.close())
    const day = 24 * 3_600_000
    const live = async (roomId: string, endedAt: number, end = true): Promise<void> => {
      const made = { RoomInfo: { RoomId: roomId, Owner_Account: ann }, Operator_Account: ann }
      await world.callback({ CallbackCommand: 'Live.CallbackAfterCreateRoom', EventTime: endedAt - 1000, ...made }).expect(200)
      const gone = { RoomId: roomId, EventType: 'DestroyByUser', Operator_Account: ann }
      if (end) {
        await world.callback({ CallbackCommand: 'Live.CallbackAfterDestroyRoom', EventTime: endedAt, ...gone }).expect(200)
      }
    }
    await live('old', Date.now() - 40 * day)
    await live('young', Date.now() - 20 * day)
    await live('running', Date.now() - 50 * day, false)
    const get = async (path: string) => (await world.api('get', path).expect(200)).body
    expect((await get('/v1/status')).retention).toBeNull()

    await world.restart({ RETENTION_DAYS: '30' })
    const { retention } = await eventually(
      () => get('/v1/status'),
      (status) => status.retention.rooms === 1,
    )
    expect(retention).toEqual({ days: 30, before: expect.any(String), rooms: 1 })
    await world.api('get', '/v1/rooms/old').expect(404)
    const ids = (items: { roomId: string }[]) => items.map(({ roomId }) => roomId).toSorted()
    expect(ids((await get('/v1/rooms')).items)).toEqual(['running', 'young'])
    expect(ids((await get(`/v1/accounts/${ann}/ownerships`)).items)).toEqual(['running', 'young'])
    const subjects = (await get('/v1/events')).events.map(({ subject }: { subject: string }) => subject)
    expect(new Set(subjects)).toEqual(new Set(['running', 'young']))
    expect(await verifyExportOf(world)).toMatchObject({ ok: true, findings: [] })

    await live('old', Date.now())
    expect(await get('/v1/rooms/old')).toMatchObject({ life: 1, owner: ann })
  })
})
