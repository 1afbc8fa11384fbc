import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest'
import { createRoomSteps } from '../../support/steps/room-steps.js'
import { createWorld, eventually, type World } from '../../support/service/world.js'

describe('the API, given conditional and Prefer headers', () => {
  let world: World
  let steps: ReturnType<typeof createRoomSteps>
  beforeAll(async () => {
    world = await createWorld()
    steps = createRoomSteps(world)
  })
  afterEach(() => steps.setFaults())
  afterAll(() => world.close())
  const getRoom = (roomId: string, ifNoneMatch?: string) => {
    const request = world.api('get', `/v1/rooms/${roomId}`)
    return ifNoneMatch === undefined ? request : request.set('If-None-Match', ifNoneMatch)
  }
  /** Returns an account that does not own the room yet. Creates the room if necessary. */
  const pickNextOwner = async (roomId: string): Promise<string> => {
    if ((await getRoom(roomId)).status === 404) {
      await steps.prepare('change-owner', roomId)
    }
    return (await steps.getRoom(roomId)).owner === 'ben' ? 'carla' : 'ben'
  }
  const getEtag = async (roomId: string): Promise<string> => (await getRoom(roomId).expect(200)).headers['etag']!

  it("returns 304 for a list until one of its rooms changes, and rejects the list's ETag in If-Match", async () => {
    await steps.prepare('change-owner', 'listed')
    const listRooms = async (ifNoneMatch = '') =>
      world.api('get', `/v1/rooms?q=listed&minPosition=${(await getRoom('listed')).body.position}`).set('If-None-Match', ifNoneMatch)
    await steps.changeOwner('listed', 'ben').set('Prefer', 'wait=30').expect(200)
    const stableList = await eventually(
      listRooms,
      ({ body }) => body.indexLag === undefined && body.items[0].pendingOperations.length === 0,
    )
    const etag = stableList.headers['etag']!

    await steps.prepare('change-owner', 'another')
    expect(
      await eventually(
        () => listRooms(etag),
        ({ body }) => body.indexLag === undefined,
      ),
    ).toMatchObject({ status: 304, headers: { etag } })
    await steps.changeOwner('listed', 'carla').set('If-Match', etag).expect(412)

    await steps.changeOwner('listed', 'carla').set('Prefer', 'wait=30').expect(200)
    expect(await listRooms(etag)).toMatchObject({ status: 200, body: { items: [{ owner: 'carla' }] } })
  })

  it('changes the ETag while operations are pending, so that a 304 response does not hide them from clients', async () => {
    await steps.prepare('change-owner', 'open')
    const idleEtag = await getEtag('open')
    expect(idleEtag).toMatch(/^"\d+"$/)
    await getRoom('open', idleEtag).expect(304)

    // Neither a callback nor a reconciliation check may add a fact in the meantime.
    await steps.setFaults({ drop: 1, failWith: 100001, commands: ['get_room_info'] })
    await steps.changeOwner('open', 'ben').expect(202)
    const response = await getRoom('open', idleEtag).expect(200)
    const onePendingEtag = response.headers['etag']!
    expect(response.body.pendingOperations).toHaveLength(1)
    expect(onePendingEtag).toMatch(new RegExp(`^"${idleEtag.slice(1, -1)}\\.p[0-9a-z]+"$`))
    await getRoom('open', onePendingEtag).expect(304)

    await steps.update('open', { roomName: 'Second' }).expect(202)
    const twoPendingEtag = (await getRoom('open', onePendingEtag).expect(200)).headers['etag']!
    expect([idleEtag, onePendingEtag]).not.toContain(twoPendingEtag)
    // If-Match compares only the revision, so our own requests do not conflict with each other.
    for (const tag of [idleEtag, onePendingEtag, twoPendingEtag]) {
      expect((await steps.update('open', { roomName: 'Third' }).set('If-Match', tag)).status).toBe(202)
    }
  })

  it('sends the standard headers and no body in a 304 response', async () => {
    await steps.prepare('change-owner', 'same')
    const etag = await getEtag('same')
    const response = await getRoom('same', etag).expect(304)
    expect(response.headers).toMatchObject({ etag, 'cache-control': 'no-store', 'ledger-position': expect.any(String) })
    expect([response.text, response.headers['content-length'], response.headers['content-type']]).toEqual(['', undefined, undefined])
  })

  it.each<[string, (tag: string) => string, number]>([
    ['the current ETag', (tag) => tag, 304],
    ['the ETag weakened by a proxy', (tag) => `W/${tag}`, 304],
    ["the ETag with a proxy's suffix", (tag) => `${tag.slice(0, -1)}-gzip"`, 304],
    ['*', () => '*', 304],
    ['a list that contains the ETag', (tag) => `"other", W/${tag}`, 304],
    ['a list without spaces', (tag) => `"a","b",${tag}`, 304],
    ['a list with empty elements', (tag) => `, ,${tag},`, 304],
    ['the ETag after one that contains a comma', (tag) => `"a,b", ${tag}`, 304],
    ['a single ETag that looks like a list', (tag) => `"a, ${tag.slice(1, -1)}"`, 200],
    ['other ETags', () => '"98", W/"99"', 200],
    ['a value that is not an ETag', () => 'yesterday', 200],
    ['an empty value', () => '', 200],
  ])('returns $2 when If-None-Match is $0', async (_, buildHeader, status) => {
    await pickNextOwner('conditional')
    await getRoom('conditional', buildHeader(await getEtag('conditional'))).expect(status)
  })

  it.each<[string, (tag: string) => string, number]>([
    ['the current ETag', (tag) => tag, 200],
    ['*', () => ' * ', 200],
    ['a list that contains the ETag', (tag) => `"98" , ${tag}`, 200],
    ['the ETag after one that contains a comma', (tag) => `"a,b",${tag}`, 200],
    ['the ETag with an outdated suffix', (tag) => `${tag.slice(0, -1)}.p00c0ffee"`, 200],
    ['a single ETag that looks like a list', (tag) => `"a, ${tag.slice(1, -1)}"`, 412],
    // Compressing proxies change the ETag and do not change it back (httpd bug 45023; nginx: ngx_http_weak_etag; Jetty: GzipHandler).
    ['the ETag as rewritten by nginx', (tag) => `W/${tag}`, 200],
    ['the ETag as rewritten by Apache with gzip', (tag) => `${tag.slice(0, -1)}-gzip"`, 200],
    ['the ETag as rewritten by Apache with Brotli', (tag) => `"98", ${tag.slice(0, -1)}-br"`, 200],
    ['the ETag as rewritten by Jetty', (tag) => `${tag.slice(0, -1)}--gzip"`, 200],
    ['the ETag with an outdated suffix, rewritten by two proxies', (tag) => `W/${tag.slice(0, -1)}.p00c0ffee-gzip"`, 200],
    ['a stale ETag rewritten by a proxy', () => 'W/"0-gzip"', 412],
    ['other ETags', () => '"98","99"', 412],
    ['the ETag with an extra digit', (tag) => `"${tag.slice(1, -1)}0"`, 412],
    ['an unquoted value', () => '4', 400],
    ['missing its closing quote', (tag) => tag.slice(0, -1), 400],
    ['a list that contains *', (tag) => `*, ${tag}`, 400],
  ])('returns $2 when If-Match is $0', async (_, buildHeader, status) => {
    const newOwner = await pickNextOwner('matched')
    await steps
      .changeOwner('matched', newOwner)
      .set('If-Match', buildHeader(await getEtag('matched')))
      .set('Prefer', 'wait=10')
      .expect(status)
  })

  it.each<[string, string | undefined]>([
    ['wait=10', 'wait=10'],
    ['respond-async, WAIT="10"', 'wait=10'],
    ['wait=10; x=y, wait=0', 'wait=10'],
    ['return=minimal, handling=lenient, wait = 10', 'wait=10'],
    ['x="a, wait=0", wait=10', 'wait=10'],
    // The requested wait is an upper bound, so the service honors it by waiting for its own maximum of 30 s.
    ['wait=3600', 'wait=30'],
  ])('honors "Prefer: %s" and reports %s as applied', async (prefer, applied) => {
    const response = await steps
      .changeOwner('preferred', await pickNextOwner('preferred'))
      .set('Prefer', prefer)
      .expect(200)
    expect(response.headers['preference-applied']).toBe(applied)
  })

  it.each<[string, string | undefined]>([
    ['wait=soon', undefined],
    ['wait=-1', undefined],
    ['wait=1.5', undefined],
    ['wait', undefined],
    ['return=minimal', undefined],
    [',;="', undefined],
    ['respond-async', 'respond-async'],
    ['respond-async, wait=0', 'respond-async, wait=0'],
  ])('does not reject a request because of Prefer: %s', async (prefer, applied) => {
    const newOwner = await pickNextOwner('unhonoured')
    await steps.setFaults({ drop: 1 })
    const response = await steps.changeOwner('unhonoured', newOwner).set('Prefer', prefer).expect(202)
    expect(response.headers['preference-applied']).toBe(applied)
    await steps.setFaults()
    await steps.reconcile('unhonoured').expect(200)
  })

  it('returns 304 for a destroyed room once it has no pending operations', async () => {
    await steps.prepare('destroy-room', 'totals')
    await steps.destroy('totals').set('Prefer', 'wait=10').expect(200)
    const { body, headers } = await eventually(
      () => getRoom('totals'),
      (response) => response.body.pendingOperations.length === 0,
    )
    expect(body.status).toBe('destroyed')
    await getRoom('totals', headers['etag']).expect(304)
  })
})
