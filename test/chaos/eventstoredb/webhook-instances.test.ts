import { afterAll, beforeAll, expect, it } from 'vitest'
import { startDouble } from '../../double/index.js'
import { createChaosClients } from '../harness/clients.js'
import { createChaosEnvironment, type ChaosEnvironment } from '../harness/environment.js'
import { spawnInstance, type ServiceInstance } from '../harness/service-instance.js'
import { eventually } from '../../support/runner/eventually.js'
import { startReceiver } from '../../support/servers/receiver.js'
import { realServerUrl } from '../../support/service/test-store.js'

let environment: ChaosEnvironment
let receiver: Awaited<ReturnType<typeof startReceiver>>
let double: Awaited<ReturnType<typeof startDouble>> | undefined
let instances: readonly ServiceInstance[]
beforeAll(async () => {
  environment = await createChaosEnvironment()
  receiver = await startReceiver()
  if (realServerUrl === undefined) {
    double = await startDouble()
  }
  const spawn = (name: string) => spawnInstance(environment, name, realServerUrl ?? double!.url, { DELIVERY_ALLOW: '127.0.0.1' })
  instances = [await spawn('one'), await spawn('two')]
})
afterAll(async () => {
  for (const { program } of instances) {
    program.kill('SIGKILL')
  }
  await Promise.all(instances.map(({ program }) => program.ended))
  await Promise.all([environment.close(), receiver.close(), double?.close()])
})

it('only one of two instances delivers webhooks, and the other takes over without losing events', async () => {
  const { sendCallback } = createChaosClients(environment)
  const roomId = `${environment.runId}-followed`
  const getReceivedRevisions = (): number[] => receiver.deliveries.map(({ body }) => (JSON.parse(body) as { revision: number }).revision)
  const sendCallbacks = async (count: number): Promise<void> => {
    for (let n = 0; n < count; n += 1) {
      const RoomInfo = { RoomId: roomId, RoomName: `name ${n} ${getReceivedRevisions().length}` }
      const body = { CallbackCommand: 'Live.CallbackAfterUpdateRoomInfo', EventTime: Date.now(), RoomInfo }
      expect(await sendCallback(body)).toBe(true)
    }
  }
  const headers = { Authorization: `Bearer ${environment.secret}`, 'Content-Type': 'application/json' }
  const body = JSON.stringify({ url: receiver.url, roomId, from: 'now' })
  expect((await fetch(`${environment.nextInstanceUrl()}/v1/webhooks/shared`, { method: 'PUT', headers, body })).status).toBe(201)
  await sendCallbacks(20)
  await eventually(() => getReceivedRevisions().length === 20)

  const hasAttempts = await Promise.all(
    instances.map(async ({ url }) => (await (await fetch(`${url}/metrics`)).text()).includes('room_ledger_webhook_attempts_total{')),
  )
  expect(hasAttempts.toSorted()).toEqual([false, true])
  await instances[hasAttempts.indexOf(true)]!.kill()
  await sendCallbacks(20)
  await eventually(() => new Set(getReceivedRevisions()).size === 40)
  expect([...new Set(getReceivedRevisions())]).toEqual(Array.from({ length: 40 }, (_, revision) => revision))
})
