import type { SandboxRoom } from './room.js'

/** Destroyed rooms that stay readable for the control plane; older ones are forgotten. */
const DESTROYED_KEPT = 10_000

/** The vendor-side truth: the living rooms by id, and those that were destroyed. */
export function createRoomStore(now: () => number, kept: readonly SandboxRoom[] = []) {
  const rooms = new Map<string, SandboxRoom>()
  let destroyed: SandboxRoom[] = []
  const newest = new Map<string, SandboxRoom>()

  for (const room of kept) {
    if ((newest.get(room.roomId)?.life ?? 0) <= room.life) {
      newest.set(room.roomId, room)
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
      newest.set(room.roomId, room)
    },
    markDestroyed(room: SandboxRoom): void {
      rooms.delete(room.roomId)
      destroyed.push(room)
      if (destroyed.length <= DESTROYED_KEPT * 1.1) {
        return
      }
      for (const old of destroyed.slice(0, -DESTROYED_KEPT)) {
        if (newest.get(old.roomId) === old) {
          newest.delete(old.roomId)
        }
      }
      destroyed = destroyed.slice(-DESTROYED_KEPT)
    },
    /** Life number that a new room of this id would have: 1, 2, … */
    nextLife: (roomId: string): number => (newest.get(roomId)?.life ?? 0) + 1,
    /** When the id was last created, in Unix ms. */
    lastCreatedAt: (roomId: string): number | undefined => newest.get(roomId)?.createdAt,
    /**
     * The EventTime for something that happens to this room id now. Never the same twice for one id, so that the order of
     * events can always be read from their times, also when two fall into one millisecond.
     */
    nextEventTime(roomId: string): number {
      const at = Math.max(now(), (newest.get(roomId)?.lastEventAt ?? 0) + 1)
      const room = rooms.get(roomId)
      if (room) {
        room.lastEventAt = at
      }
      return at
    },
    /** Forgets an account as the vendor does with one that is deleted: it leaves the rooms there are, and those that it was in are gone. */
    deleteAccount(account: string): void {
      for (const room of rooms.values()) {
        room.admins = room.admins.filter((admin) => admin !== account)
        room.members = room.members.filter((member) => member.account !== account)
      }
      const isGone = (room: SandboxRoom): boolean => JSON.stringify(room).includes(JSON.stringify(account).slice(1, -1))
      for (const { roomId } of destroyed.filter(isGone)) {
        if (!rooms.has(roomId)) {
          newest.delete(roomId)
        }
      }
      destroyed = destroyed.filter((room) => !isGone(room))
    },
    clear(): void {
      rooms.clear()
      newest.clear()
      destroyed = []
    },
  }
}
export type RoomStore = ReturnType<typeof createRoomStore>
