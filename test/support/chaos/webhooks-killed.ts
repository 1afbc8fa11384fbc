import { setTimeout as delay } from 'node:timers/promises'
import { createSeededRandom } from '../../double/seeded-random.js'
import { openTestStore, readLogOf } from '../test-store.js'
import { createChaosClients } from './clients.js'
import { createChaosEnvironment, type ChaosEnvironment } from './environment.js'
import { startKillableInstances } from './killable-instances.js'
import { receiverFailureModes, startWebhookReceiver } from './webhook-receivers.js'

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

const lanes = 16
const roomsEach = 10

/** Delivers webhooks to receivers that fail in different ways, while events arrive and service instances are killed. */
export const runWebhookKillScenario = async ({ seed, events, receivers: count, kills, timeoutMs }: WebhookKillOptions) => {
  const field = await createChaosEnvironment()
  const store = await openTestStore(field.folder)
  const instances = await startKillableInstances(field, store.url, { DELIVERY_ALLOW: '127.0.0.1' })
  const said: string[] = []
  const receivers = await Promise.all(
    Array.from({ length: count }, (_, index) =>
      startWebhookReceiver(receiverFailureModes[index] ?? 'none', createSeededRandom(seed + index)),
    ),
  )
  let greatestMb = 0
  const measuring = setInterval(() => (greatestMb = Math.max(greatestMb, instances.residentMb())), 500)
  try {
    const { ask, askAll } = webhooksOf(field, count)
    for (const [index, receiver] of receivers.entries()) {
      const batch = index % 2 === 0 ? {} : { batch: 100 }
      const { secret } = (await ask('PUT', `${field.run}-${index}`, { url: receiver.url, from: 'now', ...batch })) as { secret: string }
      receiver.expect(secret)
    }
    const before = (await readLogOf(store.url, 'room-')).length

    const { callback } = createChaosClients(field)
    const begun = performance.now()
    const secondsSoFar = () => Math.round((performance.now() - begun) / 1000)
    let sent = 0
    const tell = async (_: unknown, lane: number): Promise<void> => {
      while (sent < events) {
        const n = (sent += 1)
        const RoomInfo = { RoomId: `${field.run}-${lane}-${n % roomsEach}`, RoomName: `name ${n}` }
        const body = { CallbackCommand: 'Live.CallbackAfterUpdateRoomInfo', EventTime: Date.now(), RoomInfo }
        if (!(await callback(body))) {
          said.push('a callback was never acknowledged')
        }
      }
    }
    const telling = Promise.all(Array.from({ length: lanes }, tell))
    for (let kill = 0; kill < kills; kill += 1) {
      const enough = ((kill + 0.5) * events) / kills
      for (const isTime = () => sent >= enough; !isTime();) {
        await delay(20)
      }
      await instances.killNext()
    }
    await telling

    const secondsUntilRepair = secondsSoFar()
    for (const receiver of receivers) {
      receiver.repair()
    }
    await askAll('POST', '/resume')
    const ledger = (await readLogOf(store.url, 'room-')).slice(before)
    const ends = new Map(ledger.map(({ stream, revision }) => [stream.slice('room-'.length), revision]))
    const left = () =>
      receivers.flatMap(({ ailment, rooms }, index) => {
        const missing = [...ends].filter(([room, revision]) => rooms.get(room) !== revision).length
        return missing > 0 ? [`receiver ${index} (${ailment}) lacks events of ${missing} of ${ends.size} rooms`] : []
      })
    for (const deadline = Date.now() + timeoutMs; left().length > 0 && Date.now() < deadline;) {
      await delay(100)
    }
    const secondsUntilAllArrived = secondsSoFar()
    // Delete the webhooks, because later tests may reuse a real server.
    await askAll('DELETE')
    const sum = (name: 'requests' | 'taken' | 'again') => receivers.reduce((all, { figures }) => all + figures[name], 0)
    return {
      violations: [...said, ...instances.complaints(), ...left(), ...receivers.flatMap(({ violations }) => violations)],
      figures: {
        events: ledger.length,
        kills,
        requests: sum('requests'),
        taken: sum('taken'),
        again: sum('again'),
        secondsUntilRepair,
        secondsUntilAllArrived,
        greatestMb,
      },
    }
  } finally {
    clearInterval(measuring)
    await instances.end()
    await Promise.all(receivers.map((one) => one.close()))
    await field.close()
    await store.close()
  }
}

const webhooksOf = (field: ChaosEnvironment, count: number) => {
  /** Retries the request up to 50 times until an instance responds successfully. */
  const ask = async (method: string, path: string, body?: object): Promise<unknown> => {
    for (let tries = 0; ; tries += 1) {
      const answer = await fetch(`${field.next()}/v1/webhooks/${path}`, {
        method,
        headers: { Authorization: `Bearer ${field.secret}`, ...(body && { 'Content-Type': 'application/json' }) },
        ...(body && { body: JSON.stringify(body) }),
        signal: AbortSignal.timeout(20_000),
      }).catch(() => undefined)
      if (answer?.ok) {
        return answer.status === 204 ? undefined : answer.json()
      }
      if (tries === 50) {
        throw new Error(`${method} ${path}: ${answer ? await answer.text() : 'no answer'}`)
      }
      await delay(100)
    }
  }
  return {
    ask,
    askAll: async (method: string, path = ''): Promise<void> => {
      for (let index = 0; index < count; index += 1) {
        await ask(method, `${field.run}-${index}${path}`)
      }
    },
  }
}
