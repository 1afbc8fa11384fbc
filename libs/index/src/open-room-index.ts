import { setImmediate as turn } from 'node:timers/promises'
import { openProjector, openDerivedFileReader, type DerivedFileOptions, type Projector, type ProjectorOptions } from '#index/derived'
import { roomStreamPrefix, toRoomStreamName } from '#room'
import type { RoomStateBuilderOptions } from './room-state-builder.js'
import { createIndexer } from './indexer.js'
import { createIndexQueries, type IndexQueries } from './queries.js'
import type { SegmentRequest, RoomSegment } from './split-points.js'
import { roomIndexSchema } from './schema.js'
import { markPersonalData } from '#store'

export type RoomIndexOptions = ProjectorOptions & RoomStateBuilderOptions

/** The search index over rooms, operations and ownerships: follows the log, can be rebuilt from it, is never the truth. */
export type RoomIndex = ReturnType<typeof openIndexReader>

/**
 * Opens the search index; `start` makes it follow the log from where it stands. A file that cannot be trusted (missing,
 * damaged, of another version, computed from another log) is rebuilt, and `log` gets the reason.
 * @throws StoreUnavailable
 * @throws Error when another process has the file open, or nothing can be written there
 */
export const openRoomIndex = async (options: RoomIndexOptions): Promise<RoomIndex> =>
  openIndexReader(await openIndexWriter(options), options)

/** The half that follows the log and writes; it may run in a thread of its own. @throws as `openDirectory` */
export const openIndexWriter = (options: RoomIndexOptions): Promise<Projector> =>
  openProjector(options, roomIndexSchema, [roomStreamPrefix], (db) => createIndexer(db, options))

/** The half that answers. @param keeper the other half, which ends with this one */
export const openIndexReader = (keeper: Projector, options: DerivedFileOptions) => {
  const { logger } = options
  const { read: ask, ...following } = openDerivedFileReader(keeper, options, createIndexQueries)
  /** A query of whichever file is there when it is asked. */
  const query = <Name extends keyof IndexQueries>(name: Name) =>
    ((...given: unknown[]) => ask((reader) => Reflect.apply(reader[name], reader, given))) as IndexQueries[Name]
  /** Rooms can be read without the index, and callbacks must not wait for it. */
  const ifReady = <Answer>(read: (reader: IndexQueries) => Answer): Answer | undefined => {
    try {
      return ask(read)
    } catch {
      return undefined
    }
  }
  const repairing = new Set<string>()
  const repairRoom = (roomId: string): void => {
    if (repairing.has(roomId)) {
      return
    }
    repairing.add(roomId)
    // The room ID is not logged: an erasure can cause the mismatch, and the ID may contain the erased account.
    logger?.warn('The summary of a room does not match its events. Rebuilding it from the event log')
    void keeper
      .rewrite({ streams: [toRoomStreamName(roomId)], ids: [] })
      .catch((error: unknown) => logger?.warn({ err: markPersonalData(error) }, 'Could not rebuild the summary of a room'))
      .finally(() => repairing.delete(roomId))
  }
  return {
    ...following,
    listAnomalies: query('listAnomalies'),
    listBroadcasts: query('listBroadcasts'),
    firstBroadcastStart: query('firstBroadcastStart'),
    listRooms: query('listRooms'),
    uncertainLives: query('uncertainLives'),
    search: query('search'),
    recordedUntil: query('recordedUntil'),
    findOperation: query('findOperation'),
    listOperations: query('listOperations'),
    openOperations: query('openOperations'),
    roomsToReconcile: query('roomsToReconcile'),
    roomIds: query('roomIds'),
    summarizeUnreported: query('summarizeUnreported'),
    listUnreported: query('listUnreported'),
    activeRooms: query('activeRooms'),
    countActive: query('countActive'),
    randomActiveRoom: query('randomActiveRoom'),
    ownerships: query('ownerships'),
    roomsPossiblyOwnedBy: query('roomsPossiblyOwnedBy'),
    /** Brings the figures of all broadcasts into memory, bit by bit: otherwise the first list or sum does it at once, and all else waits. */
    loadBroadcasts: async (): Promise<void> => {
      while (ask((reader) => reader.loadBroadcasts())) {
        await turn()
      }
    },
    sumBroadcasts: async (...given: Parameters<IndexQueries['sumBroadcasts']>) => {
      const sums = query('sumBroadcasts')(...given)
      while (sums.addNextBatch()) {
        await turn()
      }
      return sums.finish()
    },
    /** Has all rows of a room computed again from its events, in the background. */
    repairRoom,
    /** A long room without its past, as it was at a revision: the events after it make it the room of today. */
    loadSnapshot: (roomId: string) => ifReady((reader) => reader.loadSnapshot(roomId, () => repairRoom(roomId))),
    /** The shortest part of a room that holds what is asked for. */
    findSegment: (roomId: string, request: SegmentRequest): RoomSegment => ifReady((reader) => reader.findSegment(roomId, request)) ?? {},
    /** Revision of the newest fact that the index has of a room; -1: none. */
    lastFactRevisionOf: (roomId: string): number => ifReady((reader) => reader.lastFactRevisionOf(roomId)) ?? -1,
  }
}
