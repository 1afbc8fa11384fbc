import { memberStateCallbackType } from '#live-engine/wire'
import type { SandboxActor } from '../actor.js'
import { VendorApiError } from '../vendor-api-error.js'
import type { SandboxRoom } from './room.js'
import { withRoom, readAccount, sendCallback, type SandboxContext } from './context.js'
import { vacateSeat } from './seats.js'

const findMember = (room: SandboxRoom, account: string) => room.members.find((entry) => entry.account === account)
const notMemberError = () => new VendorApiError(100005, 'not a member of the room')

/** Adds a user to a room. Every entry counts as a view, even if the user is already in the room on another device. */
export const enterRoom = withRoom((context, actor, room) => {
  const member = findMember(room, actor.account)
  if (!member && room.members.length >= room.info.MaxMemberCount) {
    throw new VendorApiError(100008, 'room is full')
  }
  if (member) {
    member.online = true
  } else {
    room.members.push({ account: actor.account, online: true })
  }
  room.entries += 1
  if (actor.account === room.owner) {
    room.ownerLeftAt = room.ownerLostAt = null
  }
  reportMemberState(context, actor, room, 'Enter')
})

export const leaveRoom = withRoom((context, actor, room) => {
  if (!findMember(room, actor.account)) {
    throw notMemberError()
  }
  room.members = room.members.filter((entry) => entry.account !== actor.account)
  if (actor.account === room.owner) {
    room.ownerLeftAt = context.now()
    room.ownerLostAt = null
  }
  reportMemberState(context, actor, room, 'Leave')
  vacateSeat(context, actor, room, actor.account)
})

const createHeartbeatHandler = (isAlive: boolean) =>
  withRoom((context, actor, room) => {
    const member = findMember(room, actor.account)
    if (!member) {
      throw notMemberError()
    }
    if (member.online === isAlive) {
      return
    }
    member.online = isAlive
    if (actor.account === room.owner) {
      room.ownerLostAt = isAlive ? null : context.now()
    }
    reportMemberState(context, actor, room, isAlive ? 'HeartbeatRecover' : 'HeartbeatInterrupt')
  })

/**
 * Simulates the vendor detecting that a user's heartbeat has stopped. In production, that happens 90 to 110 s after the user disconnects
 * (see https://cloud.tencent.com/document/product/269/125793).
 */
export const loseHeartbeat = createHeartbeatHandler(false)
export const resumeHeartbeat = createHeartbeatHandler(true)

const reportMemberState = (
  context: SandboxContext,
  actor: SandboxActor,
  room: SandboxRoom,
  cause: 'Enter' | 'Leave' | 'HeartbeatInterrupt' | 'HeartbeatRecover',
) => {
  // A room counts as empty if all of its members are offline.
  const hasOnlineMember = room.members.some((entry) => entry.online)
  room.emptySince = hasOnlineMember ? null : (room.emptySince ?? context.now())
  const isOnline = cause === 'Enter' || cause === 'HeartbeatRecover'
  sendCallback(context, actor, room, memberStateCallbackType, {
    // Member callbacks do not include an operator account.
    Operator_Account: undefined,
    RoomId: room.roomId,
    EventType: isOnline ? 'Online' : 'Offline',
    EventCause: cause,
    MemberList: [{ Member_Account: actor.account }],
  })
}

/** Creates a handler that adds or removes a bot. The vendor documents no callback for this (see https://trtc.io/document/69079). */
const createBotHandler = (change: (bots: string[], account: string) => string[]) =>
  withRoom((context, _actor, room, body) => {
    const account = readAccount(context, body['Robot_Account'], 'Robot_Account')
    const hadBots = room.bots.length > 0
    room.bots = change(room.bots, account)
    // The empty-room timer starts when the last bot is removed, not when the last user left.
    if (hadBots && room.bots.length === 0 && room.emptySince !== null) {
      room.emptySince = context.now()
    }
  })

export const addBot = createBotHandler((bots, account) => (bots.includes(account) ? bots : [...bots, account]))
export const removeBot = createBotHandler((bots, account) => bots.filter((bot) => bot !== account))
