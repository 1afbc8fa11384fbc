import {
  bisectStream,
  decryptCursor,
  isEncryptedStreamCursor,
  getSaltPrefix,
  loadCursorCipher,
  type EventStore,
  type RecordedEvent,
  type CursorCipher,
} from '#store'
import { parseRoomStreamName, roomStreamPrefix, toRoomStreamName } from '#room'

/**
 * A cursor names an event by what stays wherever the ledger is kept, and when the event is erased: its revision, and when it was
 * recorded. No address in a store is in it, so it outlives a rebuild, and a migration to another store. The room leads to it at once.
 * The time and a random number come first, always 24 characters: by them a client finds its copy of an event whose room has another
 * name since.
 */
interface Cursor {
  readonly roomId: string
  readonly revision: number
  /** Milliseconds since 1970. */
  readonly recordedAt?: number | undefined
  /** Earlier releases gave the beginnings of two ids instead: of the first event of all rooms, and of the event. */
  readonly ids?: readonly [first: string, event: string] | undefined
}

/** Before the first event; also what `cursor` says while there is none. */
const start = 'start'
/** After the last event that there is when it is asked for. */
export const nowCursor = 'now'

/** Milliseconds by which the clocks of several instances may differ. */
const clockDifference = 60_000

/** Milliseconds since 1970. */
const timeOf = ({ metadata }: RecordedEvent): number => Date.parse(String(metadata['recordedAt']))

const textOf = (event: RecordedEvent): string => {
  const random = Buffer.from(getSaltPrefix(event), 'base64').readUInt32BE()
  return `${timeOf(event)}.${String(random).padStart(10, '0')}.${event.revision}@${parseRoomStreamName(event.stream)}`
}

const parse = (text: string): Cursor | undefined => {
  const [, time, first, event, revision, roomId] =
    /^(?:(\d{1,15})\.(?:\d{10}\.)?|([\da-f]{8}|-{8})([\da-f]{8}|-{8}))(0|[1-9]\d{0,14})@(.+)$/s.exec(text) ?? []
  if (roomId === undefined) {
    return undefined
  }
  const named = { roomId, revision: Number(revision) }
  return time === undefined ? { ...named, ids: [first!, event!] } : { ...named, recordedAt: Number(time) }
}

/** Reads a cursor of any ledger that this process has open. @returns undefined for anything else */
export const decodeFeedCursor = (text: string): Cursor | undefined => parse(decryptCursor(text) ?? '')

/** A place in the log, behind the event that the cursor names. */
export interface FeedLocation {
  readonly position: bigint
  readonly cursor: string
}

export const feedStart: FeedLocation = { position: -1n, cursor: start }

export type LocateCursorResult =
  | { readonly ok: true; readonly place: FeedLocation }
  /**
   * `unreadable`: no cursor at all. `another-ledger`: sealed for, or named after the first event of another one. `not-in-ledger`:
   * this ledger does not hold the event, or holds another in its place, as after a backup was restored.
   */
  | { readonly ok: false; readonly problem: 'unreadable' | 'another-ledger' | 'not-in-ledger' }

const isErased = ({ metadata }: RecordedEvent): boolean => metadata['erasure'] !== undefined
/** A part of an id, which an erasure replaces, or takes out of the cursors that the ledger keeps. */
const fits = (part: string, event: RecordedEvent): boolean =>
  part.startsWith('-') || isErased(event) || event.id.toLowerCase().startsWith(part)

/** The events of rooms that are not kept any longer: the place of each is. */
const emptiedPrefix = 'emptied-'

/**
 * Makes cursors for events of one ledger, and finds what they name.
 * @param marks the store cannot look events up by time, so this stream, which is written to regularly, serves as an index. Without it each
 *   search reads the log from its beginning
 */
