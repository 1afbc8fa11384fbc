import { expect, it, vi } from 'vitest'
import { CandidateIndex, ErasurePlanner, type AccountErasureService, type ErasureRequest } from '#ledger'
import { createNonRoomEvent, encodeListCursor, StoreUnavailableError, type EventStore } from '#store'
import { withWriteFault } from '../../support/faults/faulty-store.js'
import {
  erasureRequester,
  forEachWrite,
  now,
  openErasureFixture,
  serializeEvents,
  type ErasureFixture,
} from '../../support/fixtures/erasure-fixture.js'
import { createErasuresAlone, createInstance, request } from '../../support/fixtures/rewrite-fixture.js'

const accounts = ['annabelle', 'helga', 'benjamin', 'olga', 'carla smith', 'dora@example.com', 'nobody', 'annabelle']
const toRequests = (list: readonly string[]): readonly ErasureRequest[] =>
  list.map((account) => ({ account, mentions: 'replace', ...request }))

const createErasures = ({ dependencies, store: fixtureStore }: ErasureFixture, store: EventStore = fixtureStore): AccountErasureService =>
  createErasuresAlone({ ...dependencies, store, loadCursorEncoder: async () => () => '', retryPolicy: { initialMs: 3_600_000 } })

/** Records enough events of other people that the candidates before and after them are read separately. */
const recordOthers = async ({ recordLife }: ErasureFixture, name: string, rooms = 6): Promise<void> => {
  for (let index = 0; index < rooms; index += 1) {
    await recordLife(`${name}${index}`, 'zoe')
  }
}

const recordStory = async (fixture: ErasureFixture): Promise<void> => {
  const { store, recordFact, recordLife, append } = fixture
  const { erasures, holds } = createInstance(fixture, store)
  // The first erasure renames this room, and the third must find it under the new name.
  const createdId = await recordFact('live_annabelle', 'RoomCreated', { owner: 'annabelle', info: { roomName: 'With benjamin' } })
  await recordFact('live_annabelle', 'OwnerChanged', { from: 'annabelle', to: 'benjamin' })
  await recordFact('live_annabelle', 'RoomDestroyed', { cause: 'DestroyByUser', lastInfo: { owner: 'benjamin' } })
  await recordOthers(fixture, 'a')
  await recordLife('annabelle_vs_benjamin', 'benjamin')
  await recordLife('disputed', 'helga')
  await holds.place({ roomId: 'disputed' }, request)
  await recordOthers(fixture, 'b')
  await recordFact('active', 'RoomCreated', { owner: 'olga', info: {} })
  await recordFact('linked', 'RoomCreated', { owner: 'zoe', info: { coverUrl: 'https://example.com/?by=carla+smith' } })
  await recordOthers(fixture, 'c')
  await recordFact('linked', 'RoomUpdated', { info: { coverUrl: 'https://example.com/?next=%2Fdora%2540example.com' } })
  await recordFact('linked', 'RoomDestroyed', { cause: 'DestroyByUser' })
  await recordOthers(fixture, 'd')
  await append('webhook-billing', 'Progress', { attempts: [{ eventId: createdId }] })
  await recordOthers(fixture, 'e')
  await append('auditAccess', 'AuditAccessed', { route: '/v1/audit/proofs/{eventId}', path: `/v1/audit/proofs/${createdId}` })
  await recordOthers(fixture, 'f')
  await append('auditAccess', 'AuditAccessed', { route: '/v1/rooms', path: '/v1/rooms', query: { cursor: encodeListCursor('benjamin') } })
  await recordOthers(fixture, 'g')
  await append('drift', 'DriftAccepted', { by: { kind: 'oidc', id: 'u7', name: 'dora@example.com' } })
  await recordOthers(fixture, 'h')
  // Two of the listed people are in the record of an earlier erasure.
  await recordLife('earlier', 'erwin')
  await erasures.erase({ account: 'erwin', reason: 'For annabelle', by: { ...erasureRequester, onBehalfOf: 'benjamin' } })
  await erasures.waitForCompaction()
  await recordOthers(fixture, 'i')
}

