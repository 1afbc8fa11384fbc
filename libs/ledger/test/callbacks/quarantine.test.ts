import { describe, expect, it } from 'vitest'
import { createMemoryStore } from '../../../store/test/support/memory-store.js'
import { createQuarantine, isRefusal } from '../../src/index.js'
import { createTestReceiver, today } from './receiver.js'
import { createMemoryEventIndex } from '../../../audit/test/support/memory-event-index.js'

const yesterday = '2026-03-26T17:29:16.000Z'

const setUp = () => {
  const store = createMemoryStore()
  const { ledger, receive } = createTestReceiver(store)
  const quarantine = createQuarantine(store, receive, () => today, createMemoryEventIndex(store, ['callbackQuarantine-']))
  const send = (command: string | undefined, body: string) => receive({ command, body, receivedFrom: '127.0.0.1' })
  const listQuarantine = async () => {
    const page = await quarantine.list(50)
    if (isRefusal(page)) {
      throw new Error(page.refused)
    }
    return page
  }
  return { store, ledger, quarantine, send, listed: listQuarantine }
}

describe("a quarantined callback's reason", () => {
  it('is stored with its code', async () => {
    const { store, send, listed } = setUp()
    await send('Live.New', '{}')
    const [{ data }] = await Array.fromAsync(store.readStream('callbackQuarantine-Live.New'))
    expect([data, ...(await listed()).items]).toMatchObject([{ whyCode: 'unknown-command' }, { whyCode: 'unknown-command' }])
  })

  it.each([
    ['CallbackCommand is required', 'missing-command'],
    ['the address names another CallbackCommand than the body', 'command-mismatch'],
    ['unknown CallbackCommand', 'unknown-command'],
    ['a key comes twice', 'unusable-json'],
    ['RoomId is required; opType must be add or delete', 'invalid-fields'],
    ['it was received for another application (7)', 'other-application'],
    ["the event store denies access to the room's stream", 'access-denied'],
    ["the room's stream was permanently deleted from the event store", 'stream-deleted'],
    ['its event could not be appended', 'append-failed'],
    ['something else', 'other'],
  ])('gets a code if an earlier release stored only "%s"', async (why, whyCode) => {
    const { store, listed } = setUp()
    const metadata = { schema: 1, occurredAt: yesterday, recordedAt: yesterday, callback: {} }
    const event = { id: crypto.randomUUID(), type: 'CallbackQuarantined', data: { command: 'Live.Old', why }, metadata }
    await store.append('callbackQuarantine-Live.Old', [event], 'any')
    expect((await listed()).items).toMatchObject([{ why, whyCode }])
  })
})