export const createCursorResolver = (store: EventStore, marks: string | undefined) => {
  const eventAt = async (stream: string, from: number) => (await Array.fromAsync(store.readStream(stream, { from, limit: 1 })))[0]
  /** @returns revision of the last mark before everything that was recorded then or later; -1 where there is none */
  const markBefore = async (time: number): Promise<number> =>
    marks === undefined ? -1 : (await bisectStream(store, marks, (mark) => timeOf(mark) < time - clockDifference)) - 1
  const positionOf = async (mark: number): Promise<bigint> =>
    marks === undefined || mark < 0 ? -1n : ((await eventAt(marks, mark))?.position ?? -1n)

  let seal: CursorCipher | undefined
  const writer = async (): Promise<(event: RecordedEvent) => string> => {
    const { encrypt: close } = (seal ??= await loadCursorCipher(store))
    return (event) => close(textOf(event))
  }
  const placeOf = async (event: RecordedEvent): Promise<FeedLocation> => ({ position: event.position, cursor: (await writer())(event) })

  const isOfAnother = async ({ ids }: Cursor): Promise<boolean> => {
    if (!ids) {
      return false
    }
    const [first] = await Array.fromAsync(store.readAll({ prefixes: [roomStreamPrefix, emptiedPrefix], limit: 1 }))
    return first !== undefined && !fits(ids[0], first)
  }
  const isNamedBy = ({ revision, recordedAt, ids }: Cursor, event: RecordedEvent): boolean =>
    event.revision === revision && (ids ? fits(ids[1], event) : timeOf(event) === recordedAt)

  /** An event whose room has another name since it was erased. */
  const findErased = async (cursor: Cursor): Promise<FeedLocation | undefined> => {
    const { recordedAt } = cursor
    // Nothing leads from the former name to the event: at least once, all is given again.
    if (recordedAt === undefined) {
      return (await eventAt('erasures', 0)) && feedStart
    }
    const after = await positionOf(await markBefore(recordedAt))
    for await (const event of store.readAll({ after, prefixes: [roomStreamPrefix, emptiedPrefix] })) {
      if (isErased(event) && isNamedBy(cursor, event)) {
        return placeOf(event)
      }
      if (timeOf(event) > recordedAt + clockDifference) {
        return undefined
      }
    }
    return undefined
  }

  return {
    /** @returns what names any event of this ledger. @throws StoreUnavailable */
    getEncoder: writer,
    /** @throws StoreUnavailable */
    locate: async (text: string): Promise<LocateCursorResult> => {
      if (text === start) {
        return { ok: true, place: feedStart }
      }
      seal ??= await loadCursorCipher(store)
      if (text === nowCursor) {
        const last = await store.last([roomStreamPrefix])
        return { ok: true, place: last ? await placeOf(last) : feedStart }
      }
      const cursor = decodeFeedCursor(text)
      // Another ledger may be open in this process too.
      if (isEncryptedStreamCursor(text) && seal.decrypt(text) === undefined) {
        return { ok: false, problem: 'another-ledger' }
      }
      if (!cursor) {
        return { ok: false, problem: 'unreadable' }
      }
      if (await isOfAnother(cursor)) {
        return { ok: false, problem: 'another-ledger' }
      }
      const event = await eventAt(toRoomStreamName(cursor.roomId), cursor.revision)
      const place = event && isNamedBy(cursor, event) ? await placeOf(event) : await findErased(cursor)
      return place ? { ok: true, place } : { ok: false, problem: 'not-in-ledger' }
    },
    /**
     * @param time RFC 3339
     * @returns the place directly before the first event that was recorded then or later; the end where there is none
     * @throws StoreUnavailable
     */
    locateTime: async (time: string): Promise<FeedLocation> => {
      const wanted = Date.parse(time)
      // The place is named by the event before it: further back each time until there is one.
      for (let mark = await markBefore(wanted), step = 1; ; mark -= step, step *= 2) {
        const after = await positionOf(mark)
        let last: RecordedEvent | undefined
        for await (const event of store.readAll({ after, prefixes: [roomStreamPrefix] })) {
          if (timeOf(event) >= wanted) {
            break
          }
          last = event
        }
        if (last) {
          return placeOf(last)
        }
        if (after < 0n) {
          return feedStart
        }
      }
    },
  }
}
export type CursorResolver = ReturnType<typeof createCursorResolver>
