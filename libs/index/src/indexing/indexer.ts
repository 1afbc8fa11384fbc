import type { DatabaseSync } from 'node:sqlite'
import { StreamAccessDeniedError, type RecordedEvent } from '#store'
import { createLogCheckpointWriter, readLogCheckpoint, type ReadModelWriter, type ProjectorOptions } from '#index/projectors'
import {
  accessLogStream,
  estimateRoomBytes,
  getRoomIdOfStream,
  maxTimestamp,
  parseRoomStreamName,
  perRoomStreamPrefixes,
  roomStreamPrefix,
} from '#room'
import { inTransaction } from '#store/sqlite-file'
import { createBroadcastsWriter } from '../broadcasts/broadcasts-writer.js'
import { createLoggedWritesWriter } from '../activity/logged-writes-writer.js'
import { createRoomStateBuilder, getEventRecordedAt, type VersionedRoomChange, type RoomStateBuilderOptions } from './room-state-builder.js'
import { createRoomSnapshotStore, shouldSnapshotEveryRoom } from './room-snapshots.js'
import { createOnAirWriter, isOnAirStream } from './on-air-writer.js'
import { newestRecordedAtSql } from '../schema/schema.js'
import { RoomIndexingError } from '../common/room-change.js'
import { createRowWriter } from './row-writer.js'
import { createStreamWatcher } from './stream-watcher.js'

/** Rooms that are read in full, as in the initial build, are written once their states have reached this size. */
const maxBuiltRoomBytes = 4_000_000
/** The same limit for the rooms of a batch of new events. An ordinary batch stays below it, because one write is cheaper than several. */
const maxUpdatedRoomBytes = 16_000_000

export const indexedStreamPrefixes = [...perRoomStreamPrefixes, accessLogStream]

const isRoomStream = (stream: string): boolean => stream.startsWith(roomStreamPrefix)
const selectRoomEvents = (events: readonly RecordedEvent[]): readonly RecordedEvent[] => events.filter(({ stream }) => isRoomStream(stream))

type FoldedRooms = readonly VersionedRoomChange[]

interface SkewCorrection {
  /** The earliest out-of-order `recordedAt` in a stream. */
  readonly recordedAt: string
  /** The later time that the index uses instead. */
  readonly correctedAt: string
}
/** The corrections by stream name. */
type SkewCorrections = ReadonlyMap<string, SkewCorrection>

