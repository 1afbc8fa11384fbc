import {
  bisectStream,
  decryptCursor,
  isEncryptedStreamCursor,
  getSaltPrefix,
  loadCursorCipher,
  maxInstanceSkewMs,
  readEventAt,
  readFirstOwnEvent,
  StoreUnavailableError,
  type EventLog,
  type RecordedEvent,
  type CursorCipher,
} from '#store'
import {
  getRoomIdOfStream,
  onAirStreamPrefix,
  parseRoomStreamName,
  perRoomStreamPrefixes,
  roomStreamPrefix,
  toOnAirStreamName,
  toRoomStreamName,
} from '#room'

/**
 * A cursor identifies an event by its revision and recording time, which stay the same in every store and after an erasure. It contains
 * no store position, so it remains valid after a rebuild or a migration. The room ID allows a direct lookup.
 *
 * The encoded form starts with the time and a random number, which always take 24 characters. Clients use this prefix to find their copy
 * of an event after its room has been renamed.
 */
interface Cursor {
  readonly roomId: string
  /** The room's stream or its on-air stream. */
  readonly stream: string
  readonly revision: number
  /** Unix time in milliseconds. */
  readonly recordedAt?: number | undefined
  /**
   * Set only in legacy cursors, which have no timestamp. It contains the prefixes of two event IDs: the ledger's first room event, and the
   * event that the cursor points to.
   */
  readonly ids?: readonly [first: string, event: string] | undefined
}

/** The cursor before the first event. It is also the only cursor of an empty ledger. */
const startCursor = 'start'
/** Resolves to the end of the feed at the time of the request. */
export const nowCursor = 'now'

/** A client leaves a paused node after about 20 s, when its keepalive fails, so such a node lacks only events younger than this. */
const recentCursorMs = 60_000

/** Returns an event's recording time. Returns 0 if another program wrote the event, because the timestamp cannot be trusted then. */
const getRecordedAtMs = ({ metadata, foreign }: RecordedEvent): number =>
  foreign === undefined ? Date.parse(String(metadata['recordedAt'])) : 0

/** The character that marks a cursor as pointing to a room's on-air stream. It is placed before the revision number. */
const onAirMarker = 'a'

const formatCursor = (event: RecordedEvent): string => {
  const random = Buffer.from(getSaltPrefix(event), 'base64').readUInt32BE()
  const streamMarker = event.stream.startsWith(onAirStreamPrefix) ? onAirMarker : ''
  const roomId = getRoomIdOfStream(event.stream) ?? parseRoomStreamName(event.stream)
  return `${getRecordedAtMs(event)}.${String(random).padStart(10, '0')}.${streamMarker}${event.revision}@${roomId}`
}

const parseCursor = (text: string): Cursor | undefined => {
  const [, time, firstIdPrefix, eventIdPrefix, streamMarker, revision, roomId] =
    /^(?:(\d{1,15})\.(?:\d{10}\.)?|([\da-f]{8}|-{8})([\da-f]{8}|-{8}))(a?)(0|[1-9]\d{0,14})@(.+)$/s.exec(text) ?? []
  if (roomId === undefined) {
    return undefined
  }
  const stream = streamMarker === onAirMarker ? toOnAirStreamName(roomId) : toRoomStreamName(roomId)
  const common = { roomId, stream, revision: Number(revision) }
  return time === undefined ? { ...common, ids: [firstIdPrefix!, eventIdPrefix!] } : { ...common, recordedAt: Number(time) }
}

/**
 * Decodes a cursor, or returns undefined if the string is not a cursor. It accepts cursors from every ledger that this process has opened.
 */
export const decodeFeedCursor = (text: string): Cursor | undefined => parseCursor(decryptCursor(text) ?? '')

/** A point in the log, directly after the event that the cursor identifies. */
export interface FeedLocation {
  readonly position: bigint
  readonly cursor: string
}

export const feedStart: FeedLocation = { position: -1n, cursor: startCursor }

