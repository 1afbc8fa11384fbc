import { maxInstanceSkewMs, readEventAt, type EventLog, type RecordedEvent } from '#store'
import { getForwardingKey, isBeforeHook, type CallbackEvidence, type CallbackRequest } from '#room'
import { readStreamsAfter, type StreamReadStart } from '../../read-streams.js'
import { maxBytesPerPage, type DeliveryItem, type DeliverySource } from '../engine/delivery-source.js'
import { listTargetNames, type TargetIdentity } from './forward-target.js'
import { getStreamsOfLane, toLanePosition } from '../engine/lanes.js'

/** The parts of a vendor callback that are sent to a forwarding target. */
export interface ForwardedCallback extends Pick<CallbackRequest, 'query' | 'headers' | 'isVerified'> {
  /** The body as received. A compressed body stays compressed. */
  readonly body: string | Uint8Array
}

export interface StoredCallback extends ForwardedCallback {
  /** See `getForwardingKey`. */
  readonly key: string
}

export const toForwardedCallback = ({ query, headers, isVerified, packed }: CallbackRequest, body: string): ForwardedCallback => ({
  query,
  headers,
  isVerified,
  body: packed === undefined ? body : Buffer.from(packed, 'base64'),
})

/**
 * Builds the cursor for a stored callback. The cursor includes the recording time as a fallback, because an erasure or the retention
 * policy can move a room's events to a different stream.
 */
export const toCallbackCursor = ({
  stream,
  revision,
  metadata,
  foreign,
}: Pick<RecordedEvent, 'stream' | 'revision' | 'metadata' | 'foreign'>): string =>
  `${foreign === undefined ? Date.parse(String(metadata['recordedAt'])) : 0}.${revision}@${stream}`

/** Removes the time from a callback cursor. This shorter form is shown to users. */
export const toDisplayCursor = (cursor: string): string => cursor.replace(/^\d+\.(?=\d+@)/, '')

/** Parses a callback cursor, or returns undefined if it is invalid. User-facing and legacy cursors do not include a time. */
const parseCursor = (cursor: string) => {
  const [, time, revision, stream] = /^(?:(\d{1,15})\.)?(\d{1,15})@(.+)$/s.exec(cursor) ?? []
  if (stream === undefined) {
    return undefined
  }
  return { stream, revision: Number(revision), recordedAt: time === undefined ? undefined : Number(time) }
}

/** The cursor before the first callback. */
export const callbackStartCursor = 'start'

export interface CallbackSourceDeps {
  readonly store: EventLog
  /** The prefixes of the streams that contain callbacks. */
  readonly prefixes: readonly string[]
  /** Returns a log position to start reading from, so that the read includes every event recorded at or after the given RFC 3339 time. */
  readonly since: (time: string) => Promise<{ readonly position: bigint }>
}

/** Returns the event that a callback cursor identifies, or undefined if it is not in the ledger. */
export const readEventAtCursor = async (store: EventLog, cursor: string): Promise<RecordedEvent | undefined> => {
  const parsed = parseCursor(cursor)
  const event = parsed && (await readEventAt(store.raw, parsed.stream, parsed.revision))
  return event === 'scavenged' ? undefined : event
}

const getRecordedAt = ({ metadata }: RecordedEvent): number => Date.parse(String(metadata['recordedAt']))

/**
 * Resolves a callback cursor to a log position. If the event is no longer in its stream, it is searched for by the cursor's time, with
 * an earlier position as the fallback. Returns undefined if the event is missing and the cursor has no time.
 */
export const resolveCallbackCursor = async ({ store, since }: CallbackSourceDeps, cursor: string): Promise<bigint | undefined> => {
  if (cursor === callbackStartCursor) {
    return -1n
  }
  const { recordedAt, revision } = parseCursor(cursor) ?? {}
  // A room that was created again has another event at the same revision.
  const event = await readEventAtCursor(store, cursor)
  if (recordedAt === undefined || (event && (recordedAt === 0 || getRecordedAt(event) === recordedAt))) {
    return event?.position
  }
  const { position } = await since(new Date(recordedAt).toISOString())
  for await (const moved of store.readAll({ after: position })) {
    if (getRecordedAt(moved) > recordedAt + maxInstanceSkewMs) {
      break
    }
    if (getRecordedAt(moved) === recordedAt && moved.revision === revision) {
      return moved.position
    }
  }
  return position
}

