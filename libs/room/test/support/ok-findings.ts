/** Builds and reads rooms in which a command's callback is missing when its check runs. */
import { buildBroadcasts, decideResolution, decideVendorEvent, getOwnerTrailItems } from '../../src/index.js'
import { accepted, append, at, buildObservation, created, getOperation, requested } from './fixtures.js'

export const start = () => created('anna', { roomName: 'a' }).at(0)
export const command = (type, id, parameters, ms) => [requested(type, id, parameters, ms), accepted(id, ms + 100)]
export const transfer = (id, newOwner, ms) => command('OwnerChangeRequested', id, { newOwner }, ms)
export const rename = (id, roomName, ms) => command('RoomUpdateRequested', id, { roomName }, ms)
export const takeDown = (id, ms) => command('RoomDestructionRequested', id, {}, ms)

export const resolve = (state, operationId, read, ms = 40_000) => {
  const options = { lateExecutionMs: 5_000, wasContradictedBefore: true, rejectionEventId: `rejection of ${operationId}` }
  const observation = buildObservation({ ...read, operationId }, ms)
  return append(state, decideResolution(state, getOperation(state, operationId), observation, options), ms + 50)
}

export const receive = (state, { type, data }, ms, { ours = true } = {}) => {
  const callback = { id: `callback ${ms}`, fact: { type, data }, occurredAt: at(ms), timeSource: 'eventTime', source: 'callback', ours }
  return append(state, decideVendorEvent(state, { ...callback, actor: { kind: 'apiClient', id: 'administrator' } }), 100_000)
}

export const receiveAll = (state, callbacks) => callbacks.reduce((current, [callback, ms]) => receive(current, callback, ms), state)
export const listBroadcasts = (state) =>
  buildBroadcasts('r', state).map(({ startedAt, endedAt, uncertain }) => [startedAt, endedAt, uncertain])
export const listOwners = (state) => getOwnerTrailItems(state).map(({ life, to }) => `${life} ${to}`)
export const exact = (from, to) => [at(from), to === undefined ? null : at(to), false]
