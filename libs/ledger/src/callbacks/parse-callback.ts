import { randomUUID } from 'node:crypto'
import type { CallbackReader, ParsedCallback, RawCallback } from '#live-engine'
import { isBeforeHook, toRoomStreamName } from '#room'
import { getStreamName, type CallbackWrite } from './callback-write.js'
import { isPassthroughCallback, type BeforeHookDetails, type PassthroughCallback } from './raw-callback.js'

/**
 * A callback as it was received. The `BeforeHookDetails` fields apply only to before-hooks (callbacks that precede an action). Their
 * `occurrence` field tells a repeated delivery from a new callback with the same content. Without it, every delivery is recorded.
 */
export type IncomingCallback = RawCallback & BeforeHookDetails & Pick<PassthroughCallback, 'isNew'>

/** @param now The time of receipt, unless the callback has its own. */
export const parseCallback = (read: CallbackReader, incoming: IncomingCallback, now: string): ParsedCallback | PassthroughCallback => {
  const callback = read(incoming, now)
  if (!isPassthroughCallback(callback)) {
    return callback
  }
  if (!isBeforeHook(incoming.command, callback.callback.body)) {
    return { ...callback, arrivedAt: now }
  }
  const { occurrence = randomUUID(), response, isNew } = incoming
  return { ...callback, occurrence, response, isNew }
}

/** Returns the callback's main write, or undefined if the callback is not stored or is an invalid member callback. */
export const toCallbackWrite = (callback: ParsedCallback): CallbackWrite | undefined => {
  if ('onAir' in callback && callback.onAir && callback.onAir.type !== 'InvalidPresence') {
    return { kind: 'on-air', onAir: callback.onAir }
  }
  return callback.kind === 'fact' || isPassthroughCallback(callback) ? callback : undefined
}

/** Returns the stream of the callback's main write, or an empty string if it has none. */
export const getCallbackStream = (callback: ParsedCallback): string => {
  const write = toCallbackWrite(callback)
  return write ? getStreamName(write) : ''
}

/** Callbacks in the same lane must stay in order. A room's facts and its on-air events share one lane. */
export const getCallbackLane = (callback: ParsedCallback): string => {
  const write = toCallbackWrite(callback)
  return write?.kind === 'on-air' ? toRoomStreamName(write.onAir.data.roomId) : getCallbackStream(callback)
}
