import { changeOwner, destroyRoom, updateRoom } from '../commands/change-room.js'
import { createRoom } from '../commands/create-room.js'
import { updatableFields } from '../rooms/info-rules.js'
import { addBot, enterRoom, leaveRoom, loseHeartbeat, removeBot, resumeHeartbeat } from '../rooms/presence.js'
import type { CommandHandler, SandboxContext } from '../rooms/context.js'
import { toLedgerFieldName } from '../rooms/room.js'

type Act = Record<string, unknown>

/** Fields of a room that a client gives in our spelling, in the wire's. */
const info = (act: Act): Act => ({
  RoomId: act['roomId'],
  ...Object.fromEntries(updatableFields.map((name) => [name, act[toLedgerFieldName(name)]])),
})
const newRoom = (act: Act): Act => ({
  RoomInfo: { ...info(act), RoomType: 'Live', SeatTemplate: act['seatTemplate'] ?? 'VideoDynamicGrid9Seats' },
})
const bot = (act: Act): Act => ({ Robot_Account: act['bot'] ?? act['account'] })

/** Actions of a client, with the fields that the vendor's own client would send beside the room's id. */
const actions = new Map<unknown, readonly [CommandHandler, ((act: Act) => Act)?]>([
  ['create', [createRoom, newRoom]],
  ['enter', [enterRoom]],
  ['leave', [leaveRoom]],
  ['loseHeartbeat', [loseHeartbeat]],
  ['resumeHeartbeat', [resumeHeartbeat]],
  ['addBot', [addBot, bot]],
  ['removeBot', [removeBot, bot]],
  ['transferOwner', [changeOwner, (act) => ({ NewOwner_Account: act['newOwner'] })]],
  ['rename', [updateRoom, ({ roomId, roomName }) => ({ RoomInfo: { RoomId: roomId, RoomName: roomName } })]],
  ['update', [updateRoom, (act) => ({ RoomInfo: info(act) })]],
  ['dissolve', [destroyRoom]],
])

/**
 * Plays a client's action: `{roomId, account, action, platform?, clientIp?, …}`. The account is the operator of what follows, the
 * platform (default Android) its OptPlatform. `bot` names a bot; without it the account itself is one. `action` was once called
 * `deed`, which is still taken.
 * @returns the vendor's response, or what is wrong with the request itself
 * @throws Refusal
 */
export function runClientAction(world: SandboxContext, body: Act): { response: object | void } | { errors: Record<string, string> } {
  const { account, platform = 'Android', clientIp = '127.0.0.1' } = body
  const name = body['action'] ?? body['deed']
  const known = actions.get(name)
  const errors: Record<string, string> = {}
  if (!known) {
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
  if (!known || Object.keys(errors).length > 0) {
    return { errors }
  }
  const [action, wireBody] = known
  const actor = { account: String(account), platform: String(platform), clientIp: String(clientIp), responseSent: Promise.resolve() }
  world.markChanged()
  return { response: action(world, actor, { RoomId: body['roomId'], ...wireBody?.(body) }) }
}