/**
 * Creates a delivery source that reads stored callbacks with their original query string and headers. The callbacks of each room or stream
 * are delivered in order.
 * @param target Leaves out the callbacks that this target accepted from the inbox.
 */
export const createCallbackSource = (deps: CallbackSourceDeps, target?: TargetIdentity): DeliverySource<StoredCallback> => {
  const { store, prefixes } = deps
  let lastRead = { cursor: callbackStartCursor, position: -1n }
  const locate = async (cursor: string): Promise<bigint> => {
    if (cursor === lastRead.cursor) {
      return lastRead.position
    }
    const position = await resolveCallbackCursor(deps, cursor)
    if (position === undefined) {
      throw new Error(`Callback ${cursor} is not in the ledger`)
    }
    return position
  }
  /**
   * Reads the callbacks of one delivery queue (lane). Events that are not forwarded are skipped, so an empty result always means the end
   * of the queue.
   */
  const readLane = async (lane: string, after: string, limit: number) => {
    let start: StreamReadStart = { position: await locate(after), event: parseCursor(after) }
    for (;;) {
      const { items, lastEvent, eventCount } = await collectPage(readStreamsAfter(store, getStreamsOfLane(lane), start, limit), target)
      if (!lastEvent || items.length > 0 || eventCount < limit) {
        return { items, cursor: lastEvent ? toCallbackCursor(lastEvent) : after }
      }
      start = { position: lastEvent.position, event: lastEvent }
    }
  }
  /** Returns true if a new event arrives before the timeout. */
  const waitForEvent = async (after: bigint, timeoutMs: number, signal: AbortSignal): Promise<boolean> => {
    const waitSignal = AbortSignal.any([signal, AbortSignal.timeout(timeoutMs)])
    for await (const { events } of store.follow({ after, prefixes, signal: waitSignal })) {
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
      const readPage = () => collectPage(store.readAll({ after: position, prefixes, limit }), target)
      let page = await readPage()
      if (!page.lastEvent && waitMs > 0 && (await waitForEvent(position, waitMs, signal))) {
        page = await readPage()
      }
      const { items, lastEvent } = page
      if (lastEvent) {
        lastRead = { cursor: toCallbackCursor(lastEvent), position: lastEvent.position }
      } else {
        lastRead = { cursor: after, position }
      }
      return { items, cursor: lastEvent ? lastRead.cursor : after }
    },
  }
}

/** Converts events to delivery items, and ends the read once the items fill a page. */
const collectPage = async (events: AsyncIterable<RecordedEvent>, target: TargetIdentity | undefined) => {
  const items: DeliveryItem<StoredCallback>[] = []
  let lastEvent: RecordedEvent | undefined
  let eventCount = 0
  let bytes = 0
  for await (const event of events) {
    lastEvent = event
    eventCount += 1
    for (const item of toItems(event, target)) {
      items.push(item)
      bytes += item.size
    }
    if (bytes >= maxBytesPerPage) {
      break
    }
  }
  return { items, lastEvent, eventCount }
}

/** Returns the event's delivery item in an array. The array is empty if the event has no callback to forward. */
const toItems = (event: RecordedEvent, target: TargetIdentity | undefined): readonly DeliveryItem<StoredCallback>[] => {
  const evidence = (event.metadata['callback'] ?? {}) as Partial<CallbackEvidence>
  const { request, body, command, receivedAt } = evidence
  if (!request || body === undefined || command === undefined) {
    return []
  }
  if (target && request.forwardedTo?.some((name) => listTargetNames(target, receivedAt).includes(name))) {
    return []
  }
  // The log may contain approval requests (before-hooks) stored by earlier releases. Never resend them, because the target could charge a
  // user twice for the same gift.
  if (isBeforeHook(command, body)) {
    return []
  }
  const payload = { ...toForwardedCallback(request, body), key: getForwardingKey(evidence as CallbackEvidence) }
  return [{ ...toLanePosition(event), cursor: toCallbackCursor(event), payload, size: payload.body.length }]
}
