import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { getSaltPrefix, encryptCursor, type JsonObject, type RecordedEvent } from '#store'
import { toMerkleLeaf } from '#audit'
import { createEraser } from '../src/erasure/eraser.js'

const erasure = { erasureId: 'e1', account: 'ann', alias: 'erased:7' }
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
const eraseEvent = (event: RecordedEvent, account?: string) => eraseIn([event], account)[0]?.after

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
  ])('clears the response body when %s', (_, account, sender, responseBody) => {
    expect(eraseEvent(storedHook(sender, responseBody), account)?.data).toEqual({ command, response: { status: 200, body: '' } })
  })

  it('does not mistake the error code in the response for a numeric account ID with the same digits', () => {
    expect(eraseEvent(storedHook('ben', '{"ErrorCode":102100}'), '102100')).toBeUndefined()
  })
})

describe('erasing an account from event data', () => {
  it.each<[string, JsonObject, JsonObject]>([
    ['an owner', { from: 'ann', to: 'ben' }, { from: 'erased:7', to: 'ben' }],
    ['an account field, but not in a longer account name', { from: 'ann-b', to: 'ann' }, { from: 'ann-b', to: 'erased:7' }],
    ['a list', { admins: ['carla', 'ann'] }, { admins: ['carla', 'erased:7'] }],
    ['a room ID', { roomId: 'live_ann' }, { roomId: 'live_erased:7' }],
    ['the start cursor of a consumer', { from: encryptCursor('7@live_ann') }, { from: encryptCursor('7@live_erased:7') }],
    ['free text', { info: { roomName: "ann's show, by anna" } }, { info: { roomName: "erased:7's show, by anna" } }],
    [
      'metadata keys and values',
      { entries: { 'host-ann': 'ann', owner: 'ann-b' } },
      { entries: { 'host-erased:7': 'erased:7', owner: 'erased:7-b' } },
    ],
    [
      'a credential',
      { requestedBy: { kind: 'oidc', id: 'ann', onBehalfOf: 'ann' } },
      { requestedBy: { kind: 'oidc', id: 'erased:7', onBehalfOf: 'erased:7' } },
    ],
    ['an event, and drops its reason and note', { to: 'ann', reason: 'Ann moved to Rome', note: 'Her wish' }, { to: 'erased:7', note: '' }],
    ['a URL path', { path: '/v1/rooms/live%20ann/x' }, { path: '/v1/rooms/live%20erased%3A7/x' }],
  ])('replaces the account in %s', (_, data, expected) => {
    expect(eraseEvent(fact(0, data))?.data).toEqual(expected)
  })

  it.each(['(a+b)', '张三', 'a.b', 'callback', '$&'])('replaces the account name %s only where it matches exactly', (account) => {
    const changed = eraseEvent(fact(0, { to: account, roomId: `live ${account}!`, kind: 'callback' }), account)
    expect(changed?.data).toEqual({ to: 'erased:7', roomId: 'live erased:7!', kind: 'callback' })
    expect(changed?.metadata['source']).toBe('callback')
    expect(eraseEvent(fact(0, { to: `${account}x`, roomId: 'aab' }), account)).toBeUndefined()
  })

  it("removes a callback's body, IP addresses, and hashes if the account appears only in the body", () => {
    const body = JSON.stringify({ Operator_Account: 'ben', Guests: ['ann'] })
    const callback = {
      command: 'Live.X',
      clientIp: '10.0.0.1',
      receivedFrom: '10.0.0.2',
      bodySha256: 'b',
      contentSha256: 'c',
      body,
      request: { query: 'x', headers: {} },
    }
    const changed = eraseEvent(fact(0, { to: 'ben' }, { callback }))!
    const hash = expect.stringMatching(/^[\da-f]{64}$/)
    expect(changed.metadata['callback']).toEqual({
      command: 'Live.X',
      receivedFrom: 'erased',
      bodySha256: hash,
      contentSha256: hash,
      body: '',
    })
    const other = JSON.stringify({ Operator_Account: 'ann-b', Text: 'anna' })
    expect(eraseEvent(fact(0, { to: 'ben' }, { callback: { ...callback, body: other } }))).toBeUndefined()
  })
})

describe('an erased event', () => {
  it('gets a new ID and loses its salt, but its Merkle leaf stays the same even after a second erasure', () => {
    const event = fact(3, { from: 'ann', to: 'ben' })
    const once = eraseEvent(event)!
    const twice = eraseEvent(once, 'ben')!
    expect(toMerkleLeaf(once).leaf).toBe(toMerkleLeaf(event).leaf)
    expect(toMerkleLeaf(twice).leaf).toBe(toMerkleLeaf(event).leaf)
    expect(once.metadata).not.toHaveProperty('salt')
    expect(once.id).not.toBe(event.id)
    const nonces = [once, twice].map(({ metadata }) => (metadata['erasure'] as JsonObject)['nonce'])
    expect(nonces[0]).not.toBe(nonces[1])
    expect([once, twice].map(getSaltPrefix)).toEqual([event, event].map(getSaltPrefix))
    expect([once.revision, once.position, once.type]).toEqual([event.revision, event.position, event.type])
  })

  it('keeps its ID if it records an API request, so that retries of the request are still deduplicated', () => {
    const request = fact(0, { operationId: 'o1', parameters: { newOwner: 'ann' }, requestedBy: { kind: 'apiKey', id: 'x' } })
    expect(eraseEvent(request)).toMatchObject({ id: request.id, data: { parameters: { newOwner: 'erased:7' } } })
  })

  it('is referenced by its new ID in other events', () => {
    const [first, second] = eraseIn([
      fact(0, { to: 'ann' }),
      fact(1, { to: 'ben' }, { $causationId: derivedId(0) }),
      fact(2, { to: 'ben' }),
    ])
    expect(second!.after.metadata['$causationId']).toBe(first!.after.id)
    expect(second!.after.id).toBe(second!.before.id)
  })

  it('is referenced by its new ID in the stored delivery progress', () => {
    const eraser = createEraser(erasure)
    const [erased] = eraser.eraseIn([fact(0, { to: 'ann' })])
    const attempt = fact(0, { attempts: [{ eventId: derivedId(0) }] }, {}, 'webhook-billing')
    expect(eraser.eraseIn([attempt])[0]?.after.data).toEqual({ attempts: [{ eventId: erased!.after.id }] })
  })

  it('keeps its sort order among events with the same timestamp', () => {
    fc.assert(
      fc.property(fc.array(fc.tuple(fc.boolean(), fc.uuid({ version: 5 })), { maxLength: 8 }), (facts) => {
        const events = facts.map(([isNamed, id], n) => ({ ...fact(n, { to: isNamed ? 'ann' : 'ben' }), id }))
        const changed = new Map(eraseIn(events).map(({ before, after: now }) => [before, now.id]))
        const order = (idOf: (event: RecordedEvent) => string) =>
          events.toSorted((a, b) => (idOf(a) < idOf(b) ? -1 : 1)).map(({ revision }) => revision)
        expect(order((event) => changed.get(event) ?? event.id)).toEqual(order(({ id }) => id))
      }),
    )
  })
})
