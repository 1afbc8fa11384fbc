import { yieldIfBusy } from '#async'
import { openProjector, openReadModelReader, type ReadModelFileOptions, type Projector, type ProjectorOptions } from '#index/projectors'
import { toRoomStreamName } from '#room'
import type { RoomStateBuilderOptions } from './indexing/room-state-builder.js'
import { createIndexer, indexedStreamPrefixes } from './indexing/indexer.js'
import type { OnAirHistoryReader } from './on-air/on-air-history.js'
import { createIndexQueries, type IndexQueries } from './queries.js'
import { shouldSnapshotEveryRoom } from './indexing/room-snapshots.js'
import { roomIndexSchema } from './schema/schema.js'
import { markErrorAsSensitive } from '#store'

export type RoomIndexOptions = ProjectorOptions & RoomStateBuilderOptions

/** The read model of rooms, operations, and ownerships. It follows the event log, which remains the source of truth. */
export type RoomIndex = ReturnType<typeof openIndexReader>

/**
 * Opens the room index. Call `start` to make it follow the log from its checkpoint. An unusable file is rebuilt (see `openReadModelFile`).
 * @throws StoreUnavailableError
 * @throws Error if another process has the file open, or its directory is not writable
 */
export const openRoomIndex = async (options: RoomIndexOptions): Promise<RoomIndex> =>
  openIndexReader(await openIndexWriter(options), options)

/** Opens the write side of the index, which can run in a worker thread. Throws the same errors as `openRoomIndex`. */
export const openIndexWriter = (options: RoomIndexOptions): Promise<Projector> =>
  openProjector(options, roomIndexSchema, indexedStreamPrefixes, (db) => createIndexer(db, options))

/**
 * Opens the read side of the index.
 * @param projector The write side of the index. Stopping the reader also stops the projector.
 * @param trustedOperators The accounts whose outside actions are no anomalies.
 */
export const openIndexReader = (projector: Projector, options: ReadModelFileOptions, trustedOperators?: readonly string[]) => {
  const { logger } = options
  const { read, ...lifecycle } = openReadModelReader(projector, options, (db) => createIndexQueries(db, trustedOperators))
  /** Wraps a query so that it always runs against the current file, even after a rebuild. */
  const query = <Name extends keyof IndexQueries>(name: Name) =>
    ((...args: unknown[]) => read((reader) => Reflect.apply(reader[name], reader, args))) as IndexQueries[Name]
  /** Runs a query, and returns undefined if the index is unavailable. Loading rooms and handling callbacks must work without the index. */
  const tryRead = <Result>(run: (reader: IndexQueries) => Result): Result | undefined => {
    try {
      return read(run)
    } catch {
      return undefined
    }
  }
  /** Repeats a calculation if rooms were reindexed between its steps, because that renumbers their broadcasts. */
  const calculate = async <Result>(start: () => Generator<void, Result>): Promise<Result> => {
    const countRenumberings = query('countRenumberings')
    const countAtStart = countRenumberings()
    const result = await runInSteps(start())
    return countRenumberings() === countAtStart ? result : calculate(start)
  }
  const repairing = new Set<string>()
  const repairRoom = (roomId: string): void => {
    if (repairing.has(roomId)) {
      return
    }
    repairing.add(roomId)
    // Do not log the room ID. Erasing an account's data can cause this mismatch, and the room ID may contain that account's ID.
    logger?.warn('The snapshot of a room does not match its events. Rebuilding it from the event log')
    void projector
      .rewrite({ streams: [toRoomStreamName(roomId)], ids: [] })
      .catch((error: unknown) => logger?.warn({ err: markErrorAsSensitive(error) }, 'Could not rebuild the snapshot of a room'))
      .finally(() => repairing.delete(roomId))
  }
  const readSnapshot = (roomId: string) => tryRead((reader) => reader.loadSnapshot(roomId, () => repairRoom(roomId)))
  return {
    ...lifecycle,
    listAnomalies: query('listAnomalies'),
    listAnomaliesWithoutTotal: query('listAnomaliesWithoutTotal'),
    scanRoomAnomalies: query('scanRoomAnomalies'),
    listBroadcasts: query('listBroadcasts'),
    listCauses: query('listCauses'),
    readBroadcastDetails: query('readBroadcastDetails'),
    firstBroadcastStart: query('firstBroadcastStart'),
    listOnAirPeriods: query('listOnAirPeriods'),
    /** Returns whether the account has ever owned the room or held one of its seats, or undefined if the index is unavailable. */
    isParticipant: (roomId: string, account: string) => tryRead((reader) => reader.isParticipant(roomId, account)),
    /** Runs a lookup in the indexed on-air events. Returns undefined if the index is unavailable. */
    readOnAirHistory: <Result>(run: (history: OnAirHistoryReader) => Result) => tryRead((reader) => run(reader.onAirHistory())),
    listRoomsOfAccounts: query('listRoomsOfAccounts'),
    listParticipants: query('listParticipants'),
    /** Returns the highest participant ID, or undefined if the index is unavailable. */
    lastParticipantId: () => tryRead((reader) => reader.lastParticipantId()),
    listRooms: query('listRooms'),
    search: query('search'),
    searchReasons: query('searchReasons'),
    isKnownRoom: query('isKnownRoom'),
    isKnownPerson: query('isKnownPerson'),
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
    listOwnerChanges: query('listOwnerChanges'),
    listActivity: query('listActivity'),
    ownerships: query('ownerships'),
    listStreamProblems: query('listStreamProblems'),
    countStreamProblems: query('countStreamProblems'),
    /** Returns true if the event store is known to restrict the stream, for example through an ACL, a deletion, or a length limit. */
    isRestricted: (stream: string): boolean => tryRead((reader) => reader.isRestricted(stream)) ?? false,
    roomsPossiblyOwnedBy: query('roomsPossiblyOwnedBy'),
    /** Preloads all broadcasts into memory in batches. Otherwise, the first query would load them all at once and block the event loop. */
    loadBroadcasts: async (): Promise<void> => {
      while (read((reader) => reader.loadBroadcasts())) {
        await yieldIfBusy()
      }
    },
    sumBroadcasts: async (...args: Parameters<IndexQueries['sumBroadcasts']>) => calculate(() => query('sumBroadcasts')(...args)),
    calculateBroadcastSeries: async (...args: Parameters<IndexQueries['calculateBroadcastSeries']>) =>
      calculate(() => query('calculateBroadcastSeries')(...args)),
    /** Recomputes all rows of a room from its events, in the background. */
    repairRoom,
    /**
     * Returns the stored snapshot of a room with a long history. Apply the events after the snapshot's revision to get the current state.
     */
    loadSnapshot: (roomId: string) => {
      const snapshot = readSnapshot(roomId)
      return snapshot?.state.snapshot && snapshot
    },
    /**
     * Returns the room's last indexed state, which may be outdated, or `empty` if the room is not in the index. Returns undefined if the
     * index is still catching up or does not store a snapshot of every room.
     */
    guessRoom: (roomId: string) => {
      if (!shouldSnapshotEveryRoom(options.store) || !lifecycle.status().caughtUp) {
        return undefined
      }
      return readSnapshot(roomId) ?? ('empty' as const)
    },
  }
}

/** Runs a calculation to its end, and lets other requests run between its steps. */
const runInSteps = async <Result>(calculation: Generator<void, Result>): Promise<Result> => {
  let step = calculation.next()
  while (!step.done) {
    await yieldIfBusy()
    step = calculation.next()
  }
  return step.value
}
