import { setTimeout as delay } from 'node:timers/promises'
import { createSeededRandom } from '../../double/seeded-random.js'
import { eventually } from '../../support/runner/eventually.js'
import { openTestStore, readStoreEvents } from '../../support/service/test-store.js'
import { createChaosClients } from '../harness/clients.js'
import { createChaosEnvironment, type ChaosEnvironment } from '../harness/environment.js'
import { startKillableInstances } from '../harness/killable-instances.js'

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
  const random = createSeededRandom(seed)
  const environment = await createChaosEnvironment()
  const store = await openTestStore(environment.directory)
  const instances = await startKillableInstances(environment, store.url)
  let isStopped = false
  const consumer = createConsumer(environment)
  try {
    const initialEventCount = (await readStoreEvents(store.url, 'room-')).length
    await consumer.register()
    const writers = [1, 2].map((worker) => sendCallbacks(environment, worker, () => isStopped))
    const readers = [1, 2].map((worker) => consumer.read(createSeededRandom(seed + worker), () => isStopped))
    for (let kill = 0; kill < kills; kill += 1) {
      // Wait for progress instead of a fixed time, so that each kill interrupts work even on a slow machine.
      await eventually(() => consumer.figures.acknowledged > 2 * kill + 1)
      await delay(800 * random())
      await instances.killNext()
    }
    isStopped = true
    await Promise.all([...writers, ...readers])
    await instances.waitForInboxes()
    await consumer.drain()

    const ledger = (await readStoreEvents(store.url, 'room-')).slice(initialEventCount).map(({ id }) => id)
    const { lag } = await consumer.getStatus()
    return {
      violations: [
        ...instances.listProblems(),
        ...consumer.unexpected,
        ...consumer.findDeliveryErrors(ledger),
        ...(lag === 0 ? [] : [`the consumer still reports a lag of ${lag} events at the end`]),
      ],
      figures: { events: ledger.length, kills, ...consumer.figures },
    }
  } finally {
    isStopped = true
    await instances.end()
    await environment.close()
    await store.close()
  }
}

const createConsumer = (environment: ChaosEnvironment) => {
  const pages: (readonly string[])[] = []
  const unexpected: string[] = []
  const figures = { pages: 0, acknowledged: 0, staleAcknowledgments: 0, failedRequests: 0 }
  /** Sends a request. Returns undefined if the connection failed or the response was a 5xx. */
  const tryRequest = async (method: string, path = '', body?: object): Promise<{ status: number; body: unknown } | undefined> => {
    try {
      const response = await fetch(`${environment.nextInstanceUrl()}/v1/consumers/${environment.runId}${path}`, {
        method,
        headers: { Authorization: `Bearer ${environment.secret}`, 'Content-Type': 'application/json' },
        ...(body && { body: JSON.stringify(body) }),
        signal: AbortSignal.timeout(20_000),
      })
      const result = { status: response.status, body: (await response.json()) as unknown }
      if (result.status < 500) {
        return result
      }
    } catch {
      // The instance was killed, so the request may or may not have taken effect.
    }
    figures.failedRequests += 1
    await delay(50)
    return undefined
  }
  const requestWithRetry = async (...args: Parameters<typeof tryRequest>): Promise<{ status: number; body: unknown }> => {
    for (;;) {
      const response = await tryRequest(...args)
      if (response) {
        return response
      }
    }
  }
  const fetchPage = async (query: string): Promise<Page | undefined> => {
    const response = await tryRequest('GET', `/events?${query}`)
    if (!response) {
      return undefined
    }
    if (response.status !== 200) {
      unexpected.push(`unexpected response to a page request: ${JSON.stringify(response)}`)
      return undefined
    }
    const page = response.body as Page
    if (page.events.length > 0) {
      pages.push(page.events.map(({ id }) => id))
    }
    figures.pages += 1
    return page
  }
  const acknowledge = async (cursor: string): Promise<void> => {
    const response = await tryRequest('POST', '/ack', { cursor })
    if (response?.status === 200) {
      figures.acknowledged += 1
    } else if ((response?.body as { type?: string } | undefined)?.type === '/problems/ack-backwards') {
      figures.staleAcknowledgments += 1
    } else if (response) {
      unexpected.push(`unexpected response to an acknowledgment: ${JSON.stringify(response)}`)
    }
  }
  return {
    unexpected,
    figures,
    register: () => requestWithRetry('PUT', '', { from: 'now' }),
    getStatus: async () => (await requestWithRetry('GET')).body as { lag: number },
    /** Reads pages until `shouldStop` returns true, and randomly acknowledges all, part, or none of each page. */
    read: async (random: () => number, shouldStop: () => boolean): Promise<void> => {
      while (!shouldStop()) {
        const page = await fetchPage(`limit=${1 + Math.floor(random() * 40)}&wait=1`)
        await delay(30 * random())
        if (!page || random() < 0.2) {
          continue
        }
        const randomEvent = page.events[Math.floor(random() * page.events.length)]
        await acknowledge(randomEvent && random() < 0.3 ? randomEvent.cursor : page.cursor)
      }
    },
    drain: async (): Promise<void> => {
      for (;;) {
        const page = await fetchPage('limit=500')
        if (!page) {
          continue
        }
        await acknowledge(page.cursor)
        if (page.events.length === 0) {
          return
        }
      }
    },
    /** Reports events that were never delivered and pages that are not a contiguous range of the ledger. */
    findDeliveryErrors: (ledger: readonly string[]): string[] => {
      const indexById = new Map(ledger.map((id, index) => [id, index]))
      const deliveredIds = new Set(pages.flat())
      const pagesWithGaps = pages.filter((ids) => ids.some((id, index) => indexById.get(id) !== indexById.get(ids[0]!)! + index))
      return [
        ...ledger.flatMap((id, index) => (deliveredIds.has(id) ? [] : [`event ${index} was never delivered`])).slice(0, 5),
        ...pagesWithGaps.slice(0, 5).map((ids) => `a page of ${ids.length} events is not a contiguous range of the ledger`),
      ]
    },
  }
}

const sendCallbacks = async (environment: ChaosEnvironment, worker: number, shouldStop: () => boolean): Promise<void> => {
  const { sendCallback } = createChaosClients(environment)
  for (let n = 0; !shouldStop(); n += 1) {
    const RoomInfo = { RoomId: `${environment.runId}-${worker}-${n % 5}`, RoomName: `name ${n}` }
    await sendCallback({ CallbackCommand: 'Live.CallbackAfterUpdateRoomInfo', EventTime: Date.now(), RoomInfo } as {
      CallbackCommand: string
    })
    await delay(5)
  }
}
