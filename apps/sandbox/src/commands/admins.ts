import { callbackCommands, vendorLimits } from '#live-engine/wire'
import { invalidParameterError, VendorApiError } from '../vendor-api-error.js'
import { withRoom, assertOperator, readAccount, sendCallback } from '../rooms/context.js'

/** `get_admin_list`: the room's own admins, without the owner. */
export const getAdmins = withRoom((_world, _actor, room) => ({ Admin_Account: room.admins }))

/** `modify_admin`: the callback names the accounts for which something changed. */
export const modifyAdmins = withRoom((world, actor, room, { OpType: change, Admin_Account: given }) => {
  if (change !== 'add' && change !== 'delete') {
    throw invalidParameterError('OpType must be add or delete')
  }
  if (!Array.isArray(given) || given.length === 0) {
    throw invalidParameterError('Admin_Account must be an array of accounts')
  }
  const named = new Set(given.map((value) => readAccount(world, value, 'Admin_Account')))
  assertOperator(world, actor, room)
  const changed = [...named].filter((account) => room.admins.includes(account) === (change === 'delete'))
  if (changed.length === 0) {
    return
  }
  const after = change === 'add' ? [...room.admins, ...changed] : room.admins.filter((account) => !named.has(account))
  if (after.length > vendorLimits.admins) {
    throw new VendorApiError(100020, `a room has at most ${vendorLimits.admins} admins`)
  }
  room.admins = after
  // Mind the small o of `opType`: the command spells it OpType.
  sendCallback(world, actor, room, callbackCommands.adminsChanged, { RoomId: room.roomId, Admin_Account: changed, opType: change })
})
