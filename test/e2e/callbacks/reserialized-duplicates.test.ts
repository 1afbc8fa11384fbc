import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest'
import { createRoomSteps } from '../../support/steps/room-steps.js'
import { createWorld, type World } from '../../support/service/world.js'

/** Different ways to serialize the same content. */
const serializers: readonly (readonly [how: string, write: (text: string) => string])[] = [
  ['with its keys in a different order', (text) => JSON.stringify(reverseKeys(JSON.parse(text)))],
  ['with indentation', (text) => JSON.stringify(JSON.parse(text), null, 2)],
  ['with a trailing newline', (text) => `${text}\n`],
  ['with a byte order mark', (text) => `\uFEFF${text}`],
  ['with é escaped', (text) => text.replaceAll('é', String.raw`\u00e9`)],
  ['with an escape sequence in a key', (text) => text.replace('"RoomId"', String.raw`"\u0052oomId"`)],
  ['with escaped slashes', (text) => text.replaceAll('/', String.raw`\/`)],
]
const reverseKeys = (value: unknown): unknown =>
  typeof value === 'object' && value !== null && !Array.isArray(value)
    ? Object.fromEntries(
        Object.entries(value)
          .toReversed()
          .map(([key, inner]) => [key, reverseKeys(inner)]),
      )
    : value

describe('a repeated callback that is serialized differently', () => {
  let world: World
  let steps: ReturnType<typeof createRoomSteps>
  const uniqueRoomId = (name: string): string => `${world.startedAt}-${name}`
  const readEventTypes = async (roomId: string) => (await world.store.events(`room-${roomId}`)).map(({ type }) => type)
  const send = (text: string, command: string) => world.callback(text, { command }).expect(200)

  beforeAll(async () => {
    world = await createWorld({ LIVE_CALLBACK_KEEP: 'Live.CallbackAfterMemberStateChanged' })
    steps = createRoomSteps(world)
  })
  afterAll(() => world.close())

  it.each(serializers)("does not change the room's history when all of its callbacks are resent %s", async (description, reserialize) => {
    const RoomId = uniqueRoomId(`é/${serializers.findIndex(([candidate]) => candidate === description)}`)
    const at = Date.now() - 60_000
    const callbacks = [
      ['CreateRoom', { RoomInfo: { RoomId, RoomName: 'Café/Bar', Owner_Account: 'anna', Category: [1, 2] }, EventTime: at }],
      ['ChangeOwner', { RoomId, CurrentOwner_Account: 'ben', OriginalOwner_Account: 'anna', EventTime: at + 1 }],
      ['SetMetadata', { RoomId, Metadata: [{ Key: '__proto__', Value: 'é/' }] }],
      ['DestroyRoom', { RoomId, EventType: 'DestroyByUser', Statistic: { TotalViewers: 1, TotalGiftsSent: 2 }, EventTime: at + 2 }],
    ] as const
    const serializedCallbacks = callbacks.map(
      ([name, body]) => [`Live.CallbackAfter${name}`, JSON.stringify({ CallbackCommand: `Live.CallbackAfter${name}`, ...body })] as const,
    )
    for (const [command, text] of serializedCallbacks) {
      await send(text, command)
    }
    for (const [command, text] of serializedCallbacks) {
      expect(JSON.parse(reserialize(text).replace(/^\uFEFF/, ''))).toEqual(JSON.parse(text))
      await send(reserialize(text), command)
    }
    await world.restart()
    for (const [command, text] of serializedCallbacks.toReversed()) {
      await send(reserialize(text), command)
    }
    expect(await readEventTypes(RoomId)).toEqual(['RoomCreated', 'OwnerChanged', 'RoomMetadataSet', 'RoomDestroyed'])
    expect(await steps.getOwners(RoomId)).toMatchObject({ continuous: true, gaps: [] })
    expect(await steps.getRoom(RoomId)).toMatchObject({ life: 1, status: 'destroyed', owner: 'ben' })
  })

  it('is ignored even if its timestamp was too far in the future at first but has since become plausible', async () => {
    vi.useFakeTimers({ toFake: ['Date'], now: Date.now() })
    onTestFinished(() => void vi.useRealTimers())
    const RoomId = uniqueRoomId('ahead')
    const body = { CallbackCommand: 'Live.CallbackAfterChangeOwner', RoomId, CurrentOwner_Account: 'ben', EventTime: Date.now() + 60_700 }
    await send(JSON.stringify(body), body.CallbackCommand)
    vi.setSystemTime(Date.now() + 1500)
    await send(JSON.stringify(body), body.CallbackCommand)
    const [fact, ...otherEvents] = await world.store.events(`room-${RoomId}`)
    expect(fact!.metadata).toMatchObject({ timeSource: 'received', claimedAt: new Date(body.EventTime).toISOString() })
    expect(otherEvents).toEqual([])
  })

  it('counts as a new callback if a value, the order of a list, or the set of keys differs', async () => {
    const RoomId = uniqueRoomId('others')
    const body = { CallbackCommand: 'Live.CallbackAfterUpdateRoomInfo', RoomInfo: { RoomId, Category: [1, 2] }, EventTime: Date.now() }
    const bodies = [body, { ...body, RoomInfo: { RoomId, Category: [2, 1] } }, { ...body, Extra: 1 }, { ...body, Extra: '1' }]
    for (const variant of bodies) {
      await send(JSON.stringify(variant), body.CallbackCommand)
    }
    expect(await readEventTypes(RoomId)).toHaveLength(4)
  })

  it.each([
    ['callbackQuarantine', 'Live.CallbackAfterSomethingNew'],
    ['callbackKept', 'Live.CallbackAfterMemberStateChanged'],
  ])('is stored only once in the %s stream, with the body of the first delivery', async (category, CallbackCommand) => {
    const text = JSON.stringify({ CallbackCommand, RoomId: uniqueRoomId('aside/é'), EventTime: 1, MemberList: [] })
    await send(text, CallbackCommand)
    for (const [, reserialize] of serializers) {
      await send(reserialize(text), CallbackCommand)
    }
    const storedEvents = (await world.store.events(`${category}-`)).filter(
      ({ metadata }) =>
        (JSON.parse((metadata['callback'] as { body: string }).body) as { RoomId: string }).RoomId === uniqueRoomId('aside/é'),
    )
    expect(storedEvents.map(({ metadata }) => (metadata['callback'] as { body: string }).body)).toEqual([text])
    expect(storedEvents[0]!.metadata['callback']).toMatchObject({ contentSha256: expect.stringMatching(/^[0-9a-f]{64}$/) })
  })
})
