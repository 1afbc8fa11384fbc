import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { afterAll, afterEach, beforeAll } from 'vitest'
import { keyEntry } from './keys-file.js'
import { startReceiver, type Delivery } from './receiver.js'
import { createWorld, eventually, type World } from './world.js'

export interface DeliveredEvent {
  readonly id: string
  readonly cursor: string
  readonly type: string
  readonly subject: string
  readonly revision: number
  readonly recordedtime: string
}

/** Sets up a webhook test file. Starts a service with several API keys, closes receivers after each test, and returns helpers. */
export const webhookSteps = () => {
  let world: World
  const receivers: Awaited<ReturnType<typeof startReceiver>>[] = []
  beforeAll(async () => {
    world = await createWorld({ DELIVERY_ALLOW: '127.0.0.1' })
    const file = join(world.folder, 'owners.json')
    const keys = [
      keyEntry('analytics', ['events:read']),
      keyEntry('warehouse', ['events:read']),
      keyEntry('pages', ['events:read']),
      keyEntry('operator', ['events:read', 'admin']),
      keyEntry('admin', ['admin']),
    ]
    await writeFile(file, JSON.stringify(keys))
    await world.restart({ API_KEYS_FILE: file })
  })
  afterEach(async () => void (await Promise.all(receivers.splice(0).map((one) => one.close()))))
  afterAll(() => world.close())

  const receiver = async (...how: Parameters<typeof startReceiver>) => {
    const started = await startReceiver(...how)
    receivers.push(started)
    return started
  }
  const as = (key: string, method: 'get' | 'put' | 'post' | 'delete', path = '') =>
    world.anonymous[method](`/v1/webhooks${path}`).set('Authorization', `Bearer ${key}`)
  const put = (name: string, body: object) => as('analytics', 'put', `/${name}`).send(body)
  const post = (path: string, body: object = {}) => as('analytics', 'post', `/${path}`).send(body)
  const look = async (name: string) => (await as('analytics', 'get', `/${name}`).expect(200)).body
  const rename = async (roomId: string, times = 1): Promise<void> => {
    for (let n = 0; n < times; n += 1) {
      await world
        .callback({
          CallbackCommand: 'Live.CallbackAfterUpdateRoomInfo',
          EventTime: Date.now(),
          RoomInfo: { RoomId: roomId, RoomName: `${n}` },
        })
        .expect(200)
    }
  }
  const eventsOf = async (roomId: string): Promise<readonly DeliveredEvent[]> =>
    (await world.anonymous.get(`/v1/events?limit=500&roomId=${roomId}`).set('Authorization', 'Bearer analytics').expect(200)).body.events
  const revisions = (deliveries: readonly Delivery[]): number[] =>
    deliveries.flatMap(({ body }) => [JSON.parse(body)].flat()).map(({ revision }: DeliveredEvent) => revision)
  const arrived = (one: { readonly deliveries: readonly Delivery[] }, count: number) =>
    eventually(
      () => revisions(one.deliveries),
      ({ length }) => length >= count,
    )
  return { world: (): World => world, as, put, post, look, rename, eventsOf, revisions, arrived, receiver }
}
