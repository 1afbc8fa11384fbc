import { setImmediate as turn } from 'node:timers/promises'
import type { EventLog } from '#store'
import { keepDerivedFile, readDerivedFile, type FollowsLog } from '#index/derived'
import { roomPrefix, roomStreamOf, type Held, type VendorAnswer } from '#room'
import type { Directory, Reader } from './directory.js'
import { createIndexer } from './indexer.js'
import { createReader } from './reader.js'
import { directoryTables } from './schema.js'

export interface DirectoryOptions {
  /** SQLite file of the index; it and its directory are made when missing. One process alone can have it open. */
  readonly file: string
  readonly store: EventLog
  readonly log?: (message: string) => void
  /** Whether an answer says that the vendor has no such room: the room is then to be asked about. Default: none says so. */
  readonly deniesRoom?: (answer: VendorAnswer) => boolean
  /** Events taken in by one transaction at the most. */
  readonly batchSize?: number
  /** Facts and operations of folded rooms that are held in memory, a few hundred bytes each. Default 100,000. */
  readonly cacheSize?: number
  /** How many facts of each room are held. */
  readonly held?: Held
  readonly changed?: () => void
}

/**
 * Opens the search index; `start` makes it follow the log from where it stands. A file that cannot be trusted (missing,
 * damaged, of another version, computed from another log) is rebuilt, and `log` gets the reason.
 * @throws StoreUnavailable
 * @throws Error when another process has the file open, or nothing can be written there
 */
export const openDirectory = async (options: DirectoryOptions): Promise<Directory> =>
  openIndexReader(await openIndexWriter(options), options)

/** The half that follows the log and writes; it may run in a thread of its own. @throws as `openDirectory` */
export const openIndexWriter = (options: DirectoryOptions): Promise<FollowsLog> => {
  const { store, log = () => undefined, deniesRoom = () => false, cacheSize = 100_000, held } = options
  return keepDerivedFile({
    ...options,
    log,
    tables: directoryTables,
    prefixes: [roomPrefix],
    open: (db) => createIndexer(db, store, { cacheSize, deniesRoom, held }),
    take: (indexer, events) => indexer.take(events),
    rewrite: (indexer, { streams }) => indexer.rewrite(streams),
    remove: (indexer, streams) => {
      indexer.remove(streams)
      log(`the store reports streams as deleted; their rooms are gone: ${streams.join(', ')}`)
    },
  })
}

/** The half that answers. @param keeper the other half, which ends with this one */
export const openIndexReader = (
  keeper: FollowsLog,
  { file, store, log = () => undefined }: Pick<DirectoryOptions, 'file' | 'store' | 'log'>,
): Directory => {
  const { ask, ...following } = readDerivedFile(keeper, { file, store, log, open: createReader })
  /** Rooms can be read without the index, and callbacks must not wait for it. */
  const ifReady = <Answer>(read: (reader: Reader) => Answer): Answer | undefined => {
    try {
      return ask(read)
    } catch {
      return undefined
    }
  }
  const repairing = new Set<string>()
  const repairRoom = (roomId: string): void => {
    if (repairing.has(roomId)) return
    repairing.add(roomId)
    log('the summary of a room does not agree with its events; it is rebuilt from the log')
    void keeper
      .rewrite({ streams: [roomStreamOf(roomId)], ids: [] })
      .catch((error: Error) => log(`rebuilding the summary failed (${error.message})`))
      .finally(() => repairing.delete(roomId))
  }
  return {
    ...following,
    listAnomalies: (query) => ask((reader) => reader.listAnomalies(query)),
    loadBroadcasts: async () => {
      while (ask((reader) => reader.loadBroadcasts())) await turn()
    },
    listBroadcasts: (query) => ask((reader) => reader.listBroadcasts(query)),
    firstBroadcast: () => ask((reader) => reader.firstBroadcast()),
    sumBroadcasts: async (...query) => {
      const sums = ask((reader) => reader.sumBroadcasts(...query))
      while (sums.addSome()) await turn()
      return sums.end()
    },
    listRooms: (query) => ask((reader) => reader.listRooms(query)),
    storedRoom: (roomId) => ifReady((reader) => reader.storedRoom(roomId, () => repairRoom(roomId))),
    repairRoom,
    roomPart: (roomId, request) => ifReady((reader) => reader.roomPart(roomId, request)) ?? {},
    newestFactOf: (roomId) => ifReady((reader) => reader.newestFactOf(roomId)) ?? -1,
    doubtfulLives: (roomId) => ask((reader) => reader.doubtfulLives(roomId)),
    search: (text, limit) => ask((reader) => reader.search(text, limit)),
    recordedUntil: () => ask((reader) => reader.recordedUntil()),
    findOperation: (operationId) => ask((reader) => reader.findOperation(operationId)),
    listOperations: (query) => ask((reader) => reader.listOperations(query)),
    openOperations: (query) => ask((reader) => reader.openOperations(query)),
    roomsToAskAbout: (query) => ask((reader) => reader.roomsToAskAbout(query)),
    roomIds: (query) => ask((reader) => reader.roomIds(query)),
    unreported: (since) => ask((reader) => reader.unreported(since)),
    listUnreported: (since, limit) => ask((reader) => reader.listUnreported(since, limit)),
    activeRooms: (query) => ask((reader) => reader.activeRooms(query)),
    countActive: (roomIds) => ask((reader) => reader.countActive(roomIds)),
    anyActiveRoom: () => ask((reader) => reader.anyActiveRoom()),
    ownerships: (account, page) => ask((reader) => reader.ownerships(account, page)),
    roomsNaming: (account, query) => ask((reader) => reader.roomsNaming(account, query)),
  }
}
