import { yieldIfBusy } from '#async'
import type { AuditLog } from '#audit'
import type { RoomIndex } from '#index'
import { getRoomIdOfStream, toOnAirStreamName, toRoomStreamName, selectFactTypes } from '#room'
import type { EventLog } from '#store'
import { toBotAccount } from '../stored-events/named-accounts.js'
import { readLastVisibleEvent, toPages } from '../stored-events/stream-pages.js'
import { HoldMatcher } from './hold-matcher.js'
import type { LegalHoldSubject } from './hold-records.js'
import { readLifeLookup, RoomHolds } from './room-holds.js'

/** How much a hold matches now. */
export interface HoldExtent {
  readonly covers: { readonly rooms: number }
  /** Present while the hold matches nothing, or while its rooms cannot be counted completely. */
  readonly warning?: string
}

interface HoldMeasurerDeps {
  readonly log: EventLog
  readonly roomIndex: Pick<RoomIndex, 'listRoomsOfAccounts' | 'waitFor'>
  readonly readEvents: AuditLog['readEvents']
}

const indexTimeoutMs = 2_000
/** Stored callbacks have no index by account. A hold that matches only later ones keeps its warning. */
const maxSearchedCallbacks = 10_000
/** The events that can name an account which has neither taken part nor acted in the room. */
const otherNamingTypes = [...selectFactTypes('members'), 'RoomObserved', 'RoomCreationRequested', 'OwnerChangeRequested']

const listNames = ({ account }: LegalHoldSubject): readonly string[] => (account === undefined ? [] : [account, toBotAccount(account)])

const describeEmptyHold = ({ roomId, account }: LegalHoldSubject): string => {
  const hint = /^[\s\p{Cf}]|[\s\p{Cf}]$/u.test(roomId ?? account ?? '')
    ? 'The ID begins or ends with whitespace or an invisible character. Place a hold without it.'
    : 'Check the spelling and letter case of the ID, and whether an erasure has changed it.'
  return `The hold matches no room yet. ${hint}`
}

/** Counts what holds cover, for display. It uses the indexes, whereas `HoldMatcher` enforces holds from the events themselves. */
export class HoldMeasurer {
  readonly #deps: HoldMeasurerDeps

  constructor(deps: HoldMeasurerDeps) {
    this.#deps = deps
  }

  /** Adds its extent to each hold. @throws StoreUnavailableError */
  async measure<Hold extends LegalHoldSubject>(holds: readonly Hold[]): Promise<(Hold & HoldExtent)[]> {
    const { log, roomIndex } = this.#deps
    const isCurrent = await roomIndex.waitFor(await log.head(), indexTimeoutMs)
    const rooms = await this.#findRooms(holds)
    const emptyHolds = await this.#selectWithoutCallbacks(holds.filter((_, index) => rooms[index]!.size === 0))
    return holds.map((hold, index) => {
      const measured = { ...hold, covers: { rooms: rooms[index]!.size } }
      if (!isCurrent && hold.account !== undefined) {
        return { ...measured, warning: 'The room index is catching up, so the hold may cover more rooms than are counted.' }
      }
      return emptyHolds.has(hold) ? { ...measured, warning: describeEmptyHold(hold) } : measured
    })
  }

  /** Reads every room that a hold on the subject would cover. @throws StoreUnavailableError */
  async countBroadcasts(subject: LegalHoldSubject): Promise<number> {
    const { log } = this.#deps
    const [roomIds] = await this.#findRooms([subject])
    let count = 0
    for (const roomId of roomIds!) {
      const [lives] = (await RoomHolds.load(log, roomId, [{ ...subject, holdId: 'requested' }])).livesByHold.values()
      count += lives === 'all' ? (await readLifeLookup(log, roomId)).starts.length : (lives?.size ?? 0)
      await yieldIfBusy()
    }
    return count
  }

  #findRooms(holds: readonly LegalHoldSubject[]): Promise<readonly ReadonlySet<string>[]> {
    const { log, roomIndex, readEvents } = this.#deps
    const rowsByAccount = Map.groupBy(roomIndex.listRoomsOfAccounts(holds.flatMap(listNames)), ({ account }) => account)
    return Array.fromAsync(holds, async (hold) => {
      if (hold.roomId !== undefined) {
        const event =
          (await readLastVisibleEvent(log, toRoomStreamName(hold.roomId))) ??
          (await readLastVisibleEvent(log, toOnAirStreamName(hold.roomId)))
        return new Set(event ? [hold.roomId] : [])
      }
      const names = listNames(hold)
      const indexedIds = names.flatMap((name) => rowsByAccount.get(name) ?? []).map(({ roomId }) => roomId)
      const streams = await Array.fromAsync(
        readEvents(names.map((account) => ({ account, types: otherNamingTypes }))),
        ({ stream }) => stream,
      )
      return new Set([...indexedIds, ...streams.flatMap((stream) => getRoomIdOfStream(stream) ?? [])])
    })
  }

  async #selectWithoutCallbacks(holds: readonly LegalHoldSubject[]): Promise<ReadonlySet<LegalHoldSubject>> {
    const { log, readEvents } = this.#deps
    const unmatched = new Set(holds)
    const holdMatcher = new HoldMatcher(
      log,
      holds.map((hold, index) => ({ ...hold, holdId: String(index) })),
    )
    let searched = 0
    for await (const page of holds.length === 0 ? [] : toPages(readEvents({ types: ['CallbackKept', 'CallbackQuarantined'] }))) {
      const indexes = await Array.fromAsync(page, (event) => holdMatcher.findForEvent(event))
      indexes.flat().forEach((index) => unmatched.delete(holds[Number(index)]!))
      searched += page.length
      if (unmatched.size === 0 || searched >= maxSearchedCallbacks) {
        break
      }
    }
    return unmatched
  }
}
