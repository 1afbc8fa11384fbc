import { setTimeout as delay } from 'node:timers/promises'
import { openSse, SseRejectedError, type SseConnection } from '../sse-client.js'

/** An event as a feed reader received it. */
export interface ReceivedFeedEvent {
  /** The cursor for resuming after this event. */
  readonly cursor: string
  readonly eventId: string
  readonly type: string
  readonly roomId: string
  readonly revision: number
  /** Milliseconds between recording the event and receiving it. */
  readonly tookMs: number
}

export interface FeedReader {
  readonly taken: readonly ReceivedFeedEvent[]
  /** The number of connections, deliberate disconnects, and disconnects in the middle of an event. */
  readonly figures: { readonly came: number; readonly cut: number; readonly within: number }
  /** A description of each unexpected response or event. */
  readonly strange: readonly string[]
  stop(): Promise<void>
}

export interface Subscriber extends FeedReader {
  /** Resumes reading after the subscriber paused at `stopsAfter`. */
  readOn(): void
  /** Drops the connection and reconnects. */
  hangUp(): void
}

export interface ReaderOptions {
  /** Returns the current URL of the service. */
  readonly service: () => string
  readonly secret: string
  /** The query parameters: `after` and any filters. */
  readonly query: Readonly<Record<string, string>>
  /** The subscriber stops reading after this many events. */
  readonly stopsAfter?: number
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

const takenFrom = ({ id, type, subject, revision, cursor, recordedtime }: CloudEvent): ReceivedFeedEvent => ({
  cursor,
  eventId: id,
  type: type.replace(/^room-ledger\./, ''),
  roomId: subject,
  revision: Number(revision),
  tookMs: Date.now() - Date.parse(recordedtime),
})

/** The retry delay while the service is down. It is short, because more reconnects exercise more cases. */
const pauseMs = 50

/**
 * Subscribes to the feed at `query.after`, and reconnects with the last event ID whenever the connection ends.
 * @param cutNext decides when to drop each connection. If it returns undefined, the connection stays open.
 */
export const subscribe = (
  { service, secret, query, stopsAfter = Infinity }: ReaderOptions,
  cutNext: () => DisconnectPlan | undefined = () => undefined,
): Subscriber => {
  const taken: ReceivedFeedEvent[] = []
  const strange: string[] = []
  const figures = { came: 0, cut: 0, within: 0 }
  let lastEventId: string | undefined
  let line: SseConnection | undefined
  const over = new AbortController()
  let stopsAt = stopsAfter

  const open = (cut: DisconnectPlan | undefined) =>
    openSse(`${service()}/v1/events/stream?${new URLSearchParams(query)}`, {
      headers: { Authorization: `Bearer ${secret}` },
      lastEventId,
      cutAfterBytes: cut?.bytes,
      onMessage: ({ id, event, data }) => {
        const cloudEvent = JSON.parse(data) as CloudEvent
        if (id !== cloudEvent.cursor || event !== cloudEvent.type) {
          strange.push(`${event} ${id} carries ${cloudEvent.type} ${cloudEvent.cursor}`)
        }
        taken.push(takenFrom(cloudEvent))
        if (taken.length >= stopsAt) {
          line?.stopReading()
        }
      },
    })
  let cut: DisconnectPlan | undefined
  const readOnce = async (): Promise<void> => {
    // Keep the same planned cut until a connection succeeds.
    cut ??= cutNext()
    line = await open(cut)
    figures.came += 1
    if (over.signal.aborted) {
      line.cut()
    }
    const timer = cut && setTimeout(line.cut, cut.ms)
    await line.ended
    clearTimeout(timer)
    if (cut) {
      figures.cut += 1
    }
    cut = undefined
    if (line.brokeWithin()) {
      figures.within += 1
    }
    lastEventId = line.lastEventId()
  }
  const done = (async () => {
    while (!over.signal.aborted) {
      try {
        await readOnce()
      } catch (error) {
        if (error instanceof SseRejectedError && error.status !== 503) {
          return void strange.push(error.message)
        }
        await delay(pauseMs)
      }
    }
  })()
  const readOn = (): void => {
    stopsAt = Infinity
    line?.readOn()
  }
  return {
    taken,
    strange,
    figures,
    readOn,
    hangUp: () => {
      readOn()
      line?.cut()
    },
    stop: async () => {
      over.abort()
      line?.cut()
      await done
    },
  }
}

/**
 * Reads the feed page by page, with long polling.
 * @param cutNext works as in `subscribe`, except that `bytes` is used as the page limit
 */
export const pageThrough = ({ service, secret, query }: ReaderOptions, cutNext: () => DisconnectPlan | undefined): FeedReader => {
  const taken: ReceivedFeedEvent[] = []
  const strange: string[] = []
  const figures = { came: 0, cut: 0, within: 0 }
  const over = new AbortController()
  let after = query['after'] ?? 'start'

  const readOnce = async (): Promise<boolean> => {
    const cut = cutNext()
    const search = new URLSearchParams({ ...query, after, wait: '5', limit: String(cut ? cut.bytes : 100) })
    const signal = AbortSignal.any([over.signal, AbortSignal.timeout(Math.ceil(cut?.ms ?? 20_000))])
    figures.came += 1
    const answer = await fetch(`${service()}/v1/events?${search}`, { headers: { Authorization: `Bearer ${secret}` }, signal })
    const text = await answer.text()
    if (answer.status === 503) {
      throw new Error('it is not ready')
    }
    if (!answer.ok) {
      strange.push(`page after ${after}: ${answer.status} ${text}`)
      return false
    }
    const { events, cursor } = JSON.parse(text) as { events: readonly CloudEvent[]; cursor: string }
    taken.push(...events.map(takenFrom))
    after = cursor
    return true
  }
  const done = (async () => {
    while (!over.signal.aborted) {
      try {
        if (!(await readOnce())) {
          return
        }
      } catch (error) {
        if ((error as Error).name === 'TimeoutError') {
          figures.cut += 1
        }
        await delay(pauseMs)
      }
    }
  })()
  return {
    taken,
    strange,
    figures,
    stop: async () => {
      over.abort()
      await done
    },
  }
}

/** Reads every page from a cursor to the end of the feed. */
export const readAllFeedPages = async ({ service, secret, query }: ReaderOptions): Promise<readonly ReceivedFeedEvent[]> => {
  const taken: ReceivedFeedEvent[] = []
  for (let after = query['after'] ?? 'start'; ;) {
    const answer = await fetch(`${service()}/v1/events?${new URLSearchParams({ ...query, after, limit: '500' })}`, {
      headers: { Authorization: `Bearer ${secret}` },
    })
    const text = await answer.text()
    if (!answer.ok) {
      throw new Error(`page after ${after}: ${answer.status} ${text}`)
    }
    const { events, cursor } = JSON.parse(text) as { events: readonly CloudEvent[]; cursor: string }
    if (events.length === 0) {
      return taken
    }
    taken.push(...events.map(takenFrom))
    after = cursor
  }
}
