import { setTimeout as delay } from 'node:timers/promises'
import { createSeededRandom } from '../../double/seeded-random.js'
import { eventually } from '../eventually.js'
import { openTestStore, readLogOf } from '../test-store.js'
import { createChaosClients } from './clients.js'
import { createChaosEnvironment, type ChaosEnvironment } from './environment.js'
import { startKillableInstances } from './killable-instances.js'

export interface ConsumerKillOptions {
  readonly seed: number
  /** The number of times that a service instance is killed. */
  readonly kills: number
}

interface Page {
  readonly events: readonly { readonly id: string; readonly cursor: string }[]
  readonly cursor: string
}

/** Runs two readers of one named consumer, which alternate between service instances while the instances are killed. */
export const runConsumerKillScenario = async ({ seed, kills }: ConsumerKillOptions) => {
  const roll = createSeededRandom(seed)
  const field = await createChaosEnvironment()
  const store = await openTestStore(field.folder)
  const instances = await startKillableInstances(field, store.url)
  let over = false
  const consumer = consumerOf(field)
  try {
    const before = (await readLogOf(store.url, 'room-')).length
    await consumer.register()
    const writing = [1, 2].map((lane) => tell(field, lane, () => over))
    const readers = [1, 2].map((lane) => consumer.read(createSeededRandom(seed + lane), () => over))
    for (let kill = 0; kill < kills; kill += 1) {
      // Wait for progress instead of a fixed time, so that each kill interrupts work even on a slow machine.
      await eventually(() => consumer.figures.acknowledged > 2 * kill + 1)
      await delay(800 * roll())
      await instances.killNext()
    }
    over = true
    await Promise.all([...writing, ...readers])
    await consumer.drain()

    const ledger = (await readLogOf(store.url, 'room-')).slice(before).map(({ id }) => id)
    const { lag } = await consumer.look()
    return {
      violations: [
        ...instances.complaints(),
        ...consumer.strange,
        ...consumer.disorder(ledger),
        ...(lag === 0 ? [] : [`at the end ${lag} events are said to wait`]),
      ],
      figures: { events: ledger.length, kills, ...consumer.figures },
    }
  } finally {
    over = true
    await instances.end()
    await field.close()
    await store.close()
  }
}

const consumerOf = (field: ChaosEnvironment) => {
  const pages: (readonly string[])[] = []
  const strange: string[] = []
  const figures = { pages: 0, acknowledged: 0, 'acknowledged too late': 0, unanswered: 0 }
  /** Sends a request. Returns undefined if the connection failed or the response was a 5xx. */
  const ask = async (method: string, path = '', body?: object): Promise<{ status: number; body: unknown } | undefined> => {
    try {
      const answer = await fetch(`${field.next()}/v1/consumers/${field.run}${path}`, {
        method,
        headers: { Authorization: `Bearer ${field.secret}`, 'Content-Type': 'application/json' },
        ...(body && { body: JSON.stringify(body) }),
        signal: AbortSignal.timeout(20_000),
      })
      const known = { status: answer.status, body: (await answer.json()) as unknown }
      if (known.status < 500) {
        return known
      }
    } catch {
      // The instance was killed, so the request may or may not have taken effect.
    }
    figures.unanswered += 1
    await delay(50)
    return undefined
  }
  const answered = async (...what: Parameters<typeof ask>): Promise<{ status: number; body: unknown }> => {
    for (;;) {
      const answer = await ask(...what)
      if (answer) {
        return answer
      }
    }
  }
  const page = async (query: string): Promise<Page | undefined> => {
    const answer = await ask('GET', `/events?${query}`)
    if (!answer) {
      return undefined
    }
    if (answer.status !== 200) {
      strange.push(`a page was answered ${JSON.stringify(answer)}`)
      return undefined
    }
    const given = answer.body as Page
    if (given.events.length > 0) {
      pages.push(given.events.map(({ id }) => id))
    }
    figures.pages += 1
    return given
  }
  const acknowledge = async (cursor: string): Promise<void> => {
    const answer = await ask('POST', '/ack', { cursor })
    if (answer?.status === 200) {
      figures.acknowledged += 1
    } else if ((answer?.body as { type?: string } | undefined)?.type === '/problems/ack-backwards') {
      figures['acknowledged too late'] += 1
    } else if (answer) {
      strange.push(`an acknowledgement was answered ${JSON.stringify(answer)}`)
    }
  }
  return {
    strange,
    figures,
    register: () => answered('PUT', '', { from: 'now' }),
    look: async () => (await answered('GET')).body as { lag: number },
    /** Reads pages until `isOver` returns true, and randomly acknowledges all, part, or none of each page. */
    read: async (roll: () => number, isOver: () => boolean): Promise<void> => {
      while (!isOver()) {
        const given = await page(`limit=${1 + Math.floor(roll() * 40)}&wait=1`)
        await delay(30 * roll())
        if (!given || roll() < 0.2) {
          continue
        }
        const some = given.events[Math.floor(roll() * given.events.length)]
        await acknowledge(some && roll() < 0.3 ? some.cursor : given.cursor)
      }
    },
    drain: async (): Promise<void> => {
      for (;;) {
        const given = await page('limit=500')
        if (!given) {
          continue
        }
        await acknowledge(given.cursor)
        if (given.events.length === 0) {
          return
        }
      }
    },
    /** Reports events that were never delivered and pages that are not a contiguous range of the ledger. */
    disorder: (ledger: readonly string[]): string[] => {
      const place = new Map(ledger.map((id, index) => [id, index]))
      const given = new Set(pages.flat())
      const holes = pages.filter((ids) => ids.some((id, index) => place.get(id) !== place.get(ids[0]!)! + index))
      return [
        ...ledger.flatMap((id, index) => (given.has(id) ? [] : [`event ${index} was never given out`])).slice(0, 5),
        ...holes.slice(0, 5).map((ids) => `a page of ${ids.length} is no stretch of the ledger`),
      ]
    },
  }
}

const tell = async (field: ChaosEnvironment, lane: number, isOver: () => boolean): Promise<void> => {
  const { callback } = createChaosClients(field)
  for (let n = 0; !isOver(); n += 1) {
    const RoomInfo = { RoomId: `${field.run}-${lane}-${n % 5}`, RoomName: `name ${n}` }
    await callback({ CallbackCommand: 'Live.CallbackAfterUpdateRoomInfo', EventTime: Date.now(), RoomInfo } as { CallbackCommand: string })
    await delay(5)
  }
}
