import { LRUCache } from 'lru-cache'
import { forEachWithoutBlocking, yieldIfBusy } from '#async'
import { buildRoomTimeline, getRoomIdOfStream, roomStreamPrefix, summarizeFact } from '#room'
import type { EventLog } from '#store'
import type { RoomLedger } from '../rooms/room-ledger.js'
import { replaceAccounts } from './erase-line.js'
import { aliasPattern } from './import-aliases.js'

interface Scan {
  /** The room IDs that contain an alias. */
  readonly roomIds: Set<string>
  position: bigint | undefined
}

/** The times that a broadcast may include. A missing bound is unknown. */
interface Period {
  from: string | undefined
  until: string | undefined
}

/** A line's room ID, the erased accounts in that ID, and the line's time. */
interface LineInRoom {
  readonly roomId: string
  readonly accounts: readonly string[]
  readonly time: string
}

/** The aliases of the renamed room that has a line's broadcast, by account. `unmatched` if a room may have it, and `none` if none can. */
export type BroadcastMatch = ReadonlyMap<string, string> | 'unmatched' | 'none'

const anyAlias = 'erased:0'

/**
 * Finds the broadcast that a line continues among the rooms that erasures and imports have renamed. A broadcast that is split between two
 * rooms would give its other owners wrong hours. The log is read once per import. Serialize the calls.
 */
export class RenamedRooms {
  private readonly scans = new LRUCache<'scan', Scan>({ max: 1, ttl: 10 * 60_000, ttlAutopurge: true, updateAgeOnGet: true })

  constructor(
    private readonly log: EventLog,
    private readonly ledger: RoomLedger,
    private readonly findAccount: (alias: string) => string | undefined,
  ) {
    log.invalidation.subscribe(() => this.scans.clear())
  }

  /**
   * Returns a function for the lines of one batch.
   * @param findAccounts Returns the listed accounts that occur in the texts.
   * @throws StoreUnavailableError
   */
  createMatcher(findAccounts: (texts: readonly string[]) => readonly string[]): (line: LineInRoom) => Promise<BroadcastMatch> {
    // An erasure may have kept a listed account in a room ID, so a pattern masks the accounts as well as the aliases.
    const toPattern = (roomId: string): string => {
      const accounts = findAccounts([roomId])
      return replaceAccounts(roomId, accounts, new Map(accounts.map((account) => [account, anyAlias]))).replace(aliasPattern, anyAlias)
    }
    let roomIdsByPattern: ReadonlyMap<string, readonly string[]> | undefined
    const periodsByRoomId = new Map<string, Promise<readonly Period[]>>()
    return async ({ roomId, accounts, time }) => {
      roomIdsByPattern ??= await this.groupRoomIds(toPattern)
      const matches: { readonly from: string; readonly aliases: ReadonlyMap<string, string> }[] = []
      let isUnmatched = false
      for (const renamedId of roomIdsByPattern.get(toPattern(roomId)) ?? []) {
        const pairs = renamedId.match(aliasPattern)!.map((alias) => [this.findAccount(alias), alias] as const)
        if (pairs.some(([account]) => account !== undefined && !accounts.includes(account))) {
          continue
        }
        const periods = await periodsByRoomId.getOrInsertComputed(renamedId, () => this.listPeriods(renamedId))
        const period = periods.findLast(({ from = time, until = time }) => from <= time && time <= until)
        if (period && pairs.some(([account]) => account === undefined)) {
          isUnmatched = true
        } else if (period && renamedId.replace(aliasPattern, (alias) => this.findAccount(alias)!) === roomId) {
          matches.push({ from: period.from ?? '', aliases: new Map(pairs as (readonly [string, string])[]) })
        }
      }
      // An account can have several aliases. Of two broadcasts in one room, the earlier has ended when the later begins.
      const latest = matches.toSorted((a, b) => a.from.localeCompare(b.from)).at(-1)
      return latest?.aliases ?? (isUnmatched ? 'unmatched' : 'none')
    }
  }

  /** Thousands of rooms and accounts take a second or more, which must not delay a callback. */
  private async groupRoomIds(toPattern: (roomId: string) => string): Promise<ReadonlyMap<string, readonly string[]>> {
    const groups = new Map<string, string[]>()
    await forEachWithoutBlocking([...(await this.scan()).roomIds], (roomId) => void groups.getOrInsert(toPattern(roomId), []).push(roomId))
    return groups
  }

  private async listPeriods(roomId: string): Promise<readonly Period[]> {
    const { facts, emptied } = await this.ledger.load(roomId)
    const periods = new Map<number, Period>()
    for (const { life, at, summary } of buildRoomTimeline(facts.map(summarizeFact), (fact) => fact, emptied)) {
      const period = periods.getOrInsertComputed(life, () => ({
        from: summary.type === 'RoomCreated' ? at : periods.get(life - 1)?.until,
        until: undefined,
      }))
      const previous = periods.get(life - 1)
      if (previous) {
        previous.until ??= at
      }
      // A check tells the second in which the room was created.
      period.from ??= summary.roomCreatedAt
      if (summary.type === 'RoomDestroyed' || summary.exists === false) {
        period.until ??= at
      }
    }
    return [...periods.values()]
  }

  private async scan(): Promise<Scan> {
    const scan: Scan = this.scans.get('scan') ?? { roomIds: new Set(), position: undefined }
    this.scans.set('scan', scan)
    const start = scan.position === undefined ? {} : { after: scan.position }
    for await (const { stream, position } of this.log.readAll({ ...start, prefixes: [roomStreamPrefix] })) {
      const roomId = getRoomIdOfStream(stream)
      if (roomId?.match(aliasPattern)) {
        scan.roomIds.add(roomId)
      }
      scan.position = position
      await yieldIfBusy()
    }
    return scan
  }
}
