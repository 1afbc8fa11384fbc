import { callbackCommands, vendorLimits } from '#live-engine/wire'
import { invalidParameterError, VendorApiError } from '../vendor-api-error.js'
import { withRoom, assertOwnerOrAppAdmin, readAccount, sendCallback } from '../rooms/context.js'

/** `get_admin_list`: returns the room's admins, not including the owner. */
export const getAdmins = withRoom((_context, _actor, room) => ({ Admin_Account: room.admins }))

/** `modify_admin`: adds or removes admins. The callback lists only the accounts that were actually added or removed. */
export const modifyAdmins = withRoom((context, actor, room, { OpType: change, Admin_Account: rawAccounts }) => {
  if (change !== 'add' && change !== 'delete') {
    throw invalidParameterError('OpType must be add or delete')
  }
  if (!Array.isArray(rawAccounts) || rawAccounts.length === 0) {
    throw invalidParameterError('Admin_Account must be an array of accounts')
  }
  const accounts = new Set(rawAccounts.map((value) => readAccount(context, value, 'Admin_Account')))
  assertOwnerOrAppAdmin(context, actor, room)
  const changed = [...accounts].filter((account) => room.admins.includes(account) === (change === 'delete'))
  if (changed.length === 0) {
    return
  }
  const newAdmins = change === 'add' ? [...room.admins, ...changed] : room.admins.filter((account) => !accounts.has(account))
  if (newAdmins.length > vendorLimits.admins) {
    throw new VendorApiError(100020, `a room has at most ${vendorLimits.admins} admins`)
  }
  room.admins = newAdmins
  // The callback spells the field `opType`, although the REST request spells it `OpType`.
  sendCallback(context, actor, room, callbackCommands.adminsChanged, { RoomId: room.roomId, Admin_Account: changed, opType: change })
})