/** Hides the values that differ between any two runs: random IDs, the clock's times, and hashes of salted content. */
const normalize = (value: unknown): unknown => {
  const hiddenFields = /^(salt|commitment|nonce|remains|cursor)$/
  const numbersById = new Map<string, number>()
  // The facts of the story occurred in 2020.
  const json = JSON.stringify(value, (field, inner: unknown) => (hiddenFields.test(field) ? undefined : inner)).replace(
    /(?!2020)\d{4}-\d\d-\d\dT[\d:.]+Z/g,
    'now',
  )
  return JSON.parse(
    json.replace(
      /[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}/g,
      (id) => `id${numbersById.get(id) ?? numbersById.set(id, numbersById.size).get(id)}`,
    ),
  )
}

const describeLedger = async (fixture: ErasureFixture, erasures: AccountErasureService, results: readonly object[]): Promise<unknown> => {
  const events = (await fixture.events()).filter(({ type }) => type !== 'ErasureCompleted' && type !== 'ErasureResumed')
  return normalize({
    // A list is compacted at its end, so its erasures are completed later, and the status at the time of each result can differ.
    results: results.map((result) => ({ ...result, status: undefined })),
    erasures: await erasures.list(),
    events: events.map(({ stream, id, type, data, metadata }) => ({ stream, id, type, data, metadata })),
  })
}

it('gives the same results and events as erasing the accounts one by one', async () => {
  const single = await openErasureFixture()
  await recordStory(single)
  const singleErasures = createErasures(single)
  const singleResults = await Array.fromAsync(toRequests(accounts), (each) =>
    singleErasures.erase(each).finally(() => singleErasures.waitForCompaction()),
  )
  const expected = await describeLedger(single, singleErasures, singleResults)

  const fixture = await openErasureFixture()
  await recordStory(fixture)
  const erasures = createErasures(fixture)
  const results = await erasures.eraseAll(toRequests(accounts), new CandidateIndex(fixture.store, accounts))
  await erasures.waitForCompaction()

  expect(await describeLedger(fixture, erasures, results)).toEqual(expected)
  expect(results.map((result) => ('refused' in result ? result.refused : result.rooms))).toEqual([
    2,
    'legal-hold',
    2,
    'account-in-use',
    1,
    1,
    0,
    0,
  ])
  expect(serializeEvents(await fixture.events())).not.toMatch(/annabelle|benjamin|carla|dora/)
})

it('finds the same as a search of the whole log, after earlier erasures and with new events', async () => {
  const fixture = await openErasureFixture()
  await recordStory(fixture)
  const erasures = createErasures(fixture)
  const candidates = new CandidateIndex(fixture.store, accounts)
  await candidates.catchUp()
  await fixture.recordLife('late', 'benjamin')
  for (const account of accounts) {
    const { progress: _progress, referencedIds, ...scan } = await candidates.scan(account)
    const { referencedIds: neededIds, ...expected } = await new ErasurePlanner(fixture).scan({ account })
    expect(scan).toEqual(expected)
    expect(neededIds.difference(referencedIds)).toEqual(new Set())
    expect(await erasures.preview({ account }, candidates)).toEqual(await erasures.preview({ account }))
    await erasures.erase({ account, mentions: 'replace', ...request })
    await erasures.waitForCompaction()
  }
})

it('reads the events of other people once, and compacts once', async () => {
  const fixture = await openErasureFixture()
  await recordOthers(fixture, 'other')
  const hosts = ['annabelle', 'benjamin', 'charlotte']
  for (const host of hosts) {
    await fixture.recordLife(`live_${host}`, host)
  }
  const readStreams: string[] = []
  const readAll: EventStore['raw']['readAll'] = async function* (options) {
    for await (const event of fixture.store.raw.readAll(options)) {
      readStreams.push(event.stream)
      yield event
    }
  }
  const compact = vi.fn<() => Promise<void>>()
  const store = { ...fixture.store, compact, raw: { ...fixture.store.raw, readAll } }
  const erasures = createErasures(fixture, store)

  await erasures.eraseAll(toRequests(hosts), new CandidateIndex(store, hosts))
  await erasures.waitForCompaction()

  expect(readStreams.filter((stream) => stream.startsWith('room-other'))).toHaveLength(12)
  expect(compact).toHaveBeenCalledOnce()
  expect(await erasures.list()).toMatchObject(hosts.map(() => ({ status: 'done', events: 2 })))
})

