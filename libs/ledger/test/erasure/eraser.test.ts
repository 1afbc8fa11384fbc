import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { getSaltPrefix, encryptCursor, type JsonObject, type RecordedEvent } from '#store'
import { toMerkleLeaf } from '#audit'
import { createEraser, type Mention } from '../../src/erasure/eraser.js'
import type { MentionPolicy } from '../../src/rewrite/journal-entries.js'

const erasure = { erasureId: 'e1', account: 'ann', alias: 'erased:7', mentions: 'replace' } as const
const salt = Buffer.alloc(32, 7).toString('base64')
const derivedId = (n: number): string => `00000000-0000-5000-8000-${String(n).padStart(12, '0')}`

const fact = (revision: number, data: JsonObject, metadata: JsonObject = {}, stream = 'room-r1'): RecordedEvent => ({
  id: derivedId(revision),
  stream,
  revision,
  position: BigInt(revision + 1),
  type: 'OwnerChanged',
  data,
  metadata: {
    schema: 1,
    recordedAt: '2026-03-26T17:29:16.123Z',
    occurredAt: '2026-03-26T17:29:16.000Z',
    source: 'callback',
    salt,
    ...metadata,
  },
})
const eraseIn = (events: readonly RecordedEvent[], account = 'ann') => createEraser({ ...erasure, account }).eraseIn(events)
const eraseEvent = async (event: RecordedEvent, account?: string) => (await eraseIn([event], account))[0]?.after

describe('erasing an account from a stored before-hook response', () => {
  const command = 'Live.CallbackBeforeSendGift'
  const storedHook = (sender: string, responseBody: string): RecordedEvent => {
    const callback = { command, receivedFrom: '::1', bodySha256: '', body: JSON.stringify({ Operator_Account: sender }) }
    return fact(0, { command, response: { status: 200, body: responseBody } }, { callback }, `callbackKept-${command}`)
  }

  it.each([
    ['only the request names the account', 'ann', 'ann', '{"ErrorInfo":"Ann Smith has 3 coins"}'],
    ['only the response names the account', 'ann', 'ben', '{"ErrorInfo":"ann has 3 coins"}'],
    ['the response is not JSON', 'ann', 'ben', 'no such user: ann'],
    ['the account follows an escape', 'ann', 'ben', String.raw`{"ErrorInfo":"blocked:\nann"}`],
    ['the response escapes a letter', 'ann', 'ben', String.raw`{"ErrorInfo":"\u0061nn"}`],
    ['the response escapes a Chinese account', '张三', 'ben', String.raw`{"ErrorInfo":"\u5f20\u4e09"}`],
  ])('clears the response body when %s', async (_, account, sender, responseBody) => {
    expect((await eraseEvent(storedHook(sender, responseBody), account))?.data).toEqual({ command, response: { status: 200, body: '' } })
  })

  it('does not mistake the error code in the response for a numeric account ID with the same digits', async () => {
    expect(await eraseEvent(storedHook('ben', '{"ErrorCode":102100}'), '102100')).toBeUndefined()
  })
})

