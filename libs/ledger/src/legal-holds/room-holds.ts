import { isRoomNotFound } from '#live-engine'
import { createLifeLookup, emptiedEventType, readRoomEvents, toOnAirStreamName, toRoomStreamName, type LifeLookup } from '#room'
import type { EventLog, EventReplacement, RecordedEvent } from '#store'
import { isAccountOrItsBot, listNamedAccounts } from '../stored-events/named-accounts.js'
import { findRequesterName } from '../stored-events/requester-name.js'
import { readOptionalStream, toOutline } from '../stored-events/stream-pages.js'
import type { LegalHoldSubject } from './hold-records.js'

export type ActiveHold = LegalHoldSubject & { readonly holdId: string }

/** Selects the holds on an account that the event names. */
export const selectByNamedAccounts = (holds: readonly ActiveHold[], event: RecordedEvent): readonly ActiveHold[] => {
  const names = listNamedAccounts(event)
  const isNamed = (account: string): boolean =>
    names.some((name) => isAccountOrItsBot(name, account)) || findRequesterName(event, account) !== undefined
  return holds.filter(({ account }) => account !== undefined && isNamed(account))
}

export const readLifeLookup = async (log: EventLog, roomId: string): Promise<LifeLookup> =>
  createLifeLookup(readRoomEvents(await Array.fromAsync(readOptionalStream(log, toRoomStreamName(roomId)), toOutline), isRoomNotFound))

/** The numbers of the broadcasts that a hold covers in a room. */
type HeldLives = Set<number> | 'all'

/** The holds that cover one room or some of its broadcasts. The methods return hold IDs. */
export class RoomHolds {
  readonly livesByHold = new Map<string, HeldLives>()
  /** Loaded only if a hold covers single broadcasts. */
  #lookup: LifeLookup | undefined

  /** @throws StoreUnavailableError */
  static async load(log: EventLog, roomId: string, holds: readonly ActiveHold[]): Promise<RoomHolds> {
    const room = new RoomHolds()
    holds.filter((hold) => hold.roomId === roomId).forEach(({ holdId }) => room.livesByHold.set(holdId, 'all'))
    const hasAccountHolds = holds.some(({ account }) => account !== undefined)
    for (const stream of hasAccountHolds ? [toRoomStreamName(roomId), toOnAirStreamName(roomId)] : []) {
      for await (const event of readOptionalStream(log, stream)) {
        for (const { holdId, scope } of selectByNamedAccounts(holds, event)) {
          const lives = room.livesByHold.get(holdId) ?? (scope === 'broadcasts' ? new Set<number>() : 'all')
          room.livesByHold.set(holdId, lives)
          if (lives !== 'all') {
            room.#lookup ??= await readLifeLookup(log, roomId)
            lives.add(room.#findLife(event))
          }
        }
      }
    }
    return room
  }

  get holdIds(): readonly string[] {
    return [...this.livesByHold.keys()]
  }

  /** When the first held broadcast and each earlier one began, newest first. Empty if the whole room is held, or nothing. */
  get startsUpToHold(): readonly string[] {
    const isWhole = this.livesByHold.values().some((lives) => lives === 'all')
    const starts = isWhole ? [] : (this.#lookup?.starts ?? [])
    const count = starts.findIndex(({ life }) => this.#findUpTo(life).length > 0) + 1
    return starts
      .slice(0, count)
      .map(({ at }) => at)
      .toReversed()
  }

  findForEvent(event: RecordedEvent): readonly string[] {
    return this.#select((lives) => lives.has(this.#findLife(event)))
  }

  /** A stream moves as a whole, and broadcasts expire together, so a hold on any part stops the whole change. */
  findForReplacement({ before, after }: EventReplacement): readonly string[] {
    if (before.stream !== after.stream) {
      return this.holdIds
    }
    const lastExpiredLife = after.type === emptiedEventType ? after.data['lives'] : undefined
    return [...this.findForEvent(before), ...(typeof lastExpiredLife === 'number' ? this.#findUpTo(lastExpiredLife) : [])]
  }

  #findLife({ id, metadata }: RecordedEvent): number {
    return this.#lookup!.findLife(id, String(metadata['occurredAt'] ?? metadata['recordedAt']))
  }

  #findUpTo(lastLife: number): readonly string[] {
    return this.#select((lives) => lives.values().some((life) => life <= lastLife))
  }

  #select(isMatch: (lives: ReadonlySet<number>) => boolean): readonly string[] {
    return [...this.livesByHold].filter(([, lives]) => lives === 'all' || isMatch(lives)).map(([holdId]) => holdId)
  }
}