/** Applies room events to the tables of the index. */
export const createIndexer = (db: DatabaseSync, options: RoomStateBuilderOptions & ProjectorOptions): ReadModelWriter => {
  const { store, logger } = options
  const broadcasts = createBroadcastsWriter(db)
  const writer = createRowWriter(db, broadcasts)
  const onAirWriter = createOnAirWriter(db, store, broadcasts)
  const loggedWrites = createLoggedWritesWriter(db, store)
  const snapshots = createRoomSnapshotStore(db)
  const builder = createRoomStateBuilder(store, options, snapshots.read)
  const writeCheckpoint = createLogCheckpointWriter(db)
  const raiseRecordedAt = db.prepare(
    'UPDATE room_views SET recorded_at = :recordedAt WHERE room_id = :roomId AND recorded_at < :recordedAt',
  )
  const selectUnindexedRooms = db.prepare(
    'SELECT value FROM json_each(?) WHERE NOT EXISTS (SELECT 1 FROM room_views WHERE room_id = value)',
  )
  /** The log position up to which a new index is built in bulk. It is -1n if the index has already been built. */
  let initialBuildEnd = readLogCheckpoint(db) && -1n
  /** The log position of the last event that was passed to the indexer. */
  let indexedUpTo = readLogCheckpoint(db)?.position ?? -1n
  let newestRecordedAt = String(db.prepare(newestRecordedAtSql).get()?.['recorded_at'] ?? '')

  /**
   * Corrects for clock skew between instances. If an event's `recordedAt` is earlier than that of a preceding event, it is indexed with the
   * later time. Otherwise, a client that polls with `recordedSince` would miss the event.
   */
  const correctClockSkew = (events: readonly RecordedEvent[]): SkewCorrections => {
    const corrections = new Map<string, SkewCorrection>()
    for (const event of events) {
      const recordedAt = getEventRecordedAt(event)
      if (event.foreign !== undefined || getRoomIdOfStream(event.stream) === undefined) {
        continue
      }
      if (recordedAt < newestRecordedAt) {
        const previous = corrections.get(event.stream)?.recordedAt ?? recordedAt
        corrections.set(event.stream, { recordedAt: previous < recordedAt ? previous : recordedAt, correctedAt: newestRecordedAt })
      } else if (isRoomStream(event.stream)) {
        newestRecordedAt = recordedAt
      }
    }
    return corrections
  }

  /** Writes the rows and snapshots of rooms, and returns their compacted states. Call it inside a transaction. */
  const writeRooms = (folded: FoldedRooms): FoldedRooms => {
    writer.write(folded)
    const compacted = folded.map((room) => ({ ...room, state: builder.compact(room.state) }))
    for (const room of compacted) {
      if (shouldSnapshotEveryRoom(store) || (room.state.snapshot && room.state.snapshot !== room.previous?.snapshot)) {
        snapshots.write(room.roomId, room)
      }
    }
    return compacted
  }

  /**
   * If the error affects only one room, passes that room's stream to the stream watcher, so that indexing can continue for the other rooms.
   * Rethrows any other error.
   */
  const isolateRoom = (error: unknown): undefined => {
    if (error instanceof StreamAccessDeniedError) {
      watcher.watch(error.deniedStream)
    } else if (error instanceof RoomIndexingError) {
      watcher.watch(error.stream)
    } else {
      throw error
    }
  }

  /** Returns the compacted states of the rooms that could be written. */
  const write = (folded: FoldedRooms, corrections: SkewCorrections, checkpoint?: RecordedEvent): FoldedRooms => {
    try {
      return commit(folded, corrections, checkpoint)
    } catch (error) {
      isolateRoom(error)
      const otherRooms = folded.filter(({ stream }) => stream !== (error as RoomIndexingError).stream)
      return write(otherRooms, corrections, checkpoint)
    }
  }

  const commit = (folded: FoldedRooms, corrections: SkewCorrections, checkpoint?: RecordedEvent): FoldedRooms =>
    inTransaction(db, () => {
      const compacted = writeRooms(folded)
      for (const [stream, { recordedAt, correctedAt }] of corrections) {
        const roomId = getRoomIdOfStream(stream)!
        broadcasts.raiseRecordedAt(roomId, recordedAt, correctedAt)
        if (isRoomStream(stream)) {
          raiseRecordedAt.run({ roomId, recordedAt: correctedAt })
        }
      }
      if (checkpoint) {
        writeCheckpoint(checkpoint)
      }
      return compacted
    })

  /**
   * Builds the index. When a room's first event appears, the room's whole history is read and written at once. Applying events in log order
   * instead would require reading and rewriting the room for almost every event. The checkpoint is written last, so an unfinished build is
   * discarded on the next start.
   */
  const build = async (events: readonly RecordedEvent[], end: bigint): Promise<void> => {
    const firstRevisions = new Map(
      selectRoomEvents(events)
        .toReversed()
        .map(({ stream, revision }) => [stream, revision]),
    )
    // A stream that was truncated in the store has no revision 0, so also include rooms that are not in the index yet.
    const unindexedRoomIds = new Set(
      selectUnindexedRooms.all(JSON.stringify([...firstRevisions.keys()].map(parseRoomStreamName))).map(({ value }) => value),
    )
    const streams = [...firstRevisions]
      .filter(([stream, revision]) => revision === 0 || unindexedRoomIds.has(parseRoomStreamName(stream)))
      .map(([stream]) => stream)
    await writeFullRooms(streams, end)
    const last = events.at(-1)!
    write([], correctClockSkew(events), last.position === end ? last : undefined)
  }

  const remove = (streams: readonly string[]): void => {
    inTransaction(db, () => {
      for (const stream of streams) {
        writer.remove(parseRoomStreamName(stream))
      }
    })
    for (const stream of streams) {
      builder.evict(stream)
    }
  }
  /** Reads each room from its stream, up to the log position `end`, and writes its rows. Most such rooms are inactive, so none is cached. */
  const writeFullRooms = async (streams: readonly string[], end: bigint): Promise<void> => {
    let folded: VersionedRoomChange[] = []
    let bytes = 0
    for (const stream of streams) {
      const room = await builder.foldUpTo(stream, end).catch(isolateRoom)
      if (room) {
        folded.push(room)
        bytes += estimateRoomBytes(room.state)
      }
      if (bytes < maxBuiltRoomBytes) {
        continue
      }
      write(folded, new Map())
      folded = []
      bytes = 0
    }
    write(folded, new Map())
  }

  /**
   * Applies the events that are newer than the initial build. A late event loads its room's whole history, so the rooms of one batch may
   * not fit in memory together. They are then written in parts, within one transaction that also saves the checkpoint.
   */
  const update = async (events: readonly RecordedEvent[]): Promise<void> => {
    try {
      await writeChangedRooms(events)
      if (db.isTransaction) {
        db.exec('COMMIT')
      }
    } finally {
      if (db.isTransaction) {
        db.exec('ROLLBACK')
      }
    }
  }
  /** Leaves a transaction open if it has written the rooms in several parts. */
  const writeChangedRooms = async (events: readonly RecordedEvent[]): Promise<void> => {
    let folded: VersionedRoomChange[] = []
    let bytes = 0
    for (const [stream, streamEvents] of Map.groupBy(events, (event) => event.stream)) {
      if (stream !== accessLogStream && watcher.isWatched(stream)) {
        watcher.noteNewEvents(stream)
        continue
      }
      const room = isRoomStream(stream) ? await builder.fold(stream, streamEvents).catch(isolateRoom) : undefined
      if (room) {
        folded.push(room)
        bytes += estimateRoomBytes(room.state)
      }
      if (bytes < maxUpdatedRoomBytes) {
        continue
      }
      if (!db.isTransaction) {
        db.exec('BEGIN IMMEDIATE')
      }
      builder.cache(write(folded, new Map()))
      folded = []
      bytes = 0
    }
    builder.cache(write(folded, correctClockSkew(events), events.at(-1)))
  }

  /** Makes a poll with `recordedSince` return all broadcasts of the stream's room, although no new event has changed them. */
  const reportBroadcastsToPollers = (stream: string, recordedAt: string): void =>
    broadcasts.raiseRecordedAt(getRoomIdOfStream(stream)!, new Date(0).toISOString(), recordedAt)

  const reindex = async (stream: string): Promise<void> => {
    if (stream === accessLogStream) {
      await loggedWrites.reload(indexedUpTo)
    }
    if (isOnAirStream(stream)) {
      await onAirWriter.reload(stream, indexedUpTo)
      inTransaction(db, () => reportBroadcastsToPollers(stream, newestRecordedAt))
    }
    if (!isRoomStream(stream)) {
      return
    }
    const room = await builder.foldUpTo(stream, indexedUpTo)
    inTransaction(db, () => {
      writer.remove(parseRoomStreamName(stream))
      if (!room) {
        return
      }
      // Advance `recordedAt` even if the room has no new event, so that clients that poll with `recordedSince` see the change.
      const recordedAt = maxTimestamp(room.recordedAt, newestRecordedAt)
      writeRooms([{ ...room, recordedAt }])
      reportBroadcastsToPollers(stream, recordedAt)
    })
    builder.evict(stream)
  }
  const removeStreams = (streams: readonly string[]): void => {
    // Remove the rooms first, so that their broadcasts are not recomputed without the on-air events.
    remove(streams.filter(isRoomStream))
    onAirWriter.remove(streams)
    if (streams.includes(accessLogStream)) {
      loggedWrites.remove()
    }
  }
  const watcher = createStreamWatcher(db, {
    store,
    logger,
    reindex,
    remove: (stream) => removeStreams([stream]),
  })
  /**
   * Returns true during the initial build. The stream watcher must wait until it ends, because the build also indexes events that come
   * after `indexedUpTo`.
   */
  const isBuilding = (): boolean => initialBuildEnd !== undefined && indexedUpTo < initialBuildEnd

  return {
    remove: removeStreams,
    reportForeignEvents: watcher.reportForeignEvents,
    ...(store.canHideEvents && { watch: (streams) => streams.forEach(watcher.watch) }),
    isRefreshDue: () => !isBuilding() && watcher.isCheckDue(),
    refresh: watcher.refresh,
    /** Removes the rooms whose events were rewritten, and then reindexes the ones that still exist. */
    rewrite: async ({ streams }) => {
      const rooms = streams.filter(isRoomStream)
      const end = readLogCheckpoint(db)!.position
      const watchedRooms = rooms.filter(watcher.isWatched)
      const watchedOnAirStreams = new Set(streams.filter(isOnAirStream).filter(watcher.isWatched))
      // The name of the access log identifies nobody, so its problems stay on record.
      await watcher.resetAfterRewrite(streams.filter((stream) => stream !== accessLogStream))
      removeStreams(streams)
      for (const stream of streams.filter(isOnAirStream)) {
        const hasEvents = await onAirWriter.reload(stream, end).catch(isolateRoom)
        if (hasEvents && watchedOnAirStreams.has(stream)) {
          watcher.watch(stream)
        }
      }
      await writeFullRooms(rooms, end)
      if (streams.includes(accessLogStream)) {
        await loggedWrites.reload(end).catch(isolateRoom)
      }
      // Resume watching the streams, except those that are now empty because an erasure moved their events to a renamed stream.
      const movedAway = new Set(selectUnindexedRooms.all(JSON.stringify(watchedRooms.map(parseRoomStreamName))).map(({ value }) => value))
      watchedRooms.filter((stream) => !movedAway.has(parseRoomStreamName(stream))).forEach(watcher.watch)
      // An ACL denies reading a stream even if it is empty, so the reads above cannot tell that its events have moved.
      for (const stream of streams.filter(watcher.isWatched)) {
        if (await store.isVacated(stream)) {
          watcher.unwatch(stream)
        }
      }
    },
    writeBatch: async (events) => {
      // `store.last` returns undefined if all room streams were deleted.
      const end = (initialBuildEnd ??= (await store.last(perRoomStreamPrefixes))?.position ?? -1n)
      watcher.reportForeignEvents(events)
      // Writing on-air events and logged writes is idempotent, so it does not have to be in the same transaction as the checkpoint.
      onAirWriter.write(events.filter(({ stream }) => !watcher.isWatched(stream))).forEach(isolateRoom)
      loggedWrites.write(events)
      const initialEvents = events.filter(({ position }) => position <= end)
      const newEvents = events.slice(initialEvents.length)
      if (initialEvents.length > 0) {
        await build(initialEvents, end)
      }
      if (newEvents.length > 0) {
        await update(newEvents)
      }
      indexedUpTo = events.at(-1)!.position
    },
  }
}