describe('erasing an account from event data', () => {
  it.each<[string, JsonObject, JsonObject]>([
    ['an owner', { from: 'ann', to: 'ben' }, { from: 'erased:7', to: 'ben' }],
    ['an account field, but not in a longer account name', { from: 'ann-b', to: 'ann' }, { from: 'ann-b', to: 'erased:7' }],
    ['a list', { admins: ['carla', 'ann'] }, { admins: ['carla', 'erased:7'] }],
    ['a room ID', { roomId: 'live_ann' }, { roomId: 'live_erased:7' }],
    ['the cursor of a consumer', { cursor: encryptCursor('7@live_ann') }, { cursor: encryptCursor('7@live_erased:7') }],
    ['free text', { info: { roomName: "ann's show, by anna" } }, { info: { roomName: "erased:7's show, by anna" } }],
    [
      'metadata keys and values',
      { entries: { 'host-ann': 'ann', owner: 'ann-b' } },
      { entries: { 'host-erased:7': 'erased:7', owner: 'erased:7-b' } },
    ],
    [
      'the person behind a credential, but not in its ID',
      { requestedBy: { kind: 'oidc', id: 'ann', onBehalfOf: 'ann' } },
      { requestedBy: { kind: 'oidc', id: 'ann', onBehalfOf: 'erased:7' } },
    ],
    [
      'an event, and drops its reason and note',
      { to: 'ann', reason: 'Ann moved to Rome', note: 'Her wish' },
      { to: 'erased:7', reason: null, note: null },
    ],
  ])('replaces the account in %s', async (_, data, expected) => {
    expect((await eraseEvent(fact(0, data)))?.data).toEqual(expected)
  })

  it.each(['(a+b)', '张三', 'a.b', 'callback', '$&'])('replaces the account name %s only where it matches exactly', async (account) => {
    const erasedEvent = await eraseEvent(fact(0, { to: account, roomId: `live ${account}!`, kind: 'callback' }), account)
    expect(erasedEvent?.data).toEqual({ to: 'erased:7', roomId: 'live erased:7!', kind: 'callback' })
    expect(erasedEvent?.metadata['source']).toBe('callback')
    expect(await eraseEvent(fact(0, { to: `${account}x`, roomId: 'aab' }), account)).toBeUndefined()
  })

  it("removes a callback's body, IP addresses, and hashes if the account appears only in the body", async () => {
    const body = JSON.stringify({ Operator_Account: 'ben', Guest_Account: ['ann'] })
    const callback = {
      command: 'Live.X',
      clientIp: '10.0.0.1',
      receivedFrom: '10.0.0.2',
      bodySha256: 'b',
      contentSha256: 'c',
      body,
      request: { query: 'x', headers: {} },
    }
    const erasedEvent = (await eraseEvent(fact(0, { to: 'ben' }, { callback })))!
    const hash = expect.stringMatching(/^[\da-f]{64}$/)
    expect(erasedEvent.metadata['callback']).toEqual({
      command: 'Live.X',
      receivedFrom: 'erased',
      bodySha256: hash,
      contentSha256: hash,
      body: '',
    })
    const other = JSON.stringify({ Operator_Account: 'ann-b', Text: 'anna' })
    expect(await eraseEvent(fact(0, { to: 'ben' }, { callback: { ...callback, body: other } }))).toBeUndefined()
  })
})

describe('erasing an account from an event that names it', () => {
  it('clears the free-text fields and keeps the other attributes', async () => {
    const info = { roomName: 'Siti Live', coverUrl: 'https://x.test/siti.png', notice: 'Hi', customInfo: '{}', maxMemberCount: 5 }
    const data = { from: 'ann', to: 'ben', info, entries: { city: 'Bandung' } }
    expect((await eraseEvent(fact(0, data)))?.data).toEqual({
      from: 'erased:7',
      to: 'ben',
      info: { roomName: null, coverUrl: null, notice: null, customInfo: null, maxMemberCount: 5 },
      entries: { city: null },
    })
  })

  it.each([
    ['a bare number', '10086', '{"Operator_Account":10086}', true],
    [
      'a number with more digits than a double has',
      '12345678901234567891',
      '{"MemberList":[{"Member_Account":12345678901234567891}]}',
      true,
    ],
    ['a neighboring long number', '12345678901234567891', '{"Member_Account":12345678901234567892}', false],
    ['the first value of a repeated key', 'ann', '{"To_Account":"ann","To_Account":"ben"}', true],
    ['a number that is not an account', '10086', '{"To_Account":["ben"],"Coins":10086}', false],
  ])('matches the account in a callback body only if an account field has the exact value (%s)', async (_, account, body, isNamed) => {
    const event = fact(0, { command: 'Live.X' }, { callback: { command: 'Live.X', receivedFrom: '::1', body } }, 'callbackKept-Live.X')
    expect(await createEraser({ ...erasure, account, mentions: 'keep' }).eraseIn([event])).toHaveLength(Number(isNamed))
  })

  it('replaces the account when it is the actor of a callback, but keeps a credential that has the same name', async () => {
    const actor = { kind: 'apiClient', id: 'ann' }
    expect((await eraseEvent(fact(0, { to: 'ben' }, { actor })))?.metadata['actor']).toEqual({ kind: 'apiClient', id: 'erased:7' })
    expect(await eraseEvent(fact(0, { to: 'ben' }, { actor, source: 'command' }))).toBeUndefined()
  })
})

