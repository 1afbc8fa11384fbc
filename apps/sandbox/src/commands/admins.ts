import { callbackCommands, limits } from '#live-engine/wire'
import { done, illegal, refuse } from '../outcome.js'
import { inRoom, checkOperator, readAccount, sendCallback } from '../rooms/world.js'

/** `get_admin_list`: the room's own admins, without the owner. */
export const getAdmins = inRoom((_world, _actor, room) => done({ Admin_Account: room.admins }))

/** `modify_admin`: the callback names the accounts for which something changed. */
export const modifyAdmins = inRoom((world, actor, room, { OpType: change, Admin_Account: given }) => {
  if (change !== 'add' && change !== 'delete') return illegal('OpType must be add or delete')
  if (!Array.isArray(given) || given.length === 0) return illegal('Admin_Account must be an array of accounts')
  const named = new Set<string>()
  for (const value of given as unknown[]) {
    const read = readAccount(world, value, 'Admin_Account')
    if (!('account' in read)) return read
    named.add(read.account)
  }
  const refusal = checkOperator(world, actor, room)
  if (refusal) return refusal
  const changed = [...named].filter((account) => room.admins.includes(account) === (change === 'delete'))
  if (changed.length === 0) return done()
  const after = change === 'add' ? [...room.admins, ...changed] : room.admins.filter((account) => !named.has(account))
  if (after.length > limits.admins) return refuse(100020, `a room has at most ${limits.admins} admins`)
  room.admins = after
  // Mind the small o of `opType`: the command spells it OpType.
  return sendCallback(world, actor, room, callbackCommands.adminsChanged, { RoomId: room.roomId, Admin_Account: changed, opType: change })
})