export type LocateCursorResult =
  | { readonly ok: true; readonly place: FeedLocation }
  /**
   * - `unreadable`: the string is not a cursor.
   * - `another-ledger`: the cursor was encrypted by another ledger, or refers to another ledger's first event.
   * - `not-in-ledger`: the event is missing, or a different event has its revision. This can happen after a backup is restored.
   */
  | { readonly ok: false; readonly problem: 'unreadable' | 'another-ledger' | 'not-in-ledger' }

const isErased = ({ metadata }: RecordedEvent): boolean => metadata['erasure'] !== undefined

/**
 * Returns true if an event's ID starts with the ID prefix from a cursor. It also returns true if the event was erased or the prefix
 * consists of dashes, because an erasure changes event IDs and overwrites stored prefixes with dashes.
 */
const matchesIdPrefix = (prefix: string, event: RecordedEvent): boolean =>
  prefix.startsWith('-') || isErased(event) || event.id.toLowerCase().startsWith(prefix)

/** The retention policy moves the events of expired rooms to streams with this prefix. The events keep their positions in the log. */
const emptiedPrefix = 'emptied-'

/**
 * Creates cursors for a ledger's events, and resolves cursors to log positions.
 * @param timeIndexStream A stream that is written to regularly. The store cannot look up events by time, so this stream's events serve
 *   as time markers. Without it, every search by time reads the log from the beginning.
 */
