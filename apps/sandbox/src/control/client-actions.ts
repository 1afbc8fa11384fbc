import type { CallbackDelivery } from '../callback-sender.js'
import { autoDestroyRoom } from '../commands/auto-destroy.js'
import { changeOwner, destroyRoom, takeDownRoom, updateRoom } from '../commands/change-room.js'
import { createRoom } from '../commands/create-room.js'
import { leaveSeat, takeSeat } from '../commands/seats.js'
import { sendGift, validateGift } from '../commands/send-gift.js'
import { updatableFields } from '../rooms/info-rules.js'
import { addBot, enterRoom, leaveRoom, loseHeartbeat, removeBot, resumeHeartbeat } from '../rooms/presence.js'
import type { CommandHandler, SandboxContext } from '../rooms/context.js'
import { toLedgerFieldName } from '../rooms/room.js'

type Fields = Record<string, unknown>

/** Converts the room fields of a simulated client action to the vendor's field names. */
const toRoomInfo = (body: Fields): Fields => ({
  RoomId: body['roomId'],
  ...Object.fromEntries(updatableFields.map((name) => [name, body[toLedgerFieldName(name)]])),
})
const toCreateBody = (body: Fields): Fields => ({
  RoomInfo: { ...toRoomInfo(body), RoomType: 'Live', SeatTemplate: body['seatTemplate'] ?? 'VideoDynamicGrid9Seats' },
})
const toBotBody = (body: Fields): Fields => ({ Robot_Account: body['bot'] ?? body['account'] })

/**
 * Maps each simulated client action to its handler, and optionally to a function that builds the handler's request fields. `RoomId` is
 * added separately.
 */
const actions = new Map<unknown, readonly [CommandHandler, ((body: Fields) => Fields)?]>([
  ['create', [createRoom, toCreateBody]],
  ['enter', [enterRoom]],
  ['leave', [leaveRoom]],
  ['loseHeartbeat', [loseHeartbeat]],
  ['resumeHeartbeat', [resumeHeartbeat]],
  ['takeSeat', [takeSeat, (body) => ({ Index: body['seat'] })]],
  ['leaveSeat', [leaveSeat]],
  ['addBot', [addBot, toBotBody]],
  ['removeBot', [removeBot, toBotBody]],
  ['transferOwner', [changeOwner, (body) => ({ NewOwner_Account: body['newOwner'] })]],
  ['rename', [updateRoom, ({ roomId, roomName }) => ({ RoomInfo: { RoomId: roomId, RoomName: roomName } })]],
  ['update', [updateRoom, (body) => ({ RoomInfo: toRoomInfo(body) })]],
  ['dissolve', [destroyRoom]],
  ['takeDown', [takeDownRoom]],
  ['autoDestroy', [autoDestroyRoom]],
  ['sendGift', [sendGift, ({ to, giftId, count, coins }) => ({ to, giftId, count, coins })]],
])

type ActionResult =
  /** `callbacks` is present if the action was to wait for them. */
  | { readonly response: object | void; readonly callbacks: readonly CallbackDelivery[] | undefined }
  | { readonly errors: Record<string, string> }

/**
 * Simulates an action in the vendor's client app. The body is `{roomId, account, action, wait?, platform?, clientIp?, …}`. The resulting
 * callbacks report `account` as the acting user and `platform` (default: Android) as OptPlatform. For bot actions, `bot` defaults to
 * `account`.
 * @returns the vendor's response, or the validation errors of the request
 * @throws VendorApiError if the vendor would reject the action
 */
export async function runClientAction(context: SandboxContext, body: Fields): Promise<ActionResult> {
  const { action: name, account, wait = false, platform = 'Android', clientIp = '127.0.0.1' } = body
  const definition = actions.get(name)
  const errors = name === 'sendGift' ? validateGift(body) : {}
  if (typeof wait !== 'boolean') {
    errors['wait'] = 'must be true or false'
  }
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
  const response = await Promise.resolve(handler(context, actor, { RoomId: body['roomId'], ...toVendorBody?.(body) }))
  return { response, callbacks: wait ? await context.sender.waitFor(actor) : undefined }
}
