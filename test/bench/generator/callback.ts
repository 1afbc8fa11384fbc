/** A vendor callback that reports an event in a room. */
export interface Callback {
  readonly CallbackCommand: string
  readonly [field: string]: unknown
}

export type RoomAction = 'create' | 'rename' | 'give' | 'score' | 'destroy'

export interface CallbackOptions {
  readonly RoomId: string
  /** Unix milliseconds. */
  readonly EventTime: number
  /** The room's number. Account IDs are derived from it, so that each account owns only a few rooms. */
  readonly slot: number
  /** The number of owner changes in the room so far, including this one. */
  readonly given: number
}

/** Keeps owners consistent: each owner change names the owner that the earlier callbacks set. */
export const createCallback = (happening: RoomAction, { RoomId, EventTime, slot, given }: CallbackOptions): Callback => {
  const about = { Operator_Account: 'anna', EventTime }
  const RoomInfo = { RoomId, RoomName: `Room ${EventTime}`, RoomType: 'Live', MaxMemberCount: 50, Category: [1, 2], ActivityStatus: 1 }
  const owner = `host-${slot + given}`
  switch (happening) {
    case 'create':
      return { CallbackCommand: 'Live.CallbackAfterCreateRoom', ...about, RoomInfo: { ...RoomInfo, Owner_Account: owner } }
    case 'rename':
      return { CallbackCommand: 'Live.CallbackAfterUpdateRoomInfo', ...about, RoomInfo }
    case 'give': {
      const owners = { OriginalOwner_Account: `host-${slot + given - 1}`, CurrentOwner_Account: owner }
      return { CallbackCommand: 'Live.CallbackAfterChangeOwner', ...about, RoomId, ...owners }
    }
    case 'score':
      return { CallbackCommand: 'Live.CallbackAfterSetMetadata', ...about, RoomId, Metadata: [{ Key: 'score', Value: String(EventTime) }] }
    case 'destroy':
      return { CallbackCommand: 'Live.CallbackAfterDestroyRoom', ...about, RoomId, EventType: 'DestroyByUser' }
  }
}
