import { changeOwner, destroyRoom, updateRoom } from '../commands/change-room.js'
import { createRoom } from '../commands/create-room.js'
import { updatableFields } from '../rooms/info-rules.js'
import { addBot, enterRoom, leaveRoom, loseHeartbeat, removeBot, resumeHeartbeat } from '../rooms/presence.js'
import type { CommandHandler, SandboxContext } from '../rooms/context.js'
import { toLedgerFieldName } from '../rooms/room.js'

type Fields = Record<string, unknown>

/** Converts the room fields of an action from the ledger's names to the vendor's. */
const toRoomInfo = (body: Fields): Fields => ({
  RoomId: body['roomId'],
  ...Object.fromEntries(updatableFields.map((name) => [name, body[toLedgerFieldName(name)]])),
})
const toCreateBody = (body: Fields): Fields => ({
  RoomInfo: { ...toRoomInfo(body), RoomType: 'Live', SeatTemplate: body['seatTemplate'] ?? 'VideoDynamicGrid9Seats' },
})
const toBotBody = (body: Fields): Fields => ({ Robot_Account: body['bot'] ?? body['account'] })

/** Maps each client action to its handler and to the fields, other than the room ID, that the vendor's client would send. */
const actions = new Map<unknown, readonly [CommandHandler, ((body: Fields) => Fields)?]>([
  ['create', [createRoom, toCreateBody]],
  ['enter', [enterRoom]],
  ['leave', [leaveRoom]],
  ['loseHeartbeat', [loseHeartbeat]],
  ['resumeHeartbeat', [resumeHeartbeat]],
  ['addBot', [addBot, toBotBody]],
  ['removeBot', [removeBot, toBotBody]],
  ['transferOwner', [changeOwner, (body) => ({ NewOwner_Account: body['newOwner'] })]],
  ['rename', [updateRoom, ({ roomId, roomName }) => ({ RoomInfo: { RoomId: roomId, RoomName: roomName } })]],
  ['update', [updateRoom, (body) => ({ RoomInfo: toRoomInfo(body) })]],
  ['dissolve', [destroyRoom]],
])

/**
 * Simulates a client action: `{roomId, account, action, platform?, clientIp?, …}`. `account` becomes the operator of the resulting
 * callbacks, and `platform` (default: Android) becomes their OptPlatform. For bot actions, `bot` defaults to `account`. `deed` is
 * accepted as an alias of `action`.
 * @returns the vendor's response, or the validation errors of the request
 * @throws VendorApiError if the vendor would reject the action
 */
export function runClientAction(context: SandboxContext, body: Fields): { response: object | void } | { errors: Record<string, string> } {
  const { account, platform = 'Android', clientIp = '127.0.0.1' } = body
  const name = body['action'] ?? body['deed']
  const definition = actions.get(name)
  const errors: Record<string, string> = {}
  if (!definition) {
    errors['action'] = `must be one of ${[...actions.keys()].join(', ')}`
  }
  for (const [field, value] of Object.entries({ account, platform, clientIp })) {
    if (typeof value !== 'string' || (field === 'account' && value === '')) {
      errors[field] = 'must be a string'
    }
  }
  if (name === 'rename' && body['roomName'] === undefined) {
    errors['roomName'] = 'is missing'
  }
  if (!definition || Object.keys(errors).length > 0) {
    return { errors }
  }
  const [handler, toVendorBody] = definition
  const actor = { account: String(account), platform: String(platform), clientIp: String(clientIp), responseSent: Promise.resolve() }
  context.markChanged()
  return { response: handler(context, actor, { RoomId: body['roomId'], ...toVendorBody?.(body) }) }
}
