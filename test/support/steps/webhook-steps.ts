import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { afterAll, afterEach, beforeAll } from 'vitest'
import { buildKeyEntry } from '../service/keys-file.js'
import { startReceiver, type Delivery } from '../servers/receiver.js'
import { createWorld, eventually, type World } from '../service/world.js'

export interface DeliveredEvent {
  readonly id: string
  readonly cursor: string
  readonly type: string
  readonly subject: string
  readonly revision: number
  readonly recordedtime: string
}

/** Sets up a webhook test file. Starts a service with several API keys, closes receivers after each test, and returns helpers. */
export const setUpWebhookSteps = () => {
  let world: World
  const receivers: Awaited<ReturnType<typeof startReceiver>>[] = []
  beforeAll(async () => {
    world = await createWorld({ DELIVERY_ALLOW: '127.0.0.1' })
    const file = join(world.directory, 'owners.json')
    const keys = [
      buildKeyEntry('analytics', ['events:read']),
      buildKeyEntry('warehouse', ['events:read']),
      buildKeyEntry('pages', ['events:read']),
      buildKeyEntry('operator', ['events:read', 'admin']),
      buildKeyEntry('admin', ['admin']),
      buildKeyEntry('auditor', ['events:read', 'audit:read', 'admin']),
    ]
    await writeFile(file, JSON.stringify(keys))
    await world.restart({ API_KEYS_FILE: file })
  })
  afterEach(async () => void (await Promise.all(receivers.splice(0).map((receiver) => receiver.close()))))
  afterAll(() => world.close())

  const startTrackedReceiver = async (...args: Parameters<typeof startReceiver>) => {
    const newReceiver = await startReceiver(...args)
    receivers.push(newReceiver)
    return newReceiver
  }
  const requestAs = (key: string, method: 'get' | 'put' | 'post' | 'delete', path = '') =>
    world.anonymous[method](`/v1/webhooks${path}`).set('Authorization', `Bearer ${key}`)
  const put = (name: string, body: object) => requestAs('analytics', 'put', `/${name}`).send(body)
  const post = (path: string, body: object = {}) => requestAs('analytics', 'post', `/${path}`).send(body)
  const getWebhook = async (name: string) => (await requestAs('analytics', 'get', `/${name}`).expect(200)).body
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
  const listEvents = async (roomId: string): Promise<readonly DeliveredEvent[]> =>
    (await world.anonymous.get(`/v1/events?limit=500&roomId=${roomId}`).set('Authorization', 'Bearer analytics').expect(200)).body.events
  const getRevisions = (deliveries: readonly Delivery[]): number[] =>
    deliveries.flatMap(({ body }) => [JSON.parse(body)].flat()).map(({ revision }: DeliveredEvent) => revision)
  const waitForEvents = (receiver: { readonly deliveries: readonly Delivery[] }, count: number) =>
    eventually(
      () => getRevisions(receiver.deliveries),
      ({ length }) => length >= count,
    )
  return {
    world: (): World => world,
    requestAs,
    put,
    post,
    getWebhook,
    rename,
    listEvents,
    getRevisions,
    waitForEvents,
    startReceiver: startTrackedReceiver,
  }
}