it.each(['webhook-billing', 'forward-backend'])('reads only the saves in %s that concern an account', async (stream) => {
  const fixture = await openErasureFixture()
  const hosts = ['annabelle', 'benjamin', 'charlotte']
  const createdIds = await Array.fromAsync(hosts, (host) => fixture.recordLife(`live_${host}`, host))
  const otherId = await fixture.recordLife('other', 'zoe')
  const save = (data) => fixture.append(stream, 'Progress', data)
  await save({ attempts: [{ eventId: createdIds[0] }] })
  await save({ lanes: { 'room-live_benjamin': {} } })
  const padding = Array.from({ length: 1_500 }, () => createNonRoomEvent('Progress', { attempts: [{ eventId: otherId }] }, now()))
  await fixture.store.append(stream, padding, 'any')
  await save({ attempts: [{ eventId: createdIds[1] }] })
  let savesRead = 0
  const counting = (read) =>
    async function* (...args) {
      for await (const event of read(...args)) {
        savesRead += Number(event.id === padding[750].id)
        yield event
      }
    }
  const { raw } = fixture.store
  const store = { ...fixture.store, raw: { ...raw, readAll: counting(raw.readAll), readStream: counting(raw.readStream) } }
  const candidates = new CandidateIndex(store, hosts)
  // This save arrives after the index has been updated for the last account.
  const { scan } = CandidateIndex.prototype
  candidates.scan = (account) =>
    scan.call(candidates, account).finally(() => account === hosts[2] && save({ attempts: [{ eventId: createdIds[2] }] }))

  await createErasures(fixture, store).eraseAll(toRequests(hosts), candidates)

  expect(savesRead).toBe(1)
  expect(serializeEvents(await fixture.events())).not.toMatch(new RegExp([...hosts, ...createdIds].join('|')))
})

it("finds a webhook's stream without reading its saves again", async () => {
  const fixture = await openErasureFixture()
  for (const name of ['a', 'b', 'c', 'd']) {
    await fixture.append('webhook-billing', 'Progress', { attempts: [] })
    await recordOthers(fixture, name)
  }
  const readAll = vi.fn<EventStore['raw']['readAll']>((options) => fixture.store.raw.readAll(options))
  const candidates = new CandidateIndex({ ...fixture.store, raw: { ...fixture.store.raw, readAll } }, ['annabelle'])

  expect((await candidates.scan('annabelle')).streams).toEqual(new Set(['webhook-billing']))

  // That read is the search that all accounts share.
  expect(readAll).toHaveBeenCalledTimes(1)
})

it('searches the log again after the server was restored', async () => {
  const [before, after] = [await openErasureFixture(), await openErasureFixture()]
  await recordOthers(before, 'lost')
  await after.recordLife('new', 'annabelle')
  const logReplacements = { count: 0, lastDetectedAt: undefined, check: async () => undefined }
  const store = { ...before.store, logReplacements }
  const candidates = new CandidateIndex(store, ['annabelle'])
  await candidates.catchUp()

  Object.assign(store, after.store, { logReplacements: { ...logReplacements, count: 1 } })

  expect((await candidates.scan('annabelle')).streams).toEqual(new Set(['room-new']))
})

const ignoreFault = (error: unknown): void => expect(error).toBeInstanceOf(StoreUnavailableError)

it('is finished by a second run, whichever write was interrupted', async () => {
  const pair = ['annabelle', 'benjamin']
  const writeCount = await forEachWrite('after', async (fixture, fault) => {
    await fixture.recordFact('live_annabelle', 'RoomCreated', { owner: 'annabelle', info: {} })
    await fixture.recordFact('live_annabelle', 'RoomDestroyed', { cause: 'DestroyByUser', lastInfo: { owner: 'benjamin' } })
    const { faultyStore, hasFailed } = withWriteFault(fixture.store, { ...fault, isPersistent: true })
    const interrupted = createErasures(fixture, faultyStore)
    await interrupted.eraseAll(toRequests(pair), new CandidateIndex(faultyStore, pair)).catch(ignoreFault)
    await interrupted.waitForCompaction()

    const erasures = createErasures(fixture)
    await erasures.resume()
    await erasures.eraseAll(toRequests(pair), new CandidateIndex(fixture.store, pair))
    await erasures.waitForCompaction()

    const events = await fixture.events()
    expect(serializeEvents(events)).not.toMatch(/annabelle|benjamin/)
    expect((await erasures.list()).filter(({ events: count, status }) => count > 0 || status !== 'done')).toMatchObject([
      { status: 'done', events: 2 },
      { status: 'done', events: 1 },
    ])
    return hasFailed()
  })
  expect(writeCount).toBeGreaterThan(10)
})
