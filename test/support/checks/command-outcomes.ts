import { vendorApiByCommand, type CommandKind } from '../steps/room-steps.js'

export const writeApis = Object.values(vendorApiByCommand)

/** The expected room after each command has succeeded. */
export const roomAfterSuccess: Record<CommandKind, object> = {
  'create-room': { status: 'active', owner: 'anna', info: { roomName: 'First' } },
  'update-room': { status: 'active', owner: 'anna', info: { roomName: 'Second' } },
  'change-owner': { status: 'active', owner: 'ben' },
  'destroy-room': { status: 'destroyed', destroyCause: null, statistics: { totalViewers: 0 } },
}

/** The expected room after each command has failed. */
export const notFoundProblem = { type: '/problems/not-found' }
export const unchangedRoom = { status: 'active', owner: 'anna', info: { roomName: 'First' }, pendingOperations: [] }
