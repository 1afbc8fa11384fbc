import type { RoomStore } from './room-store.js'
import type { SandboxRoom } from './room.js'

interface RoomVersion {
  /** By `performance.now()`. */
  readonly since: number
  readonly room: SandboxRoom
}

/** Simulates a replica that serves the vendor's reads and lags behind its writes. It keeps copies only while there is a lag. */
export function createReadReplica(rooms: RoomStore, getLagMs: () => number) {
  const versionsByRoomId = new Map<string, readonly RoomVersion[]>()
  const findVisibleIndex = (versions: readonly RoomVersion[]): number =>
    versions.findLastIndex(({ since }) => since <= performance.now() - getLagMs())
  const get = (roomId: string): SandboxRoom | undefined => {
    const versions = versionsByRoomId.get(roomId) ?? []
    const room = versions[findVisibleIndex(versions)]?.room
    return room?.destroyed ? undefined : room
  }

  return {
    /** Brings the replica up to date. Call this when the lag changes, or when rooms change without an event. */
    catchUp(): void {
      versionsByRoomId.clear()
      for (const room of getLagMs() > 0 ? rooms.active() : []) {
        versionsByRoomId.set(room.roomId, [{ since: -Infinity, room: structuredClone(room) }])
      }
    },
    /** Call this after each change to a room. */
    noteChange(room: SandboxRoom): void {
      if (getLagMs() > 0) {
        const versions = versionsByRoomId.get(room.roomId) ?? []
        const neededVersions = versions.slice(Math.max(0, findVisibleIndex(versions)))
        versionsByRoomId.set(room.roomId, [...neededVersions, { since: performance.now(), room: structuredClone(room) }])
      }
    },
    /** Returns the rooms as a read sees them. */
    view: (): RoomStore =>
      getLagMs() > 0 ? { ...rooms, get, active: () => [...versionsByRoomId.keys()].flatMap((roomId) => get(roomId) ?? []) } : rooms,
  }
}
export type ReadReplica = ReturnType<typeof createReadReplica>
