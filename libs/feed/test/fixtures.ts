import { randomUUID } from 'node:crypto'
import type { EventStore, EventToAppend } from '#store'
import type { Feed, FeedFilter, FeedLocation } from '../src/index.js'

/** Builds a stored event with only the fields that the feed needs. */
export const buildEvent = (type = 'OwnerChanged', overrides: { id?: string; data?: EventToAppend['data'] } = {}): EventToAppend => ({
  id: overrides.id ?? randomUUID(),
  type,
  data: overrides.data ?? { roomId: 'a', to: 'bob' },
  metadata: {
    schema: 1,
    occurredAt: '2026-03-26T17:29:16.000Z',
    recordedAt: '2026-03-26T17:29:16.100Z',
    source: 'callback',
    timeSource: 'eventTime',
    salt: 'c2FsdA==',
    actor: { kind: 'account', id: 'bob' },
    sdkAppId: 1400000000,
    life: 1,
    callback: { command: 'Live.CallbackAfterChangeOwner', receivedFrom: '127.0.0.1', bodySha256: '', body: '{}' },
  },
})

export const appendEvents = async (store: EventStore, stream: string, ...events: readonly EventToAppend[]): Promise<void> => {
  await store.append(stream, events, 'any')
}

export const locateOrThrow = async (feed: Feed, cursor: string): Promise<FeedLocation> => {
  const located = await feed.locate(cursor)
  if (!located.ok) {
    throw new Error(`no such place: ${located.problem}`)
  }
  return located.place
}

export interface ReceivedSseEvent {
  readonly id: string
  readonly event: string
  readonly data: { readonly id: string; readonly cursor: string; readonly subject: string; readonly [name: string]: unknown }
}

/** Parses server-sent events as a browser would, skipping blocks that have no data. */
export const parseStream = (text: string): ReceivedSseEvent[] =>
  text
    .split('\n\n')
    .map((block) => Object.fromEntries(block.split('\n').map((line) => line.split(/: (.*)/s).slice(0, 2))) as Record<string, string>)
    .filter(({ data }) => data !== undefined)
    .map(({ id, event, data }) => ({ id: id!, event: event!, data: JSON.parse(data!) as ReceivedSseEvent['data'] }))

/** Streams the feed until `count` events have arrived. */
export const takeStreamedEvents = async (
  feed: Feed,
  from: FeedLocation,
  filter: FeedFilter,
  count: number,
): Promise<ReceivedSseEvent[]> => {
  const abortController = new AbortController()
  let text = ''
  if (count === 0) {
    return []
  }
  for await (const bytes of feed.follow({ from, filter, signal: abortController.signal })) {
    text += bytes.toString()
    if (parseStream(text).length >= count) {
      break
    }
  }
  abortController.abort()
  return parseStream(text)
}

/** Reads pages until it receives an empty page. */
export const readPages = async (feed: Feed, from: FeedLocation, filter: FeedFilter, limit: number): Promise<ReceivedSseEvent['data'][]> => {
  const events: ReceivedSseEvent['data'][] = []
  for (let location = from; ;) {
    const page = await feed.readPage({ from: location, filter, limit, waitMs: 0, signal: new AbortController().signal })
    if (page.events.length === 0) {
      return events
    }
    events.push(...page.events.map((text) => JSON.parse(text) as ReceivedSseEvent['data']))
    location = await locateOrThrow(feed, page.place.cursor)
  }
}