describe('erasing an account that is mentioned in text', () => {
  const eraseText = async (account: string, customInfo: string, mentions?: MentionPolicy) => {
    const found: Mention[] = []
    const eraser = createEraser({ ...erasure, account, mentions, onMention: (mention) => found.push(mention) })
    const [change] = await eraser.eraseIn([fact(0, { to: 'ben', info: { customInfo } })])
    return { found, text: (change?.after.data['info'] as JsonObject | undefined)?.['customInfo'] ?? customInfo }
  }

  it.each([
    ['1', '{"episode": 1, "rate":1.5,"id":12345678901234567891}', '{"episode": "erased:7", "rate":"erased:7.5","id":12345678901234567891}'],
    ['1', JSON.stringify({ inner: '{"host":1}' }), JSON.stringify({ inner: '{"host":"erased:7"}' })],
    ['张三', String.raw`{"host":"\u5f20\u4e09"}`, '{"host":"erased:7"}'],
    ['ann', String.raw`["hi\nann"]`, String.raw`["hi\nerased:7"]`],
    ['live', 'https://live.example.com/live/1', 'https://erased-7.example.com/erased:7/1'],
    ['8080', 'http://example.com:8080/a', 'http://erased-7.invalid/a'],
    ['1', 'http://10.1.0.2/a', 'http://erased-7.invalid/a'],
    ['ann@x.org', 'https://x.test/?u=ann%40x.org&v=ann%2540x.org', 'https://x.test/?u=erased%3A7&v=erased%3A7'],
    ['+62811', 'https://x.test/?to%3d%2b62811', 'https://x.test/?to%3derased%3A7'],
    ['张三', 'https://x.test/%E5%BC%A0%E4%B8%89.png', 'https://x.test/erased%3A7.png'],
    ['ann lee', 'https://x.test/?q=ann+lee', 'https://x.test/?q=erased:7'],
    ['10086', '50%10086', '50%erased:7'],
  ])('replaces the account %s in the text %s', async (account, text, expected) => {
    expect((await eraseText(account, text, 'replace')).text).toBe(expected)
  })

  it.each([
    ['ann', 'Ann, anna, and joann'],
    ['20', 'https://x.test/a%20%20/%20'],
    ['1', 'erased:1, a%20erased%3A1, and https://erased-1.example.com'],
    ['erased', 'erased:1'],
  ])('does not match the account %s in the text %s', async (account, text) => {
    expect(await eraseText(account, text, 'replace')).toEqual({ found: [], text })
  })

  it.each([
    ['1234567', 'by 1234567'],
    ['12345678', 'by erased:7'],
    ['张三', 'by 张三'],
    ['张三丰', 'by erased:7'],
  ])('replaces mentions by default only if the account ID is at least 8 bytes long (%s)', async (account, text) => {
    expect(await eraseText(account, `by ${account}`)).toEqual({
      text,
      found: [{ roomId: 'r1', field: 'customInfo', excerpt: `by ${account}` }],
    })
  })

  it('removes the callback body and the salt, but keeps unrelated text', async () => {
    const callback = { command: 'Live.X', clientIp: '10.0.0.1', receivedFrom: '10.0.0.2', body: '{}' }
    const erasedEvent = (await eraseEvent(fact(0, { to: 'ben', info: { roomName: 'With ann', notice: 'Hi' } }, { callback })))!
    expect(erasedEvent.data['info']).toEqual({ roomName: 'With erased:7', notice: 'Hi' })
    expect(erasedEvent.metadata['callback']).toMatchObject({ ...callback, body: '' })
    expect(erasedEvent.metadata).not.toHaveProperty('salt')
  })
})