describe('replaying a quarantined callback', () => {
  const command = 'Live.CallbackAfterUpdateRoomInfo'
  const eventId = '0f0e7c68-5f5e-5a0e-9b55-0d8a7a0a7a01'
  /** Stores a callback in the quarantine, as an older version that did not recognize it would have. */
  const seedQuarantine = async (
    store: ReturnType<typeof setUp>['store'],
    body: string,
    commandName = command,
    receivedFrom = '127.0.0.1',
  ) => {
    const callback = { command: commandName, receivedFrom, bodySha256: 'not looked at', body }
    const metadata = { schema: 1, occurredAt: yesterday, recordedAt: yesterday, callback }
    await store.append(
      `callbackQuarantine-${commandName}`,
      [{ id: eventId, type: 'CallbackQuarantined', data: { command: commandName, why: 'x' }, metadata }],
      'any',
    )
  }
  const buildUpdateBody = (info: object, overrides: object = {}) =>
    JSON.stringify({
      CallbackCommand: command,
      Operator_Account: 'anna',
      RoomInfo: { RoomId: 'late', RoomName: 'Late', ...info },
      ...overrides,
    })

  it('uses the original receipt time for a callback that has no timestamp', async () => {
    const { store, ledger, quarantine } = setUp()
    await seedQuarantine(store, buildUpdateBody({}))
    expect(await quarantine.replay(eventId, 'operator')).toEqual({ eventId, result: 'recorded' })
    const { life } = await ledger.load('late')
    expect(life).toMatchObject({ info: { roomName: 'Late' }, updatedAt: yesterday })
  })

  it.each([
    ['TakeSeatMode: 1', buildUpdateBody({ TakeSeatMode: 1 })],
    ['IsMessageDisabled: "false"', buildUpdateBody({ IsMessageDisabled: 'false' })],
    ['Category: 1', buildUpdateBody({ Category: 1 })],
    ['MaxMemberCount: "300"', buildUpdateBody({ MaxMemberCount: '300' })],
    ['a timestamp that is a string', buildUpdateBody({}, { EventTime: String(Date.parse(yesterday)) })],
    ['a timestamp of 0', buildUpdateBody({}, { EventTime: 0 })],
    ['a numeric command', buildUpdateBody({}, { CallbackCommand: 7 })],
  ])('stores the callback exactly once if it was quarantined because of %s', async (_label, body) => {
    const { store, ledger, quarantine } = setUp()
    await seedQuarantine(store, body)
    expect(await quarantine.replay(eventId, 'operator')).toEqual({ eventId, result: 'recorded' })
    expect((await ledger.load('late')).life).toMatchObject({ info: { roomName: 'Late' }, updatedAt: yesterday })
    expect(await quarantine.replay(eventId, 'operator')).toEqual({ eventId, result: 'duplicate' })
  })

  it.each([
    ['9999', '9999-12-31T23:59:59.999Z', '9999-12-31T23:59:59.999Z'],
    ['in the past, but an hour after its receipt', Date.parse(yesterday) + 3_600_000, '2026-03-26T18:29:16.000Z'],
    ['1970', 1, '1970-01-01T00:00:01.000Z'],
  ])('falls back to the original receipt time if the timestamp is implausible (%s)', async (_label, EventTime, claimedAt) => {
    const { store, ledger, quarantine } = setUp()
    await seedQuarantine(store, buildUpdateBody({}, { EventTime }))
    await quarantine.replay(eventId, 'operator')
    const [fact] = (await ledger.load('late')).facts
    expect(fact!.metadata).toMatchObject({ occurredAt: yesterday, timeSource: 'received', claimedAt })
  })

  it('fails for an imported callback that has no timestamp, and does not fall back to the time of the import', async () => {
    const { store, quarantine } = setUp()
    await seedQuarantine(store, buildUpdateBody({}), command, 'import')
    expect(await quarantine.replay(eventId, 'operator')).toEqual({
      refused: 'still-not-recognised',
      why: expect.stringMatching(/^without a time/),
    })
  })

  it('fails if the callback has an invalid required field', async () => {
    const { store, quarantine } = setUp()
    await seedQuarantine(store, buildUpdateBody({ RoomId: {} }))
    expect(await quarantine.replay(eventId, 'operator')).toEqual({ refused: 'still-not-recognised', why: 'RoomId is required' })
  })

  it.each([
    ['whose URL and body name different commands', 'Live.CallbackAfterDestroyRoom', '{"CallbackCommand":"Live.CallbackAfterSomethingNew"}'],
    ['whose URL names no command', undefined, '{"CallbackCommand":"Live.CallbackAfterSomethingNew"}'],
  ])('fails and leaves the quarantine unchanged for an unrecognized callback %s', async (_label, command, body) => {
    const { quarantine, send, listed } = setUp()
    expect(await send(command, body)).toMatchObject({ kind: 'quarantined' })
    const before = await listed()
    expect(await quarantine.replay(before.items[0]!.eventId, 'operator')).toMatchObject({ refused: 'still-not-recognised' })
    expect(await listed()).toEqual(before)
    expect(before.items).toHaveLength(1)
  })

  it('fails if the URL and the body specify different commands', async () => {
    const { quarantine, send, listed } = setUp()
    const body =
      '{"CallbackCommand":"Live.CallbackAfterChangeOwner","RoomId":"r","CurrentOwner_Account":"b","OriginalOwner_Account":"a","EventTime":1774546156000}'
    expect(await send('Live.CallbackAfterDestroyRoom', body)).toMatchObject({ kind: 'quarantined' })
    const { items } = await listed()
    expect(await quarantine.replay(items[0]!.eventId, 'operator')).toMatchObject({ refused: 'still-not-recognised' })
  })
})
