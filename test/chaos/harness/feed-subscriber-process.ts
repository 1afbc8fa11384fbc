// A child process that runs many feed subscribers. It sends one reply to each message from its parent.
import { connect, type Socket } from 'node:net'
import { createSseParser } from '../../support/clients/sse-parser.js'
import { countEvents } from '../checks/feed-count.js'

export interface ConnectMessage {
  readonly connect: { readonly url: string; readonly secret: string; readonly subscribers: number; readonly sampleEvery: number }
}
export interface MeasureMessage {
  /** `sentAt` maps each callback's number to the time it was sent, in milliseconds since the Unix epoch. */
  readonly measure: { readonly sentAt: ReadonlyMap<number, number>; readonly startedAt: number; readonly timeoutMs: number }
}
export interface DeliveryMeasurement {
  /** The callback numbers in delivery order. */
  readonly order: readonly number[]
  /** A description of each delivery error. */
  readonly errors: readonly string[]
  readonly p50: number
  readonly p99: number
  readonly max: number
}
export type SubscriberPoolMessage = ConnectMessage | MeasureMessage | { readonly disconnect: true }

interface Subscriber {
  readonly socket: Socket
  received: number
  /** A flat list of pairs, one for each read that contained events: the running event count and the arrival time. */
  readonly arrivals: number[]
  /** The timestamps of the events received. Only sampled subscribers record them. */
  readonly times?: string[]
}

let subscribers: Subscriber[] = []

const now = (): number => performance.timeOrigin + performance.now()

const subscribe = ({ url, secret, sampleEvery }: ConnectMessage['connect'], index: number): Promise<Subscriber> => {
  const { hostname, port, host, pathname, search } = new URL(url)
  const socket = connect(Number(port), hostname)
  const times = index % sampleEvery === 0 ? ([] as string[]) : undefined
  const subscriber: Subscriber = { socket, received: 0, arrivals: [], ...(times && { times }) }
  const parser = createSseParser({ lastEventId: undefined, onMessage: ({ data }) => void times?.push(JSON.parse(data).time) })
  return new Promise((resolve, reject) => {
    const scan = countEvents({
      onHead: (status) => (status === 200 ? resolve(subscriber) : reject(new Error(`The stream responded with status ${status}`))),
      ...(times && { onText: parser.feed }),
    })
    socket.on('data', (chunk) => {
      const events = scan(chunk)
      if (events === 0) {
        return
      }
      subscriber.received += events
      subscriber.arrivals.push(subscriber.received, now())
    })
    socket.on('error', reject)
    socket.write(`GET ${pathname}${search} HTTP/1.1\r\nHost: ${host}\r\nAuthorization: Bearer ${secret}\r\n\r\n`)
  })
}

const measure = async ({ sentAt, startedAt, timeoutMs }: MeasureMessage['measure']): Promise<DeliveryMeasurement> => {
  const expected = sentAt.size
  const countIncomplete = () => subscribers.filter(({ received }) => received < expected).length
  for (const deadline = Date.now() + timeoutMs; countIncomplete() > 0 && Date.now() < deadline;) {
    await new Promise((resolve) => setTimeout(resolve, 50))
  }
  const [sample, ...otherSamples] = subscribers.flatMap(({ times }) => (times ? [times] : []))
  const order = sample!.map((time) => Date.parse(time) - startedAt)
  const errors = [
    ...subscribers.flatMap(({ received }, index) =>
      received === expected ? [] : [`subscriber ${index} received ${received} of ${expected} events`],
    ),
    ...otherSamples.flatMap((times, index) =>
      times.join() === sample!.join() ? [] : [`sample ${index + 1} differs from sample 0 in its events or their order`],
    ),
  ].slice(0, 10)
  const latencies = new Float64Array(subscribers.reduce((sum, { received }) => sum + received, 0))
  let latencyCount = 0
  for (const { arrivals } of subscribers) {
    for (let pairIndex = 0, event = 0; pairIndex < arrivals.length; pairIndex += 2) {
      for (; event < arrivals[pairIndex]!; event += 1) {
        latencies[latencyCount++] = arrivals[pairIndex + 1]! - (sentAt.get(order[event]!) ?? Number.NaN)
      }
    }
  }
  latencies.sort()
  const percentile = (fraction: number) => latencies[Math.floor((latencies.length - 1) * fraction)] ?? Infinity
  for (const subscriber of subscribers) {
    subscriber.received = 0
    subscriber.arrivals.length = 0
    if (subscriber.times) {
      subscriber.times.length = 0
    }
  }
  return { order, errors, p50: percentile(0.5), p99: percentile(0.99), max: percentile(1) }
}

const handleMessage = async (message: SubscriberPoolMessage): Promise<DeliveryMeasurement | 'done'> => {
  if ('measure' in message) {
    return measure(message.measure)
  }
  for (const { socket } of subscribers) {
    socket.destroy()
  }
  subscribers = []
  if (!('connect' in message)) {
    return 'done'
  }
  for (let from = 0; from < message.connect.subscribers; from += 50) {
    const batch = Array.from({ length: Math.min(50, message.connect.subscribers - from) }, (_, index) =>
      subscribe(message.connect, from + index),
    )
    subscribers.push(...(await Promise.all(batch)))
  }
  return 'done'
}

process.on('message', (message: SubscriberPoolMessage) => {
  handleMessage(message).then(
    (reply) => process.send!(reply),
    (error: unknown) => process.send!({ failed: String(error) }),
  )
})
process.on('disconnect', () => process.exit(0))