describe('erasing an account from a room', () => {
  const event = (revision: number, type: string, data: JsonObject): RecordedEvent => ({
    ...fact(revision, { roomId: 'live_ann', ...data }, { occurredAt: `2026-03-26T17:0${revision}:00.000Z` }, 'room-live_ann'),
    type,
  })
  const eraseWithKeep = (events: readonly RecordedEvent[]) => createEraser({ ...erasure, mentions: 'keep' }).eraseIn(events)

  it('keeps a room ID that contains the account if the account never owned the room', async () => {
    const changes = await eraseWithKeep([event(0, 'RoomCreated', { owner: 'ben' }), event(1, 'RoomAdminsChanged', { admins: ['ann'] })])
    expect(changes.map(({ after }) => [after.stream, after.data])).toEqual([
      ['room-live_ann', { roomId: 'live_ann', admins: ['erased:7'] }],
    ])
  })

  it('clears the room name when the account is the pseudonym of a previously erased owner', async () => {
    const events = [
      event(0, 'RoomCreated', { owner: 'erased:1' }),
      event(1, 'RoomUpdated', { info: { roomName: 'Siti', customInfo: 'erased:1' } }),
    ]
    const changes = (await eraseIn(events, 'erased:1')).map(({ after }) => after.data)
    expect(changes).toMatchObject([{ owner: 'erased:7' }, { info: { roomName: null, customInfo: 'erased:1' } }])
  })

  it('changes the ID of a room that the account owned, and clears the room name only in broadcasts that had no other owner', async () => {
    const info = { roomName: 'Show', customInfo: 'x' }
    const changes = await eraseWithKeep([
      event(0, 'RoomCreated', { owner: 'ann' }),
      event(1, 'RoomUpdated', { info }),
      event(2, 'RoomDestroyed', {}),
      event(3, 'RoomCreated', { owner: 'ann' }),
      event(4, 'RoomUpdated', { info }),
      event(5, 'OwnerChanged', { from: 'ann', to: 'ben' }),
    ])
    expect(changes.map(({ after }) => after.stream)).toEqual(Array(6).fill('room-live_erased:7'))
    expect([1, 4].map((index) => changes[index]!.after.data['info'])).toEqual([{ roomName: null, customInfo: 'x' }, info])
  })
})

describe('erasing an account from an access log entry', () => {
  const access = (route: string, path: string, query: JsonObject): RecordedEvent => ({
    ...fact(9, { route, path, query, requestedBy: { kind: 'apiKey', id: '1' } }, { source: 'command' }, 'auditAccess'),
    type: 'AuditAccessed',
  })

  it('replaces the account in room and account parameters, but not in other parameters or the route', async () => {
    const entry = access('/v1/rooms/{roomId}/reconcile', '/v1/rooms/live%201/reconcile', {
      onBehalfOf: '1',
      from: '1',
      limit: '1',
      by: '1',
    })
    expect((await eraseEvent(entry, '1'))?.data).toMatchObject({
      path: '/v1/rooms/live%20erased%3A7/reconcile',
      query: { onBehalfOf: 'erased:7', from: '1', limit: '1', by: '1' },
    })
  })

  it('updates references to an erased event with its new ID', async () => {
    const eraser = createEraser(erasure)
    const { id } = (await eraser.eraseIn([fact(0, { to: 'ann' })]))[0]!.after
    const entry = access('/v1/audit/events/{eventId}', `/v1/audit/events/${derivedId(0)}`, { eventId: derivedId(0) })
    expect((await eraser.eraseIn([entry]))[0]?.after.data).toMatchObject({ path: `/v1/audit/events/${id}`, query: { eventId: id } })
  })
})

