import { mentionsAccount, referencesAccount } from './find-account.js'
import type { SandboxRoom } from './room.js'

/** The maximum number of destroyed rooms that `GET /_sandbox/rooms` lists. Older rooms are dropped. */
const MAX_DESTROYED_ROOMS = 10_000

/** Creates the simulated vendor's room store, which holds the active rooms by ID and the recently destroyed rooms. */
export function createRoomStore(now: () => number, savedRooms: readonly SandboxRoom[] = []) {
  const rooms = new Map<string, SandboxRoom>()
  let destroyed: SandboxRoom[] = []
  const latestById = new Map<string, SandboxRoom>()

  for (const room of savedRooms) {
    if ((latestById.get(room.roomId)?.life ?? 0) <= room.life) {
      latestById.set(room.roomId, room)
    }
    if (room.destroyed) {
      destroyed.push(room)
    } else {
      rooms.set(room.roomId, room)
    }
  }

  return {
    get: (roomId: string): SandboxRoom | undefined => rooms.get(roomId),
    active: (): SandboxRoom[] => [...rooms.values()],
    destroyed: (): readonly SandboxRoom[] => destroyed,
    add(room: SandboxRoom): void {
      rooms.set(room.roomId, room)
      latestById.set(room.roomId, room)
    },
    markDestroyed(room: SandboxRoom): void {
      rooms.delete(room.roomId)
      destroyed.push(room)
      if (destroyed.length <= MAX_DESTROYED_ROOMS * 1.1) {
        return
      }
      for (const old of destroyed.slice(0, -MAX_DESTROYED_ROOMS)) {
        if (latestById.get(old.roomId) === old) {
          latestById.delete(old.roomId)
        }
      }
      destroyed = destroyed.slice(-MAX_DESTROYED_ROOMS)
    },
    /** Returns the sequence number (`life`) for a new room: 1 the first time a room ID is used, 2 the second time, and so on. */
    nextLife: (roomId: string): number => (latestById.get(roomId)?.life ?? 0) + 1,
    /** Returns when a room with this ID was last created, in Unix milliseconds. */
    lastCreatedAt: (roomId: string): number | undefined => latestById.get(roomId)?.createdAt,
    /**
     * Returns the EventTime for a new event in this room. Times strictly increase for each room ID, so they show the order of events
     * even if two happen within the same millisecond.
     */
    nextEventTime(roomId: string): number {
      const at = Math.max(now(), (latestById.get(roomId)?.lastEventAt ?? 0) + 1)
      const room = rooms.get(roomId)
      if (room) {
        room.lastEventAt = at
      }
      return at
    },
    /**
     * Simulates deleting an account. The account is removed from all active rooms, and destroyed rooms that refer to the account are
     * dropped.
     * @param includeMentions Also drops the destroyed rooms whose ID or text contains the account as a whole word.
     */
    deleteAccount(account: string, includeMentions: boolean): void {
      for (const room of rooms.values()) {
        room.admins = room.admins.filter((admin) => admin !== account)
        room.members = room.members.filter((member) => member.account !== account)
        room.seats = room.seats.filter((seat) => seat.account !== account)
      }
      for (const room of [...rooms.values(), ...destroyed].filter(({ gifts }) => gifts?.senders.includes(account))) {
        // The sender still counts.
        room.gifts = { ...room.gifts!, senders: room.gifts!.senders.map((sender) => (sender === account ? '' : sender)) }
      }
      const shouldDrop = (room: SandboxRoom): boolean =>
        referencesAccount(room, account) || (includeMentions && mentionsAccount(room, account))
      for (const { roomId } of destroyed.filter(shouldDrop)) {
        if (!rooms.has(roomId)) {
          latestById.delete(roomId)
        }
      }
      destroyed = destroyed.filter((room) => !shouldDrop(room))
    },
    clear(): void {
      rooms.clear()
      latestById.clear()
      destroyed = []
    },
  }
}
export type RoomStore = ReturnType<typeof createRoomStore>
