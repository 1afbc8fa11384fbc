/**
 * The service name in the room API's paths, which have the form `/v4/{service}/{command}` (see
 * https://www.tencentcloud.com/document/product/1071/76832).
 */
export const roomApiServiceName = 'live_engine_http_srv'
export const seatApiServiceName = 'room_engine_http_mic'
export const configApiServiceName = 'live_config'

export const restCommands = {
  createRoom: 'create_room',
  updateRoomInfo: 'update_room_info',
  changeRoomOwner: 'change_room_owner',
  destroyRoom: 'destroy_room',
  getRoomInfo: 'get_room_info',
  getRoomList: 'get_room_list',
  setRoomMetadata: 'set_room_metadata',
  getRoomMetadata: 'get_room_metadata',
  delRoomMetadata: 'del_room_metadata',
  getAdminList: 'get_admin_list',
  modifyAdmin: 'modify_admin',
} as const

/**
 * The commands that configure an application's callbacks and callback signing (see https://trtc.io/document/64418,
 * https://trtc.io/document/64419, https://trtc.io/document/64420, https://trtc.io/document/69528, https://trtc.io/document/69529).
 */
export const configCommands = {
  setCallback: 'set_callback',
  updateCallback: 'update_callback',
  getCallback: 'get_callback',
  setCallbackToken: 'set_callback_token',
  getCallbackToken: 'get_callback_token',
} as const
const configCommandNames: ReadonlySet<string> = new Set(Object.values(configCommands))

/** The REST command that returns the current seats of a room (see https://trtc.io/document/64427). */
export const getSeatListCommand = 'get_seat_list'

/** Returns the REST path of a command. Command names are unique across the vendor's services, so the name determines the path. */
export const getCommandPath = (command: string): string => {
  if (command === getSeatListCommand) {
    return `/v4/${seatApiServiceName}/${command}`
  }
  return `/v4/${configCommandNames.has(command) ? configApiServiceName : roomApiServiceName}/${command}`
}

/** The callback types that report a room change (see https://trtc.io/document/64413). Note that the vendor writes `Del`, not `Delete`. */
export const callbackCommands = {
  created: 'Live.CallbackAfterCreateRoom',
  updated: 'Live.CallbackAfterUpdateRoomInfo',
  ownerChanged: 'Live.CallbackAfterChangeOwner',
  destroyed: 'Live.CallbackAfterDestroyRoom',
  metadataSet: 'Live.CallbackAfterSetMetadata',
  metadataDeleted: 'Live.CallbackAfterDelMetadata',
  adminsChanged: 'Live.CallbackAfterModifyAdmin',
} as const

export const seatsChangedCallbackType = 'Mic.CallbackAfterSeatInfoChanged'

export const memberStateCallbackType = 'Live.CallbackAfterMemberStateChanged'
/**
 * An alias for the member state callback. Some vendor examples use it in the query string, but not in the body (see
 * https://trtc.io/document/64424).
 */
export const memberStateChangedAlias = 'Live.CallbackMemberStateChanged'

export const cloudRecordingCallbackType = 'Live.CallbackAfterCloudRecordingChanged'
/** The name of the cloud recording callback on the vendor's international site (see https://trtc.io/document/78428). */
const cloudRecordingChangedAlias = 'Follow.CallbackAfterCloudRecordingChanged'

const commandAliases: ReadonlyMap<string, string> = new Map([
  [memberStateChangedAlias, memberStateCallbackType],
  [cloudRecordingChangedAlias, cloudRecordingCallbackType],
])

/** Returns the canonical name of a callback type. The vendor uses two names for some types. */
export const toCanonicalCommand = (command: string): string => commandAliases.get(command) ?? command

/**
 * A vendor option that is enabled by adding this name to the list of callback types. With this option, the vendor allows an action even if
 * its approval callback fails (see https://trtc.io/document/72210).
 */
export const nonBlockingHooksFlag = 'Live.CallbackBeforeCallBackNotBlock'

/**
 * The known callback types that do not report a room change (see https://trtc.io/document/64413). The cloud recording callback has two
 * names (see https://www.tencentcloud.com/document/product/647/78428, https://cloud.tencent.com/document/product/269/129603).
 */
export const otherCallbackCommands = [
  memberStateCallbackType,
  memberStateChangedAlias,
  'Live.CallbackAfterCreateRoomReachingThreshold',
  'Live.CallbackAfterCreateBattle',
  'Live.CallbackAfterStartBattle',
  'Live.CallbackAfterEndBattle',
  'Live.CallbackBeforeSendGift',
  nonBlockingHooksFlag,
  seatsChangedCallbackType,
  'Group.CallbackBeforeSendMsg',
  'Group.CallbackAfterSendMsg',
  'Follow.CallbackAfterFollowAdd',
  'Follow.CallbackAfterFollowDelete',
  cloudRecordingChangedAlias,
  cloudRecordingCallbackType,
] as const

/** Our own callback type for testing whether callbacks arrive. The service acknowledges it without storing it. */
export const testCallbackCommand = 'RoomLedger.Test'

/** The response body that the vendor expects for every callback, with HTTP status 200. */
export const callbackAcknowledgement = { ActionStatus: 'OK', ErrorInfo: '', ErrorCode: 0 } as const

/** The account ID that appears in callbacks when the vendor performs an action automatically. */
export const vendorSystemAccount = '@TIM#SYSTEM'
/** The `OptPlatform` of actions requested through the REST API. */
export const restApiPlatformName = 'RESTAPI'
