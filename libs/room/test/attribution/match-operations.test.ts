import { describe, expect, it } from 'vitest'
import { decideVendorEvent, foldRoom } from '../../src/index.js'
import { accepted, at, created, destroyed, observed, ownerChanged, recorded, requested, updated } from '../support/fixtures.js'

const commands = {
  transfer: ['OwnerChangeRequested', { newOwner: 'ben' }, ownerChanged('anna', 'ben')],
  edit: ['RoomUpdateRequested', { roomName: 'b' }, updated({ roomName: 'b' })],
  takedown: ['RoomDestructionRequested', {}, destroyed()],
  create: ['RoomCreationRequested', { owner: 'ben' }, created('ben')],
}

const failed = (operationId: string, ms: number) =>
  recorded({ type: 'RequestUnresolved', data: { operationId, cause: 'http-502' } }, { source: 'command', occurredAt: at(ms) })

/** A call that is requested at `ms`, and takes 200 ms. */
const call = (kind: string, operationId: string, ms: number, respond = accepted) => [
  requested(commands[kind][0], operationId, commands[kind][1], ms),
  respond(operationId, ms + 200),
]

const check = (operationId: string, ms: number) => ({ source: 'reconciliation', operationId, occurredAfter: at(ms - 1_000) })

/** Returns the operation and the attribution that a callback of our admin account gets. */
const findLink = (events, { type, data }, ms: number, metadata = {}) => {
  const room = foldRoom([created('anna', { roomName: 'a' }).at(0), ...events])
  const incoming = { id: 'callback', fact: { type, data }, occurredAt: at(ms), source: 'callback', timeSource: 'eventTime', ours: true }
  const [event] = decideVendorEvent(room, { ...incoming, actor: { kind: 'account', id: 'administrator' }, ...metadata })
  return [event.metadata.operationId, event.metadata.attribution]
}

describe.each(Object.keys(commands))('the callback of a failed and repeated %s', (kind) => {
  const callback = commands[kind][2]
  const listEvents = () => [...call(kind, 'first', 10_000, failed), ...call(kind, 'second', 14_000)]

  it.each([
    [10_100, 'first'],
    [12_499, 'first'],
    [12_500, 'second'],
    [14_100, 'second'],
    [15_700, 'second'],
    [15_701, 'first'],
  ])('dated %i ms belongs to the %s command', (ms, operationId) => {
    expect(findLink(listEvents(), callback, ms)).toEqual([operationId, 'ambiguous'])
  })

  it('belongs to the repetition before the vendor has responded', () => {
    expect(findLink(listEvents().slice(0, -1), callback, 14_100)).toEqual(['second', 'ambiguous'])
  })

  it('belongs to the older command if both calls were in progress', () => {
    const events = [...call(kind, 'first', 10_000, failed), ...call(kind, 'second', 11_600)]
    expect(findLink(events, callback, 11_700)).toEqual(['first', 'ambiguous'])
    expect(findLink(events, callback, 11_701)).toEqual(['second', 'ambiguous'])
  })

  it('belongs to the older command if it has no time', () => {
    expect(findLink(listEvents(), callback, 14_100, { timeSource: 'received' })).toEqual(['first', 'ambiguous'])
  })

  it.each([20_000, -4_000])('belongs to the repetition if only the callback shows that the clocks differ by %i ms', (clockOffsetMs) => {
    expect(findLink(listEvents(), callback, 14_100 + clockOffsetMs, { clockOffsetMs })).toEqual(['second', 'ambiguous'])
  })
})

describe('a callback during the repetition of an accepted command', () => {
  const listEvents = (kind: string) => [...call(kind, 'first', 10_000), ...call(kind, 'second', 14_000)]

  it.each(['transfer', 'takedown', 'create'])('belongs to the repeated %s, because it proves a change', (kind) => {
    expect(findLink(listEvents(kind), commands[kind][2], 14_100)).toEqual(['second', 'ambiguous'])
  })

  it('belongs to the repeated edit, whose call was in progress', () => {
    expect(findLink(listEvents('edit'), updated({ roomName: 'b' }), 14_100)).toEqual(['second', 'ambiguous'])
  })

  it('belongs to the repeated transfer also if it is from and to the same account', () => {
    expect(findLink(listEvents('transfer'), ownerChanged('ben', 'ben'), 14_100)).toEqual(['second', 'ambiguous'])
  })
})

describe('a late callback of a repeated transfer', () => {
  const listEvents = () => [
    ...call('transfer', 'first', 10_000, failed),
    ...call('transfer', 'second', 14_000),
    ownerChanged('anna', 'ben').at(15_000, check('first', 15_000)),
  ]

  it("belongs to the repetition although the failed command's check has found the change", () => {
    expect(findLink(listEvents(), ownerChanged('anna', 'ben'), 14_100)).toEqual(['second', 'ambiguous'])
  })

  it('belongs to the repetition after checks have confirmed both commands', () => {
    const events = [...listEvents(), observed(true, 'ben').at(25_000, check('second', 25_000))]
    expect(findLink(events, ownerChanged('anna', 'ben'), 14_100)).toEqual(['second', 'ambiguous'])
    expect(findLink(events, ownerChanged('anna', 'ben'), 10_100)).toEqual(['first', 'unique'])
  })
})

it('links the callback of an edit to it, and not to an earlier edit that changed nothing', () => {
  const events = [
    requested('RoomUpdateRequested', 'unchanged', { roomName: 'a' }, 10_000),
    accepted('unchanged', 10_050),
    requested('RoomUpdateRequested', 'cover', { coverUrl: 'c' }, 10_100),
    accepted('cover', 10_150),
    observed(true, 'anna', { roomName: 'a' }).at(10_300, check('unchanged', 10_300)),
  ]
  expect(findLink(events, updated({ roomName: 'a', coverUrl: 'c' }), 10_120)).toEqual(['cover', 'unique'])
})

it('never links a callback to a create that found the room already live', () => {
  const foundRoom = recorded(
    { type: 'RequestAccepted', data: { operationId: 'second', vendor: { errorCode: 100010 } } },
    { occurredAt: at(11_200) },
  )
  const events = [
    ...call('create', 'first', 10_000),
    ...call('create', 'second', 11_000, () => foundRoom),
    observed(true, 'ben').at(11_300, check('second', 11_300)),
  ]
  expect(findLink(events, created('ben'), 10_100, { timeSource: 'received' })).toEqual(['first', 'unique'])
})
