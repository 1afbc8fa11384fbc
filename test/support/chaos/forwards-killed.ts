import { setTimeout as delay } from 'node:timers/promises'
import type { RecordedEvent } from '#store'
import { createSeededRandom } from '../../double/seeded-random.js'
import { startReceiver, type Delivery } from '../receiver.js'
import { openTestStore, readLogOf } from '../test-store.js'
import { createChaosClients } from './clients.js'
import { createChaosEnvironment } from './environment.js'
import { startKillableInstances } from './killable-instances.js'

export interface ForwardingKillOptions {
  readonly seed: number
  readonly callbacks: number
  /** The number of times that a service instance is killed. */
  readonly kills: number
}

const rooms = 20
const moods = ['well', 'well', 'slow', 'failing', 'resetting', 'refusing'] as const

/** Forwards callbacks to a backend that randomly refuses connections, slows down, fails, or resets, while service instances are killed. */
export const runForwardingKillScenario = async ({ seed, callbacks, kills }: ForwardingKillOptions) => {
  const roll = createSeededRandom(seed)
  const field = await createChaosEnvironment()
  const store = await openTestStore(field.folder)
  const taken: Delivery[] = []
  let mood: (typeof moods)[number] = 'well'
  const backend = await startReceiver(async (delivery) => {
    if (mood === 'failing') {
      return 500
    }
    if (mood === 'resetting') {
      return 'reset'
    }
    if (mood === 'slow') {
      await delay(300)
    }
    taken.push(delivery)
    return 204
  })
  const change = async (to: typeof mood): Promise<void> => {
    if (to === mood) {
      return
    }
    if (to === 'refusing') {
      await backend.refuse()
    } else if (mood === 'refusing') {
      await backend.listenAgain()
    }
    mood = to
  }
  const instances = await startKillableInstances(field, store.url, { LIVE_CALLBACK_FORWARD_URL: backend.url })
  const repaired = new AbortController()
  const changing = (async () => {
    for (; !repaired.signal.aborted; await delay(400)) {
      await change(moods[Math.floor(roll() * moods.length)]!)
    }
    await change('well')
  })()
  const recorded = async () =>
    (await readLogOf(store.url, `room-${field.run}`)).flatMap(({ stream, metadata }: RecordedEvent) => {
      const { body } = (metadata['callback'] ?? {}) as { readonly body?: string }
      return body === undefined ? [] : [{ stream, body }]
    })
  try {
    const { callback } = createChaosClients(field)
    let sent = 0
    const tell = async (lane: number, upTo: number): Promise<void> => {
      while (sent < upTo) {
        const n = (sent += 1)
        const RoomInfo = { RoomId: `${field.run}-${lane}-${n % (rooms / 4)}`, RoomName: `名 ${n}` }
        await callback({ CallbackCommand: 'Live.CallbackAfterUpdateRoomInfo', EventTime: Date.now(), RoomInfo } as {
          CallbackCommand: string
        })
      }
    }
    for (let kill = 0; kill <= kills; kill += 1) {
      const before = taken.length
      const telling = [0, 1, 2, 3].map((lane) => tell(lane, Math.round(((kill + 1) * callbacks) / (kills + 1))))
      if (kill < kills) {
        // Kill only while forwarding is in progress. It resumes when another instance takes over, after six seconds of silence.
        for (const deadline = Date.now() + 60_000; taken.length <= before && Date.now() < deadline;) {
          await delay(5)
        }
        await delay(100 * roll())
        await instances.killNext()
      }
      await Promise.all(telling)
    }
    repaired.abort()
    await changing
    const all = await recorded()
    const left = () => {
      const arrived = new Set(taken.map(({ body }) => body))
      return all.filter(({ body }) => !arrived.has(body)).length
    }
    // The service retries a failed backend after at most one minute.
    for (const deadline = Date.now() + 90_000; left() > 0 && Date.now() < deadline;) {
      await delay(100)
    }
    return {
      violations: [
        ...instances.complaints(),
        ...(left() > 0 ? [`${left()} of ${all.length} callbacks have not arrived as they were sent`] : []),
        ...disorder(all, taken),
      ],
      figures: { recorded: all.length, kills, attempts: backend.deliveries.length, taken: taken.length },
    }
  } finally {
    repaired.abort()
    await changing
    await instances.end()
    await backend.close()
    await field.close()
    await store.close()
  }
}

/** Reports the rooms whose callbacks were first accepted in a different order than the ledger's. */
const disorder = (recorded: readonly { readonly stream: string; readonly body: string }[], taken: readonly Delivery[]): string[] => {
  const first = [...new Set(taken.map(({ body }) => body))]
  const place = new Map(first.map((body, index) => [body, index]))
  return [...Map.groupBy(recorded, ({ stream }) => stream)].flatMap(([stream, ofRoom]) => {
    const places = ofRoom.flatMap(({ body }) => place.get(body) ?? [])
    return places.every((at, index) => index === 0 || at > places[index - 1]!) ? [] : [`${stream} did not arrive in its order`]
  })
}
