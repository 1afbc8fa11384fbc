import { setTimeout as delay } from 'node:timers/promises'
import { openSse, SseRejectedError, type SseConnection } from '../../support/clients/sse-client.js'

/** An event as a feed reader received it. */
export interface ReceivedFeedEvent {
  /** The cursor for resuming after this event. */
  readonly cursor: string
  readonly eventId: string
  readonly type: string
  readonly roomId: string
  readonly revision: number
  /** Milliseconds between recording the event and receiving it. */
  readonly latencyMs: number
}

export interface FeedReader {
  readonly received: readonly ReceivedFeedEvent[]
  /** The number of connections, deliberate disconnects, and disconnects in the middle of an event. */
  readonly figures: { readonly connections: number; readonly disconnects: number; readonly midEventDisconnects: number }
  /** A description of each unexpected response or event. */
  readonly unexpected: readonly string[]
  stop(): Promise<void>
}

export interface Subscriber extends FeedReader {
  /** Resumes reading after the subscriber paused at `pauseAfter`. */
  resume(): void
  /** Drops the connection and reconnects. */
  reconnect(): void
}

export interface ReaderOptions {
  /** Returns the current URL of the service. */
  readonly service: () => string
  readonly secret: string
  /** The query parameters: `after` and any filters. */
  readonly query: Readonly<Record<string, string>>
  /** The subscriber stops reading after this many events. */
  readonly pauseAfter?: number
}

/** When to drop a connection: after `bytes` bytes or `ms` milliseconds, whichever comes first. */
export interface DisconnectPlan {
  readonly bytes: number
  readonly ms: number
}

interface CloudEvent {
  readonly id: string
  readonly type: string
  readonly subject: string
  readonly revision: number | string
  readonly cursor: string
  readonly recordedtime: string
}

const toReceivedEvent = ({ id, type, subject, revision, cursor, recordedtime }: CloudEvent): ReceivedFeedEvent => ({
  cursor,
  eventId: id,
  type: type.replace(/^room-ledger\./, ''),
  roomId: subject,
  revision: Number(revision),
  latencyMs: Date.now() - Date.parse(recordedtime),
})

/** The retry delay while the service is down. It is short, because more reconnects exercise more cases. */
const retryDelayMs = 50

/**
 * Subscribes to the feed at `query.after`, and reconnects with the last event ID whenever the connection ends.
 * @param nextDisconnect decides when to drop each connection. If it returns undefined, the connection stays open.
 */
export const subscribe = (
  { service, secret, query, pauseAfter = Infinity }: ReaderOptions,
  nextDisconnect: () => DisconnectPlan | undefined = () => undefined,
): Subscriber => {
  const received: ReceivedFeedEvent[] = []
  const unexpected: string[] = []
  const figures = { connections: 0, disconnects: 0, midEventDisconnects: 0 }
  let lastEventId: string | undefined
  let connection: SseConnection | undefined
  const abortController = new AbortController()
  let pauseAt = pauseAfter

  const open = (plan: DisconnectPlan | undefined) =>
    openSse(`${service()}/v1/events/stream?${new URLSearchParams(query)}`, {
      headers: { Authorization: `Bearer ${secret}` },
      lastEventId,
      disconnectAfterBytes: plan?.bytes,
      onMessage: ({ id, event, data }) => {
        const cloudEvent = JSON.parse(data) as CloudEvent
        if (id !== cloudEvent.cursor || event !== cloudEvent.type) {
          unexpected.push(`the SSE message ${event} ${id} contains a different event: ${cloudEvent.type} ${cloudEvent.cursor}`)
        }
        received.push(toReceivedEvent(cloudEvent))
        if (received.length >= pauseAt) {
          connection?.stopReading()
        }
      },
    })
  let plan: DisconnectPlan | undefined
  const readOnce = async (): Promise<void> => {
    // Keep the same disconnect plan until a connection succeeds.
    plan ??= nextDisconnect()
    connection = await open(plan)
    figures.connections += 1
    if (abortController.signal.aborted) {
      connection.disconnect()
    }
    const timer = plan && setTimeout(connection.disconnect, plan.ms)
    await connection.ended
    clearTimeout(timer)
    if (plan) {
      figures.disconnects += 1
    }
    plan = undefined
    if (connection.endedMidEvent()) {
      figures.midEventDisconnects += 1
    }
    lastEventId = connection.lastEventId()
  }
  const readLoop = (async () => {
    while (!abortController.signal.aborted) {
      try {
        await readOnce()
      } catch (error) {
        if (error instanceof SseRejectedError && error.status !== 503) {
          return void unexpected.push(error.message)
        }
        await delay(retryDelayMs)
      }
    }
  })()
  const resume = (): void => {
    pauseAt = Infinity
    connection?.resumeReading()
  }
  return {
    received,
    unexpected,
    figures,
    resume,
    reconnect: () => {
      resume()
      connection?.disconnect()
    },
    stop: async () => {
      abortController.abort()
      connection?.disconnect()
      await readLoop
    },
  }
}

