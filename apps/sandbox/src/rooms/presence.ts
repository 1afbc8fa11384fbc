import { memberStateChangedCommand } from '#live-engine/wire'
import { VendorApiError } from '../vendor-api-error.js'
import type { SandboxActor, SandboxRoom } from './room.js'
import { withRoom, readAccount, sendCallback, type SandboxContext } from './context.js'

const member = (room: SandboxRoom, account: string) => room.members.find((one) => one.account === account)
const notMember = () => new VendorApiError(100005, 'not a member of the room')

/** Every entry counts as a view, repeated ones too. Entering once more while inside is a second entry (another device). */
export const enterRoom = withRoom((world, actor, room) => {
  const known = member(room, actor.account)
  if (!known && room.members.length >= room.info.MaxMemberCount) {
    throw new VendorApiError(100008, 'room is full')
  }
  if (known) {
    known.online = true
  } else {
    room.members.push({ account: actor.account, online: true })
  }
  room.entries += 1
  if (actor.account === room.owner) {
    room.ownerLeftAt = room.ownerLostAt = null
  }
  announce(world, actor, room, 'Enter')
})

export const leaveRoom = withRoom((world, actor, room) => {
  if (!member(room, actor.account)) {
    throw notMember()
  }
  room.members = room.members.filter((one) => one.account !== actor.account)
  if (actor.account === room.owner) {
    room.ownerLeftAt = world.now()
    room.ownerLostAt = null
  }
  announce(world, actor, room, 'Leave')
})

const heartbeat = (isHeard: boolean) =>
  withRoom((world, actor, room) => {
    const known = member(room, actor.account)
    if (!known) {
      throw notMember()
    }
    if (known.online === isHeard) {
      return
    }
    known.online = isHeard
    if (actor.account === room.owner) {
      room.ownerLostAt = isHeard ? null : world.now()
    }
    announce(world, actor, room, isHeard ? 'HeartbeatRecover' : 'HeartbeatInterrupt')
  })

/** The moment at which the vendor notices; in real life 90 to 110 s after the connection is gone (cn 269/125793). */
export const loseHeartbeat = heartbeat(false)
export const resumeHeartbeat = heartbeat(true)

const announce = (
  world: SandboxContext,
  actor: SandboxActor,
  room: SandboxRoom,
  cause: 'Enter' | 'Leave' | 'HeartbeatInterrupt' | 'HeartbeatRecover',
) => {
  // A room in which only lost members are left counts as empty.
  const someone = room.members.some((one) => one.online)
  room.emptySince = someone ? null : (room.emptySince ?? world.now())
  const isOnline = cause === 'Enter' || cause === 'HeartbeatRecover'
  sendCallback(world, actor, room, memberStateChangedCommand, {
    // The one callback without an operator.
    Operator_Account: undefined,
    RoomId: room.roomId,
    EventType: isOnline ? 'Online' : 'Offline',
    EventCause: cause,
    MemberList: [{ Member_Account: actor.account }],
  })
}

/** Bots come and go without a callback (trtc 69079 names none). */
const bot = (change: (bots: string[], account: string) => string[]) =>
  withRoom((world, _actor, room, body) => {
    const account = readAccount(world, body['Robot_Account'], 'Robot_Account')
    const exempt = room.bots.length > 0
    room.bots = change(room.bots, account)
    // The wait of rule 1 begins when nothing exempts the room any more, not when people left.
    if (exempt && room.bots.length === 0 && room.emptySince !== null) {
      room.emptySince = world.now()
    }
  })

export const addBot = bot((bots, account) => (bots.includes(account) ? bots : [...bots, account]))
export const removeBot = bot((bots, account) => bots.filter((one) => one !== account))
