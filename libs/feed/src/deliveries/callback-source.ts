import { bisectStream, type EventStore, type RecordedEvent } from '#store'
import { isBeforeHook, type CallbackEvidence, type CallbackRequest } from '#room'
import type { DeliveryItem, DeliverySource } from './delivery-source.js'

/** A callback as it is passed on. */
export interface ForwardedCallback extends Pick<CallbackRequest, 'query' | 'headers'> {
  /** As received, still compressed if it was. */
  readonly body: string | Uint8Array
}

/** The time of recording goes with it: a room that was erased, or is not kept any longer, has another stream. */
export const toCallbackCursor = ({ stream, revision, metadata }: Pick<RecordedEvent, 'stream' | 'revision' | 'metadata'>): string =>
  `${Date.parse(String(metadata['recordedAt']))}.${revision}@${stream}`
/** A callback as people see it: without the time. */
export const toDisplayCursor = (cursor: string): string => cursor.replace(/^\d+\.(?=\d+@)/, '')

/** @returns undefined if it is not a cursor of a callback. Shown cursors, and those of earlier releases, have no time */
const readCursor = (cursor: string) => {
  const [, time, revision, stream] = /^(?:(\d{1,15})\.)?(\d{1,15})@(.+)$/s.exec(cursor) ?? []
  return stream === undefined
    ? undefined
    : { stream, revision: Number(revision), recordedAt: time === undefined ? undefined : Number(time) }
}
/** The cursor before the first callback. */
export const callbackStartCursor = 'start'

export interface CallbackSourceDeps {
  readonly store: EventStore
  /** Streams that hold callbacks. */
  readonly prefixes: readonly string[]
  /** Finds the place before everything that was recorded at a time or later (RFC 3339). */
  readonly since: (time: string) => Promise<{ readonly position: bigint }>
}

/** The event that a cursor names; undefined if the ledger does not hold it. */
export const readEventAtCursor = async (store: EventStore, cursor: string): Promise<RecordedEvent | undefined> => {
  const named = readCursor(cursor)
  return named && (await Array.fromAsync(store.readStream(named.stream, { from: named.revision, limit: 1 })))[0]
}

/** @returns position of what a cursor names, or of something before it; undefined if the ledger does not hold it */
export const locateCallback = async ({ store, since }: CallbackSourceDeps, cursor: string): Promise<bigint | undefined> => {
  if (cursor === callbackStartCursor) {
    return -1n
  }
  const event = await readEventAtCursor(store, cursor)
  if (event) {
    return event.position
  }
  const recordedAt = readCursor(cursor)?.recordedAt
  return recordedAt === undefined ? undefined : (await since(new Date(recordedAt).toISOString())).position
}

/** The recorded callbacks, with the query and headers of each. Each stream is a lane. */
export const createCallbackSource = (callbacks: CallbackSourceDeps): DeliverySource<ForwardedCallback> => {
  const { store, prefixes } = callbacks
  let last = { cursor: callbackStartCursor, position: -1n }
  const locate = async (cursor: string): Promise<bigint> => {
    if (cursor === last.cursor) {
      return last.position
    }
    const position = await locateCallback(callbacks, cursor)
    if (position === undefined) {
      throw new Error(`the ledger does not hold ${cursor}`)
    }
    return position
  }
  /** @returns revision of the first event of a lane after a cursor */
  const behind = async (lane: string, after: string): Promise<number> => {
    const { stream, revision } = readCursor(after) ?? {}
    if (stream === lane) {
      return revision! + 1
    }
    const position = await locate(after)
    return bisectStream(store, lane, (event) => event.position <= position)
  }
  /** Skips events that are not forwarded, so that an empty answer means the end of the lane. */
  const readLane = async (lane: string, after: string, limit: number) => {
    let from = await behind(lane, after)
    for (;;) {
      const events = await Array.fromAsync(store.readStream(lane, { from, limit }))
      const items = events.flatMap(toItem)
      if (items.length > 0 || events.length < limit) {
        return { items, cursor: events.length > 0 ? toCallbackCursor(events.at(-1)!) : after }
      }
      from += events.length
    }
  }
  /** @returns whether there is a new event */
  const wait = async (after: bigint, ms: number, signal: AbortSignal): Promise<boolean> => {
    const ended = AbortSignal.any([signal, AbortSignal.timeout(ms)])
    for await (const { events } of store.follow({ after, prefixes, signal: ended })) {
      if (events.length > 0) {
        return true
      }
    }
    return false
  }
  return {
    read: async ({ after, lane, limit, waitMs, signal }) => {
      if (lane !== undefined) {
        return readLane(lane, after, limit)
      }
      const position = await locate(after)
      const read = () => Array.fromAsync(store.readAll({ after: position, prefixes, limit }))
      let events = await read()
      if (events.length === 0 && waitMs > 0 && (await wait(position, waitMs, signal))) {
        events = await read()
      }
      const reached = events.at(-1)
      if (reached) {
        last = { cursor: toCallbackCursor(reached), position: reached.position }
      }
      return { items: events.flatMap(toItem), cursor: reached ? last.cursor : after }
    },
  }
}

const toItem = (event: RecordedEvent): readonly DeliveryItem<ForwardedCallback>[] => {
  const { request, body, command } = (event.metadata['callback'] ?? {}) as Partial<CallbackEvidence>
  if (!request || body === undefined || command === undefined) {
    return []
  }
  // Earlier releases stored before-hooks with their request. Sending one again would charge for a gift twice.
  if (isBeforeHook(command, body)) {
    return []
  }
  const { packed, ...came } = request
  const payload = { ...came, body: packed === undefined ? body : Buffer.from(packed, 'base64') }
  return [{ lane: event.stream, revision: event.revision, cursor: toCallbackCursor(event), payload }]
}