export const createCursorResolver = (store: EventLog, timeIndexStream: string | undefined) => {
  const readEvent = async (stream: string, from: number) => (await Array.fromAsync(store.readStream(stream, { from, limit: 1 })))[0]
  /**
   * Returns the revision of the last event in the time index stream that precedes the given time, allowing for clock skew. Returns -1 if
   * there is no such event.
   */
  const findMarkerBefore = async (time: number): Promise<number> => {
    if (timeIndexStream === undefined) {
      return -1
    }
    return (await bisectStream(store, timeIndexStream, (marker) => getRecordedAtMs(marker) < time - maxInstanceSkewMs)) - 1
  }
  const getMarkerPosition = async (marker: number): Promise<bigint> => {
    if (timeIndexStream === undefined || marker < 0) {
      return -1n
    }
    return (await readEvent(timeIndexStream, marker))?.position ?? -1n
  }

  let cipher: CursorCipher | undefined
  const getEncoder = async (): Promise<(event: RecordedEvent) => string> => {
    cipher ??= await loadCursorCipher(store)
    const { encrypt } = cipher
    return (event) => encrypt(formatCursor(event))
  }
  const toLocation = async (event: RecordedEvent): Promise<FeedLocation> => ({
    position: event.position,
    cursor: (await getEncoder())(event),
  })

  const isLegacyCursorOfAnotherLedger = async ({ ids }: Cursor): Promise<boolean> => {
    if (!ids) {
      return false
    }
    const [first] = await Array.fromAsync(store.raw.readAll({ prefixes: [roomStreamPrefix, emptiedPrefix], limit: 1 }))
    return first !== undefined && !matchesIdPrefix(ids[0], first)
  }
  const matchesEvent = ({ revision, recordedAt, ids }: Cursor, event: RecordedEvent): boolean =>
    event.revision === revision && (ids ? matchesIdPrefix(ids[1], event) : getRecordedAtMs(event) === recordedAt)

  /** Finds a cursor's event by its recording time. This is needed when an erasure has changed the room's ID. */
  const locateErasedEvent = async (cursor: Cursor): Promise<FeedLocation | undefined> => {
    const { recordedAt } = cursor
    // A legacy cursor has no time to search by. If there has been an erasure, replay the whole feed to guarantee at-least-once delivery.
    if (recordedAt === undefined) {
      const erasure = await readFirstOwnEvent(store, 'erasures')
      return erasure && feedStart
    }
    const after = await getMarkerPosition(await findMarkerBefore(recordedAt))
    for await (const event of store.raw.readAll({ after, prefixes: [...perRoomStreamPrefixes, emptiedPrefix] })) {
      if (isErased(event) && matchesEvent(cursor, event)) {
        return toLocation(event)
      }
      if (getRecordedAtMs(event) > recordedAt + maxInstanceSkewMs) {
        return undefined
      }
    }
    return undefined
  }

  const locateTime = async (timeMs: number): Promise<FeedLocation> => {
    // The result must point to the last event before the given time. Search backward, doubling the distance each time, until that event is
    // found.
    for (let marker = await findMarkerBefore(timeMs), step = 1; ; marker -= step, step *= 2) {
      const after = await getMarkerPosition(marker)
      let last: RecordedEvent | undefined
      for await (const event of store.readAll({ after, prefixes: perRoomStreamPrefixes })) {
        if (getRecordedAtMs(event) >= timeMs) {
          break
        }
        last = event
      }
      if (last) {
        return toLocation(last)
      }
      if (after < 0n) {
        return feedStart
      }
    }
  }

  /** Skips other programs' events, because a cursor could not find such an event again after an erasure or retention. */
  const locateEnd = async (): Promise<FeedLocation> => {
    const last = await store.last(perRoomStreamPrefixes)
    if (!last) {
      return feedStart
    }
    return last.foreign === undefined ? toLocation(last) : locateTime(Infinity)
  }

  /**
   * True if the node may only be behind: a leader that wakes from a pause serves its old log until it learns of the election. Age decides
   * instead of `recheckOnLeader`, which would write an event for each poll with a lost cursor.
   */
  const mayBeAheadOfNode = ({ recordedAt = 0 }: Cursor): boolean =>
    store.isShared && Math.abs(Date.now() - recordedAt) < recentCursorMs && recordedAt > (store.logReplacements.lastDetectedAt ?? 0)

  const locateEvent = async (cursor: Cursor): Promise<FeedLocation | undefined> => {
    const { stream, revision, recordedAt = 0 } = cursor
    const findSearchStart = async (): Promise<bigint> => getMarkerPosition(await findMarkerBefore(recordedAt))
    const event = await readEventAt(store.raw, stream, revision, findSearchStart)
    if (typeof event === 'object' && matchesEvent(cursor, event)) {
      return toLocation(event)
    }
    const place = await locateErasedEvent(cursor)
    // If EventStoreDB has scavenged the cursor's event, resume from a slightly earlier time. Some events may be delivered twice, but none
    // are missed.
    return !place && event === 'scavenged' ? locateTime(recordedAt - maxInstanceSkewMs) : place
  }

  return {
    /**
     * Returns a function that creates the cursor for any event in this ledger.
     * @throws StoreUnavailableError
     */
    getEncoder,
    /** @throws StoreUnavailableError */
    locate: async (text: string): Promise<LocateCursorResult> => {
      if (text === startCursor) {
        return { ok: true, place: feedStart }
      }
      cipher ??= await loadCursorCipher(store)
      if (text === nowCursor) {
        return { ok: true, place: await locateEnd() }
      }
      const cursor = decodeFeedCursor(text)
      // `decodeFeedCursor` also accepts cursors from other ledgers that are open in this process, so check with this ledger's cipher.
      if (isEncryptedStreamCursor(text) && cipher.decrypt(text) === undefined) {
        return { ok: false, problem: 'another-ledger' }
      }
      if (!cursor) {
        return { ok: false, problem: 'unreadable' }
      }
      if (await isLegacyCursorOfAnotherLedger(cursor)) {
        return { ok: false, problem: 'another-ledger' }
      }
      const place = await locateEvent(cursor)
      if (!place && mayBeAheadOfNode(cursor)) {
        throw new StoreUnavailableError("EventStoreDB store: the node does not have a recent cursor's event, and may be behind its cluster")
      }
      return place ? { ok: true, place } : { ok: false, problem: 'not-in-ledger' }
    },
    /**
     * Returns the location just before the first event recorded at or after the time, or the end of the feed if there is no such event.
     * @param time An RFC 3339 timestamp.
     * @throws StoreUnavailableError
     */
    locateTime: (time: string): Promise<FeedLocation> => locateTime(Date.parse(time)),
  }
}
export type CursorResolver = ReturnType<typeof createCursorResolver>