describe('an erased event', () => {
  it('gets a new ID and loses its salt, but its Merkle leaf stays the same even after a second erasure', async () => {
    const event = fact(3, { from: 'ann', to: 'ben' })
    const erasedOnce = (await eraseEvent(event))!
    const erasedTwice = (await eraseEvent(erasedOnce, 'ben'))!
    expect(toMerkleLeaf(erasedOnce).leaf).toBe(toMerkleLeaf(event).leaf)
    expect(toMerkleLeaf(erasedTwice).leaf).toBe(toMerkleLeaf(event).leaf)
    expect(erasedOnce.metadata).not.toHaveProperty('salt')
    expect(erasedOnce.id).not.toBe(event.id)
    const nonces = [erasedOnce, erasedTwice].map(({ metadata }) => (metadata['erasure'] as JsonObject)['nonce'])
    expect(nonces[0]).not.toBe(nonces[1])
    expect([erasedOnce, erasedTwice].map(getSaltPrefix)).toEqual([event, event].map(getSaltPrefix))
    expect([erasedOnce.revision, erasedOnce.position, erasedOnce.type]).toEqual([event.revision, event.position, event.type])
  })

  it('keeps its ID if it records an API request, so that retries of the request are still deduplicated', async () => {
    const request = fact(0, { operationId: 'o1', parameters: { newOwner: 'ann' }, requestedBy: { kind: 'apiKey', id: 'x' } })
    expect(await eraseEvent(request)).toMatchObject({ id: request.id, data: { parameters: { newOwner: 'erased:7' } } })
  })

  it('is referenced by its new ID in other events', async () => {
    const [first, second] = await eraseIn([
      fact(0, { to: 'ann' }),
      fact(1, { to: 'ben' }, { $causationId: derivedId(0) }),
      fact(2, { to: 'ben' }),
    ])
    expect(second!.after.metadata['$causationId']).toBe(first!.after.id)
    expect(second!.after.id).toBe(second!.before.id)
  })

  it('causes the event that records its replay to get a new ID too, because that ID is derived from the original one', async () => {
    const stream = 'callbackQuarantine-Live.Unknown'
    const callback = { command: 'Live.Unknown', receivedFrom: '::1', bodySha256: '', body: '{"Operator_Account":"ann"}' }
    const [quarantined, replay] = await eraseIn([
      { ...fact(0, { command: 'Live.Unknown' }, { callback }, stream), type: 'CallbackQuarantined' },
      { ...fact(1, { eventId: derivedId(0) }, { occurredAt: '2026-03-27T00:00:00.000Z' }, stream), type: 'CallbackReplayed' },
    ])
    expect(replay!.after.data).toEqual({ eventId: quarantined!.after.id })
    expect(replay!.after.id).not.toBe(replay!.before.id)
  })

  it('is referenced by its new ID in the stored delivery progress', async () => {
    const eraser = createEraser(erasure)
    const [erased] = await eraser.eraseIn([fact(0, { to: 'ann' })])
    const attempt = fact(0, { attempts: [{ eventId: derivedId(0) }] }, {}, 'webhook-billing')
    expect((await eraser.eraseIn([attempt]))[0]?.after.data).toEqual({ attempts: [{ eventId: erased!.after.id }] })
  })

  it('keeps its sort order among events with the same timestamp', async () => {
    await fc.assert(
      fc.property(fc.array(fc.tuple(fc.boolean(), fc.uuid({ version: 5 })), { maxLength: 8 }), async (facts) => {
        const events = facts.map(([isNamed, id], n) => ({ ...fact(n, { to: isNamed ? 'ann' : 'ben' }), id }))
        const newIds = new Map((await eraseIn(events)).map(({ before, after: erased }) => [before, erased.id]))
        const sortRevisions = (getId: (event: RecordedEvent) => string) =>
          events.toSorted((a, b) => (getId(a) < getId(b) ? -1 : 1)).map(({ revision }) => revision)
        expect(sortRevisions((event) => newIds.get(event) ?? event.id)).toEqual(sortRevisions(({ id }) => id))
      }),
    )
  })
})

describe('erasing an account from the `by` filter in the access log', () => {
  const search = (credentialId: string): RecordedEvent => {
    const route = '/v1/audit/access-log'
    const data = { route, path: route, query: { by: 'ann' }, requestedBy: { kind: 'apiKey', id: credentialId } }
    return { ...fact(0, data, { source: 'command' }, 'auditAccess'), type: 'AuditAccessed' }
  }

  it('replaces the value if it is not the ID of any credential in the log', async () => {
    expect((await eraseEvent(search('auditor')))?.data['query']).toEqual({ by: 'erased:7' })
  })

  it('keeps the value if it is the ID of a credential', async () => {
    expect(await eraseEvent(search('ann'))).toBeUndefined()
  })
})

describe('erasing an account from a long stream', () => {
  it('yields to the event loop before it finishes', async () => {
    const events = Array.from({ length: 2_000 }, (_, revision) => fact(revision, { to: 'ben' }))
    let hasOtherWorkRun = false
    setImmediate(() => {
      hasOtherWorkRun = true
    })

    await eraseIn(events)

    expect(hasOtherWorkRun).toBe(true)
  })
})
