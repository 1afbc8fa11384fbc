/** Paths of the vendor's REST commands are `/v4/{service}/{command}` (tc 1071/76832). */
export const roomService = 'live_engine_http_srv'
export const configService = 'live_config'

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

/** Commands that configure an application's callbacks and their signature (trtc 64418, 64419, 64420, 69528, 69529). */
export const configCommands = {
  setCallback: 'set_callback',
  updateCallback: 'update_callback',
  getCallback: 'get_callback',
  setCallbackToken: 'set_callback_token',
  getCallbackToken: 'get_callback_token',
} as const
const ofConfigService: ReadonlySet<string> = new Set(Object.values(configCommands))

/** @param command of either service: no name is in both */
export const getCommandPath = (command: string): string => `/v4/${ofConfigService.has(command) ? configService : roomService}/${command}`

/** Callbacks that state a fact about a room (trtc 64413). It is `Del`, not `Delete`. */
export const callbackCommands = {
  created: 'Live.CallbackAfterCreateRoom',
  updated: 'Live.CallbackAfterUpdateRoomInfo',
  ownerChanged: 'Live.CallbackAfterChangeOwner',
  destroyed: 'Live.CallbackAfterDestroyRoom',
  metadataSet: 'Live.CallbackAfterSetMetadata',
  metadataDeleted: 'Live.CallbackAfterDelMetadata',
  adminsChanged: 'Live.CallbackAfterModifyAdmin',
} as const

export const memberStateChangedCommand = 'Live.CallbackAfterMemberStateChanged'
/** Some pages use this name in the address, though not in the body (trtc 64424). */
export const memberStateChangedAlias = 'Live.CallbackMemberStateChanged'

export const cloudRecordingChangedCommand = 'Live.CallbackAfterCloudRecordingChanged'
/** The name on the international page (trtc 78428). */
const cloudRecordingChangedAlias = 'Follow.CallbackAfterCloudRecordingChanged'

const commandAliases: ReadonlyMap<string, string> = new Map([
  [memberStateChangedAlias, memberStateChangedCommand],
  [cloudRecordingChangedAlias, cloudRecordingChangedCommand],
])

/** The vendor has two names for some commands. Returns the name in the vendor's list of commands. */
export const toCanonicalCommand = (command: string): string => commandAliases.get(command) ?? command

/** A switch in the list of commands, not a callback. While it is on, the vendor allows an action whose before-hook failed (trtc 72210). */
export const nonBlockingSwitch = 'Live.CallbackBeforeCallBackNotBlock'

/** Commands of the vendor's list that state no fact about a room (trtc 64413; the last has two names: tc 647/78428, cn 269/129603). */
export const otherCallbackCommands = [
  memberStateChangedCommand,
  memberStateChangedAlias,
  'Live.CallbackAfterCreateRoomReachingThreshold',
  'Live.CallbackAfterCreateBattle',
  'Live.CallbackAfterStartBattle',
  'Live.CallbackAfterEndBattle',
  'Live.CallbackBeforeSendGift',
  nonBlockingSwitch,
  'Mic.CallbackAfterSeatInfoChanged',
  'Group.CallbackBeforeSendMsg',
  'Group.CallbackAfterSendMsg',
  'Follow.CallbackAfterFollowAdd',
  'Follow.CallbackAfterFollowDelete',
  cloudRecordingChangedAlias,
  cloudRecordingChangedCommand,
] as const

/** No command of the vendor's: ours, for finding out whether callbacks arrive. It is acknowledged, and nothing is made of it. */
export const testCallbackCommand = 'RoomLedger.Test'

/** The answer that the vendor expects to a callback, with HTTP 200 (every page). */
export const callbackAcknowledgement = { ActionStatus: 'OK', ErrorInfo: '', ErrorCode: 0 } as const

/** The operator of what the platform does by itself. */
export const systemOperator = '@TIM#SYSTEM'
/** `OptPlatform` of what was asked for over REST. */
export const restPlatform = 'RESTAPI'
