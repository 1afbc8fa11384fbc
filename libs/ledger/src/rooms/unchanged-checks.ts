import { toOnAirStreamName, toRoomStreamName, type UnchangedRoomObservation } from '#room'
import { readFirstOwnEvent, readLastOwnEvent, StreamCache, type EventLog, type RecordedEvent } from '#store'

const toStreamName = { room: toRoomStreamName, seats: toOnAirStreamName }
type CheckSubject = keyof typeof toStreamName

interface RememberedCheck extends UnchangedRoomObservation {
  /** The stream's last event at the time of the check. If a restore loses it, the check confirmed a state that the ledger no longer has. */
  readonly lastEvent?: { readonly revision: number; readonly key: string } | undefined
}

export type RoomChecks = { readonly [Subject in CheckSubject]?: RememberedCheck }

const maxCachedKeys = 100_000

/** A restore lets positions repeat, but not with the same recording time. */
const toEventKey = ({ position, metadata }: RecordedEvent): string => `${position} ${String(metadata['recordedAt'])}`

/**
 * Remembers the last time that a reconciliation check found each room unchanged, because no event is written in that case. If a later check
 * finds a change, that time becomes the change's `occurredAfter`. For example, if a room is unchanged at 10:00 and has a new owner at 10:05,
 * the owner changed between those two times. The asynchronous methods throw StoreUnavailableError.
 */
export class UnchangedRoomCache {
  /**
   * `CheckFile` saves and prunes this map. A room's key is the place of its first event in the log. A room ID can contain an account, so
   * even its hash would be a fingerprint that outlives an erasure.
   */
  readonly checksByRoomKey = new Map<string, RoomChecks>()
  private readonly roomKeys: StreamCache<string>

  constructor(private readonly log: EventLog) {
    this.roomKeys = new StreamCache({ invalidation: log.invalidation, maxSize: maxCachedKeys, sizeOf: () => 1 })
  }

  async get(roomId: string, subject: CheckSubject): Promise<UnchangedRoomObservation | undefined> {
    const roomKey = await this.readRoomKey(roomId)
    const check = roomKey === undefined ? undefined : this.checksByRoomKey.get(roomKey)?.[subject]
    if (!check?.lastEvent) {
      return check
    }
    const [event] = await Array.fromAsync(this.log.readStream(toStreamName[subject](roomId), { from: check.lastEvent.revision, limit: 1 }))
    return event && toEventKey(event) === check.lastEvent.key ? check : undefined
  }

  async remember(roomId: string, subject: CheckSubject, check: UnchangedRoomObservation): Promise<void> {
    const [roomKey, event] = await Promise.all([this.readRoomKey(roomId), readLastOwnEvent(this.log, toStreamName[subject](roomId))])
    if (roomKey !== undefined) {
      const lastEvent = event && { revision: event.revision, key: toEventKey(event) }
      this.checksByRoomKey.set(roomKey, { ...this.checksByRoomKey.get(roomKey), [subject]: { ...check, lastEvent } })
    }
  }

  /** Returns undefined if the room has no events. */
  async readRoomKey(roomId: string): Promise<string | undefined> {
    const stream = toRoomStreamName(roomId)
    const { version } = this.roomKeys
    const cachedKey = this.roomKeys.get(stream)
    if (cachedKey !== undefined) {
      return cachedKey
    }
    const firstEvent = await readFirstOwnEvent(this.log, stream)
    const key = firstEvent && toEventKey(firstEvent)
    if (key !== undefined) {
      this.roomKeys.set(stream, key, { stream, version })
    }
    return key
  }
}
