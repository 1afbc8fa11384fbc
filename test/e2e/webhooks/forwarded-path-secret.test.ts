import { randomUUID } from 'node:crypto'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { startReceiver } from '../../support/servers/receiver.js'
import { createWorld, eventually, type World } from '../../support/service/world.js'

const [secret, previousSecret] = [`New+${randomUUID()}=`, randomUUID()]

describe('a header that has the path secret', () => {
  let world: World
  let backend: Awaited<ReturnType<typeof startReceiver>>
  beforeAll(async () => {
    backend = await startReceiver()
    world = await createWorld({
      LIVE_CALLBACK_PATH_SECRET: `${secret},${previousSecret}`,
      LIVE_CALLBACK_FORWARD_URL: backend.url,
      LIVE_CALLBACK_KEEP: 'Live.CallbackBeforeSendGift',
    })
  })
  afterAll(async () => {
    await world.close()
    await backend.close()
  })

  it.each([
    ['a fact', 'Live.CallbackAfterDestroyRoom', 'room-', true],
    ['a quarantined callback', 'Live.CallbackAfterNews', 'callbackQuarantine-', true],
    ['a kept before-hook', 'Live.CallbackBeforeSendGift', 'callbackKept-', true],
    ['an unrecorded callback', 'Live.CallbackAfterMemberStateChanged', 'callbackKept-', false],
  ])('is neither stored nor forwarded with %s', async (_, command, streamPrefix, isStored) => {
    const roomId = randomUUID()
    const path = `/callbacks/live/${secret}`
    const copies = {
      'X-Original-URL': `${path}?SdkAppid=1`,
      'X-Encoded-URL': encodeURIComponent(`https://ledger.example.org${path}`),
      'X-Lower-Case-Path': path.toLowerCase(),
      'X-Previous-Secret': previousSecret,
    }

    await world
      .callback({ CallbackCommand: command, RoomId: roomId, EventTime: Date.now() }, { path })
      .set({ ...copies, 'X-Route': '/callbacks/live/*' })

    const { headers } = await eventually(() => backend.deliveries.find(({ body }) => body.includes(roomId)))
    expect(Object.keys(headers).filter((name) => name.startsWith('x-'))).toEqual(['x-route'])
    const readStored = async () => JSON.stringify((await world.store.events(streamPrefix)).map(({ data, metadata }) => [data, metadata]))
    const stored = await eventually(readStored, (text) => text.includes(roomId) === isStored)
    expect([secret.slice(4, -1), previousSecret].filter((value) => stored.includes(value))).toEqual([])
  })
})
