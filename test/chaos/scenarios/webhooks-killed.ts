import { setTimeout as delay } from 'node:timers/promises'
import { createSeededRandom } from '../../double/seeded-random.js'
import { openTestStore, readStoreEvents } from '../../support/service/test-store.js'
import { createChaosClients } from '../harness/clients.js'
import { createChaosEnvironment, type ChaosEnvironment } from '../harness/environment.js'
import { startKillableInstances } from '../harness/killable-instances.js'
import { receiverFailureModes, startWebhookReceiver } from '../harness/webhook-receivers.js'

export interface WebhookKillOptions {
  readonly seed: number
  readonly events: number
  /** The number of receivers. The first five fail, each in a different way. */
  readonly receivers: number
  /** The number of times that a service instance is killed. */
  readonly kills: number
  /** The timeout for all events to arrive after the receivers are repaired, in milliseconds. */
  readonly timeoutMs: number
}

const workerCount = 16
const roomsPerWorker = 10

/** Delivers webhooks to receivers that fail in different ways, while events arrive and service instances are killed. */
export const runWebhookKillScenario = async ({ seed, events, receivers: count, kills, timeoutMs }: WebhookKillOptions) => {
  const environment = await createChaosEnvironment()
  const store = await openTestStore(environment.directory)
  const instances = await startKillableInstances(environment, store.url, { DELIVERY_ALLOW: '127.0.0.1' })
  const callbackFailures: string[] = []
  const receivers = await Promise.all(
    Array.from({ length: count }, (_, index) =>
      startWebhookReceiver(receiverFailureModes[index] ?? 'none', createSeededRandom(seed + index)),
    ),
  )
  let peakMb = 0
  const memoryTimer = setInterval(() => (peakMb = Math.max(peakMb, instances.residentMb())), 500)
  try {
    const { request, requestForAll } = createWebhookClient(environment, count)
    for (const [index, receiver] of receivers.entries()) {
      const batch = index % 2 === 0 ? {} : { batch: 100 }
      const { secret } = (await request('PUT', `${environment.runId}-${index}`, { url: receiver.url, from: 'now', ...batch })) as {
        secret: string
      }
      receiver.setSecret(secret)
    }
    const initialEventCount = (await readStoreEvents(store.url, 'room-')).length

    const { sendCallback } = createChaosClients(environment)
    const startTime = performance.now()
    const elapsedSeconds = () => Math.round((performance.now() - startTime) / 1000)
    let sentCount = 0
    const sendCallbacks = async (_: unknown, worker: number): Promise<void> => {
      while (sentCount < events) {
        const n = (sentCount += 1)
        const RoomInfo = { RoomId: `${environment.runId}-${worker}-${n % roomsPerWorker}`, RoomName: `name ${n}` }
        const body = { CallbackCommand: 'Live.CallbackAfterUpdateRoomInfo', EventTime: Date.now(), RoomInfo }
        if (!(await sendCallback(body))) {
          callbackFailures.push('a callback was never acknowledged')
        }
      }
    }
    const senders = Promise.all(Array.from({ length: workerCount }, sendCallbacks))
    for (let kill = 0; kill < kills; kill += 1) {
      const killThreshold = ((kill + 0.5) * events) / kills
      for (const isKillDue = () => sentCount >= killThreshold; !isKillDue();) {
        await delay(20)
      }
      await instances.killNext()
    }
    await senders
    await instances.waitForInboxes()

    const secondsUntilRepair = elapsedSeconds()
    for (const receiver of receivers) {
      receiver.repair()
    }
    await requestForAll('POST', '/resume')
    const ledger = (await readStoreEvents(store.url, 'room-')).slice(initialEventCount)
    const lastRevisions = new Map(ledger.map(({ stream, revision }) => [stream.slice('room-'.length), revision]))
    const findIncompleteReceivers = () =>
      receivers.flatMap(({ failureMode, rooms }, index) => {
        const missing = [...lastRevisions].filter(([room, revision]) => rooms.get(room) !== revision).length
        return missing > 0 ? [`receiver ${index} (${failureMode}) is missing events for ${missing} of ${lastRevisions.size} rooms`] : []
      })
    for (const deadline = Date.now() + timeoutMs; findIncompleteReceivers().length > 0 && Date.now() < deadline;) {
      await delay(100)
    }
    const secondsUntilAllArrived = elapsedSeconds()
    // Delete the webhooks, because later tests may reuse a real server.
    await requestForAll('DELETE')
    const sum = (name: 'requests' | 'accepted' | 'redelivered') => receivers.reduce((total, { figures }) => total + figures[name], 0)
    return {
      violations: [
        ...callbackFailures,
        ...instances.listProblems(),
        ...findIncompleteReceivers(),
        ...receivers.flatMap(({ violations }) => violations),
      ],
      figures: {
        events: ledger.length,
        kills,
        requests: sum('requests'),
        accepted: sum('accepted'),
        redelivered: sum('redelivered'),
        secondsUntilRepair,
        secondsUntilAllArrived,
        peakMb,
      },
    }
  } finally {
    clearInterval(memoryTimer)
    await instances.end()
    await Promise.all(receivers.map((receiver) => receiver.close()))
    await environment.close()
    await store.close()
  }
}

const createWebhookClient = (environment: ChaosEnvironment, count: number) => {
  /** Retries the request up to 50 times until an instance responds successfully. */
  const request = async (method: string, path: string, body?: object): Promise<unknown> => {
    for (let attempt = 0; ; attempt += 1) {
      const response = await fetch(`${environment.nextInstanceUrl()}/v1/webhooks/${path}`, {
        method,
        headers: { Authorization: `Bearer ${environment.secret}`, ...(body && { 'Content-Type': 'application/json' }) },
        ...(body && { body: JSON.stringify(body) }),
        signal: AbortSignal.timeout(20_000),
      }).catch(() => undefined)
      if (response?.ok) {
        return response.status === 204 ? undefined : response.json()
      }
      if (attempt === 50) {
        throw new Error(`${method} ${path}: ${response ? await response.text() : 'no response'}`)
      }
      await delay(100)
    }
  }
  return {
    request,
    requestForAll: async (method: string, path = ''): Promise<void> => {
      for (let index = 0; index < count; index += 1) {
        await request(method, `${environment.runId}-${index}${path}`)
      }
    },
  }
}