/**
 * Reads the feed page by page, with long polling.
 * @param nextDisconnect works as in `subscribe`, except that `bytes` is used as the page limit
 */
export const pollFeedPages = ({ service, secret, query }: ReaderOptions, nextDisconnect: () => DisconnectPlan | undefined): FeedReader => {
  const received: ReceivedFeedEvent[] = []
  const unexpected: string[] = []
  const figures = { connections: 0, disconnects: 0, midEventDisconnects: 0 }
  const abortController = new AbortController()
  let after = query['after'] ?? 'start'

  const readOnce = async (): Promise<boolean> => {
    const plan = nextDisconnect()
    const search = new URLSearchParams({ ...query, after, wait: '5', limit: String(plan ? plan.bytes : 100) })
    const signal = AbortSignal.any([abortController.signal, AbortSignal.timeout(Math.ceil(plan?.ms ?? 20_000))])
    figures.connections += 1
    const response = await fetch(`${service()}/v1/events?${search}`, { headers: { Authorization: `Bearer ${secret}` }, signal })
    const text = await response.text()
    if (response.status === 503) {
      throw new Error('The service is not ready.')
    }
    if (!response.ok) {
      unexpected.push(`the request for the page after ${after} failed: ${response.status} ${text}`)
      return false
    }
    const { events, cursor } = JSON.parse(text) as { events: readonly CloudEvent[]; cursor: string }
    received.push(...events.map(toReceivedEvent))
    after = cursor
    return true
  }
  const readLoop = (async () => {
    while (!abortController.signal.aborted) {
      try {
        if (!(await readOnce())) {
          return
        }
      } catch (error) {
        if ((error as Error).name === 'TimeoutError') {
          figures.disconnects += 1
        }
        await delay(retryDelayMs)
      }
    }
  })()
  return {
    received,
    unexpected,
    figures,
    stop: async () => {
      abortController.abort()
      await readLoop
    },
  }
}

/** Reads every page from a cursor to the end of the feed. */
export const readAllFeedPages = async ({ service, secret, query }: ReaderOptions): Promise<readonly ReceivedFeedEvent[]> => {
  const received: ReceivedFeedEvent[] = []
  for (let after = query['after'] ?? 'start'; ;) {
    const response = await fetch(`${service()}/v1/events?${new URLSearchParams({ ...query, after, limit: '500' })}`, {
      headers: { Authorization: `Bearer ${secret}` },
    })
    const text = await response.text()
    if (!response.ok) {
      throw new Error(`the request for the page after ${after} failed: ${response.status} ${text}`)
    }
    const { events, cursor } = JSON.parse(text) as { events: readonly CloudEvent[]; cursor: string }
    if (events.length === 0) {
      return received
    }
    received.push(...events.map(toReceivedEvent))
    after = cursor
  }
}
