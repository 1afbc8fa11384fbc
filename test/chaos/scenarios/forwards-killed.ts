import { setTimeout as delay } from 'node:timers/promises'
import type { RecordedEvent } from '#store'
import { createSeededRandom } from '../../double/seeded-random.js'
import { startReceiver, type Delivery } from '../../support/servers/receiver.js'
import { openTestStore, readStoreEvents } from '../../support/service/test-store.js'
import { createChaosClients } from '../harness/clients.js'
import { createChaosEnvironment } from '../harness/environment.js'
import { startKillableInstances } from '../harness/killable-instances.js'
import { pollUntil, waitFor } from '../harness/wait.js'

export interface ForwardingKillOptions {
  readonly seed: number
  readonly callbacks: number
  /** The number of times that a service instance is killed. */
  readonly kills: number
}

const rooms = 20
const backendModes = ['healthy', 'healthy', 'slow', 'failing', 'resetting', 'refusing'] as const

/** Forwards callbacks to a backend that randomly refuses connections, slows down, fails, or resets, while service instances are killed. */
export const runForwardingKillScenario = async ({ seed, callbacks, kills }: ForwardingKillOptions) => {
  const random = createSeededRandom(seed)
  const environment = await createChaosEnvironment()
  const store = await openTestStore(environment.directory)
  const received: Delivery[] = []
  let mode: (typeof backendModes)[number] = 'healthy'
  const backend = await startReceiver(async (delivery) => {
    if (mode === 'failing') {
      return 500
    }
    if (mode === 'resetting') {
      return 'reset'
    }
    if (mode === 'slow') {
      await delay(300)
    }
    received.push(delivery)
    return 204
  })
  const setMode = async (nextMode: typeof mode): Promise<void> => {
    if (nextMode === mode) {
      return
    }
    if (nextMode === 'refusing') {
      await backend.stopListening()
    } else if (mode === 'refusing') {
      await backend.resumeListening()
    }
    mode = nextMode
  }
  const instances = await startKillableInstances(environment, store.url, { LIVE_CALLBACK_FORWARD_URL: backend.url })
  const stopFailures = new AbortController()
  const modeLoop = (async () => {
    for (; !stopFailures.signal.aborted; await delay(400)) {
      await setMode(backendModes[Math.floor(random() * backendModes.length)]!)
    }
    await setMode('healthy')
  })()
  const readRecordedCallbacks = async () =>
    (await readStoreEvents(store.url, `room-${environment.runId}`)).flatMap(({ stream, metadata }: RecordedEvent) => {
      const { body } = (metadata['callback'] ?? {}) as { readonly body?: string }
      return body === undefined ? [] : [{ stream, body }]
    })
  try {
    const { sendCallback } = createChaosClients(environment)
    let sentCount = 0
    const sendCallbacks = async (worker: number, upTo: number): Promise<void> => {
      while (sentCount < upTo) {
        const n = (sentCount += 1)
        const RoomInfo = { RoomId: `${environment.runId}-${worker}-${n % (rooms / 4)}`, RoomName: `名 ${n}` }
        await sendCallback({ CallbackCommand: 'Live.CallbackAfterUpdateRoomInfo', EventTime: Date.now(), RoomInfo } as {
          CallbackCommand: string
        })
      }
    }
    for (let kill = 0; kill <= kills; kill += 1) {
      const receivedBefore = received.length
      const senders = [0, 1, 2, 3].map((worker) => sendCallbacks(worker, Math.round(((kill + 1) * callbacks) / (kills + 1))))
      if (kill < kills) {
        // Kill only while forwarding is in progress. It resumes when another instance takes over, after six seconds of silence.
        await waitFor('the backend to receive a forwarded callback', () => received.length > receivedBefore, { intervalMs: 5 })
        await delay(100 * random())
        await instances.killNext()
      }
      await Promise.all(senders)
    }
    stopFailures.abort()
    await modeLoop
    await instances.waitForInboxes()
    const recordedCallbacks = await readRecordedCallbacks()
    const countMissing = () => {
      const receivedBodies = new Set(received.map(({ body }) => body))
      return recordedCallbacks.filter(({ body }) => !receivedBodies.has(body)).length
    }
    // The service retries a failed backend after at most one minute. Callbacks that are still missing after the timeout are reported below.
    await pollUntil(() => countMissing() === 0, { intervalMs: 100 })
    return {
      violations: [
        ...instances.listProblems(),
        ...(countMissing() > 0
          ? [`${countMissing()} of ${recordedCallbacks.length} callbacks did not reach the backend with their original body`]
          : []),
        ...checkOrder(recordedCallbacks, received),
      ],
      figures: { recorded: recordedCallbacks.length, kills, attempts: backend.deliveries.length, received: received.length },
    }
  } finally {
    stopFailures.abort()
    await modeLoop
    await instances.end()
    await backend.close()
    await environment.close()
    await store.close()
  }
}

/** Reports the rooms whose callbacks were first accepted in a different order than the ledger's. */
const checkOrder = (recorded: readonly { readonly stream: string; readonly body: string }[], received: readonly Delivery[]): string[] => {
  const firstArrivals = [...new Set(received.map(({ body }) => body))]
  const indexByBody = new Map(firstArrivals.map((body, index) => [body, index]))
  return [...Map.groupBy(recorded, ({ stream }) => stream)].flatMap(([stream, roomCallbacks]) => {
    const positions = roomCallbacks.flatMap(({ body }) => indexByBody.get(body) ?? [])
    return positions.every((position, index) => index === 0 || position > positions[index - 1]!)
      ? []
      : [`the callbacks of ${stream} arrived out of order`]
  })
}
