import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { startDouble, type Double } from '../../double/index.js'
import { startReceiver } from '../../support/servers/receiver.js'
import { readServerEvents } from '../../support/service/test-store.js'
import { createWorld, type World } from '../../support/service/world.js'

const command = 'Live.CallbackBeforeSendGift'
const decline = '{"ActionStatus":"OK","ErrorInfo":"balance too low","ErrorCode":102100}'

describe('the service, while EventStoreDB is failing', () => {
  let double: Double
  let backend: Awaited<ReturnType<typeof startReceiver>>
  let world: World
  beforeAll(async () => {
    double = await startDouble()
    backend = await startReceiver(() => ({ status: 200, body: decline }))
    world = await createWorld(
      { EVENT_STORE_URL: double.url, LIVE_CALLBACK_FORWARD_URL: backend.url, LIVE_CALLBACK_KEEP: command },
      {},
      'sqlite',
    )
  })
  afterAll(async () => {
    await world.close()
    await backend.close()
    await double.close()
  })

  const sendGift = (roomId: string) => world.callback({ CallbackCommand: command, RoomId: roomId }).expect(200, decline)
  const countStored = async (roomId: string): Promise<number> => {
    const events = await readServerEvents(double.url, 'callbackKept-')
    return events.filter(({ metadata }) => JSON.stringify(metadata['callback']).includes(roomId)).length
  }

  it('relays before-hooks to the backend during an outage, and stores them afterward without forwarding them again', async () => {
    await double.stop()
    await sendGift('outage')
    await sendGift('outage')
    await double.start()
    await expect.poll(() => countStored('outage')).toBe(2)
    expect(backend.deliveries).toHaveLength(2)
  })

  it.each(['drop-after', 'timeout-after'] as const)(
    'stores a before-hook only once when the write to the store results in %s',
    async (kind) => {
      double.faults.next({ kind, on: 'append' }, 3)
      await sendGift(kind)
      await expect.poll(() => countStored(kind)).toBeGreaterThan(0)
      await world.restart()
      expect(await countStored(kind)).toBe(1)
    },
  )
})
