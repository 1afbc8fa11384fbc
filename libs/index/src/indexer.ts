import type { DatabaseSync } from 'node:sqlite'
import type { RecordedEvent } from '#store'
import { createLogCheckpointWriter, readLogCheckpoint, type DerivedFileWriter, type ProjectorOptions } from '#index/derived'
import { parseRoomStreamName, roomStreamPrefix } from '#room'
import { inTransaction } from '#store/sqlite-file'
import { createRoomStateBuilder, recordedAtOf, type FoldedRoom, type RoomStateBuilderOptions } from './room-state-builder.js'
import { createRoomSnapshotStore } from './room-snapshots.js'
import { newestRecordedAtSql } from './schema.js'
import { createRowWriter } from './row-writer.js'

/** Facts of the rooms that one transaction writes while the index is built: all of them are in memory. */
const factsAtOnce = 5_000

/** Writes what events of the log make of their rooms. */
export const createIndexer = (db: DatabaseSync, options: RoomStateBuilderOptions & ProjectorOptions): DerivedFileWriter => {
  const { store, logger } = options
  const writer = createRowWriter(db)
  const states = createRoomSnapshotStore(db)
  const folder = createRoomStateBuilder(store, options, states.read)
  const writeCheckpoint = createLogCheckpointWriter(db)
  const raise = db.prepare('UPDATE room_views SET recorded_at = :recordedAt WHERE room_id = :roomId AND recorded_at < :recordedAt')
  const findAbsent = db.prepare('SELECT value FROM json_each(?) WHERE NOT EXISTS (SELECT 1 FROM room_views WHERE room_id = value)')
  /** An index without a checkpoint is built up to here first. */
  let builtTo = readLogCheckpoint(db) && -1n
  let newest = String(db.prepare(newestRecordedAtSql).get()?.['recorded_at'] ?? '')

  /**
   * Events whose time is older than that of one before them in the log: instances have clocks of their own. They count as recorded
   * at that time, so that a client that has seen the one before, and asks what came since, gets them.
   */
  const behindOthers = (events: readonly RecordedEvent[]): ReadonlyMap<string, string> => {
    const behind = new Map<string, string>()
    for (const event of events) {
      const recordedAt = recordedAtOf(event)
      if (recordedAt < newest) {
        behind.set(event.stream, newest)
      } else {
        newest = recordedAt
      }
    }
    return behind
  }

  const write = (folded: readonly FoldedRoom[], behind: ReadonlyMap<string, string>, checkpoint?: RecordedEvent): void => {
    const reduced = folded.map((room) => ({ ...room, state: folder.reduce(room.state) }))
    inTransaction(db, () => {
      writer.write(folded)
      for (const room of reduced) {
        if (room.state.snapshot && room.state.snapshot !== room.previous?.snapshot) {
          states.write(room.roomId, room)
        }
      }
      for (const [stream, recordedAt] of behind) {
        raise.run({ roomId: parseRoomStreamName(stream), recordedAt })
      }
      if (checkpoint) {
        writeCheckpoint(checkpoint)
      }
    })
    // Rooms that are written whole, as in a rebuild, are mostly old: they would only fill the memory.
    if (checkpoint) {
      folder.keep(reduced)
    }
  }
  /**
   * Writes each room whole when its first event comes: in the order of the log it would be read and written again for most of its
   * events. The checkpoint comes last, and a file without one is not trusted.
   */
  const build = async (events: readonly RecordedEvent[], end: bigint): Promise<void> => {
    const first = new Map(events.toReversed().map(({ stream, revision }) => [stream, revision]))
    // Of a stream that was truncated at the store, the first event is gone.
    const absent = new Set(findAbsent.all(JSON.stringify([...first.keys()].map(parseRoomStreamName))).map(({ value }) => value))
    const streams = [...first]
      .filter(([stream, revision]) => revision === 0 || absent.has(parseRoomStreamName(stream)))
      .map(([stream]) => stream)
    await writeWhole(streams, end)
    const last = events.at(-1)!
    write([], behindOthers(events), last.position === end ? last : undefined)
  }

  const remove = (streams: readonly string[]): void => {
    inTransaction(db, () => {
      for (const stream of streams) {
        writer.remove(parseRoomStreamName(stream))
      }
    })
    for (const stream of streams) {
      folder.forget(stream)
    }
  }
  /** Writes rooms as they are up to a position. */
  const writeWhole = async (streams: readonly string[], end: bigint): Promise<void> => {
    let folded: FoldedRoom[] = []
    let facts = 0
    for (const stream of streams) {
      const room = await folder.foldWhole(stream, end)
      if (room) {
        folded.push(room)
      }
      facts += room?.state.facts.length ?? 0
      if (facts < factsAtOnce) {
        continue
      }
      write(folded, new Map())
      folded = []
      facts = 0
    }
    write(folded, new Map())
  }

  return {
    remove: (streams) => {
      remove(streams)
      logger?.warn({ streams }, `Removing the rooms of streams that were deleted from the store: ${streams.join(', ')}`)
    },
    /** Forgets rooms whose events are others now, and writes anew those that are still there. */
    rewrite: async ({ streams }) => {
      const rooms = streams.filter((stream) => stream.startsWith(roomStreamPrefix))
      remove(rooms)
      await writeWhole(rooms, readLogCheckpoint(db)!.position)
    },
    writeBatch: async (events) => {
      const end = (builtTo ??= (await store.last([roomStreamPrefix]))!.position)
      const old = events.filter(({ position }) => position <= end)
      const recent = events.slice(old.length)
      if (old.length > 0) {
        await build(old, end)
      }
      if (recent.length > 0) {
        write(await folder.fold(recent), behindOthers(recent), recent.at(-1))
      }
    },
  }
}
