/** A vendor callback that reports an event in a room. */
export interface Callback {
  readonly CallbackCommand: string
  readonly [field: string]: unknown
}

export type RoomAction = 'create' | 'rename' | 'changeOwner' | 'score' | 'destroy'

export interface CallbackOptions {
  readonly RoomId: string
  /** Unix milliseconds. */
  readonly EventTime: number
  /** The room's number. Account IDs are derived from it, so that each account owns only a few rooms. */
  readonly slot: number
  /** The number of owner changes in the room so far, including this one. */
  readonly ownerChanges: number
}

/** Keeps owners consistent: each owner change names the owner that the earlier callbacks set. */
export const createCallback = (action: RoomAction, { RoomId, EventTime, slot, ownerChanges }: CallbackOptions): Callback => {
  const commonFields = { Operator_Account: 'anna', EventTime }
  const RoomInfo = { RoomId, RoomName: `Room ${EventTime}`, RoomType: 'Live', MaxMemberCount: 50, Category: [1, 2], ActivityStatus: 1 }
  const owner = `host-${slot + ownerChanges}`
  switch (action) {
    case 'create':
      return { CallbackCommand: 'Live.CallbackAfterCreateRoom', ...commonFields, RoomInfo: { ...RoomInfo, Owner_Account: owner } }
    case 'rename':
      return { CallbackCommand: 'Live.CallbackAfterUpdateRoomInfo', ...commonFields, RoomInfo }
    case 'changeOwner': {
      const owners = { OriginalOwner_Account: `host-${slot + ownerChanges - 1}`, CurrentOwner_Account: owner }
      return { CallbackCommand: 'Live.CallbackAfterChangeOwner', ...commonFields, RoomId, ...owners }
    }
    case 'score':
      return {
        CallbackCommand: 'Live.CallbackAfterSetMetadata',
        ...commonFields,
        RoomId,
        Metadata: [{ Key: 'score', Value: String(EventTime) }],
      }
    case 'destroy':
      return { CallbackCommand: 'Live.CallbackAfterDestroyRoom', ...commonFields, RoomId, EventType: 'DestroyByUser' }
  }
}
