import { afterAll, beforeAll, expect, it } from 'vitest'
import { startDouble } from '../../double/index.js'
import { createChaosClients } from '../../support/chaos/clients.js'
import { createChaosEnvironment, type ChaosEnvironment } from '../../support/chaos/environment.js'
import { spawnInstance, type ServiceInstance } from '../../support/chaos/service-instance.js'
import { eventually } from '../../support/eventually.js'
import { startReceiver } from '../../support/receiver.js'
import { realServer } from '../../support/test-store.js'

let field: ChaosEnvironment
let receiver: Awaited<ReturnType<typeof startReceiver>>
let double: Awaited<ReturnType<typeof startDouble>> | undefined
let instances: readonly ServiceInstance[]
beforeAll(async () => {
  field = await createChaosEnvironment()
  receiver = await startReceiver()
  if (realServer === undefined) {
    double = await startDouble()
  }
  const spawn = (name: string) => spawnInstance(field, name, realServer ?? double!.url, { DELIVERY_ALLOW: '127.0.0.1' })
  instances = [await spawn('one'), await spawn('two')]
})
afterAll(async () => {
  for (const { program } of instances) {
    program.kill('SIGKILL')
  }
  await Promise.all(instances.map(({ program }) => program.ended))
  await Promise.all([field.close(), receiver.close(), double?.close()])
})

it('only one of two instances delivers webhooks, and the other takes over within 10 s without losing events', async () => {
  const { callback } = createChaosClients(field)
  const roomId = `${field.run}-followed`
  const arrived = (): number[] => receiver.deliveries.map(({ body }) => (JSON.parse(body) as { revision: number }).revision)
  const tell = async (times: number): Promise<void> => {
    for (let n = 0; n < times; n += 1) {
      const RoomInfo = { RoomId: roomId, RoomName: `name ${n} ${arrived().length}` }
      const body = { CallbackCommand: 'Live.CallbackAfterUpdateRoomInfo', EventTime: Date.now(), RoomInfo }
      expect(await callback(body)).toBe(true)
    }
  }
  const headers = { Authorization: `Bearer ${field.secret}`, 'Content-Type': 'application/json' }
  const body = JSON.stringify({ url: receiver.url, roomId, from: 'now' })
  expect((await fetch(`${field.next()}/v1/webhooks/shared`, { method: 'PUT', headers, body })).status).toBe(201)
  await tell(20)
  await eventually(() => arrived().length === 20)

  const attempts = await Promise.all(
    instances.map(async ({ url }) => (await (await fetch(`${url}/metrics`)).text()).includes('room_ledger_webhook_attempts_total{')),
  )
  expect(attempts.toSorted()).toEqual([false, true])
  await instances[attempts.indexOf(true)]!.kill()
  await tell(20)
  // `eventually` waits up to 10 seconds.
  await eventually(() => new Set(arrived()).size === 40)
  expect([...new Set(arrived())]).toEqual(Array.from({ length: 40 }, (_, revision) => revision))
})
