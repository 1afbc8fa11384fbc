import type { ParsedCallback } from '#live-engine'
import { toOnAirStreamName, toRoomStreamName, type CallbackEvidence } from '#room'
import type { Candidate } from '../admission/candidate.js'
import type { EnvelopeContext } from '../common/envelope.js'
import { getOnAirEventId, listAccountEventIds } from '../on-air/hidden-duplicates.js'
import type { OnAirWrite } from '../on-air/on-air-recorder.js'
import { getRawCallbackStreamName, toRawCallbackEvent, type PassthroughCallback } from './raw-callback.js'

/** The part of a callback that goes into one stream. */
export type CallbackWrite = Extract<ParsedCallback, { kind: 'fact' }> | OnAirWrite | PassthroughCallback

export const getStreamName = (write: CallbackWrite): string => {
  switch (write.kind) {
    case 'fact':
      return toRoomStreamName(write.fact.fact.data.roomId)
    case 'on-air':
      return toOnAirStreamName(write.onAir.data.roomId)
    default:
      return getRawCallbackStreamName(write)
  }
}

/** Returns the body and request that are stored with the event. A presence report has none. */
export const getEvidence = (write: CallbackWrite): CallbackEvidence | undefined => {
  switch (write.kind) {
    case 'fact':
      return write.fact.callback
    case 'on-air':
      return write.onAir.type === 'SeatsChanged' ? write.onAir.callback : undefined
    default:
      return write.callback
  }
}

/** Estimates the size of the event, in characters. */
export const measureWrite = (write: CallbackWrite): number => {
  if (write.kind !== 'fact') {
    return JSON.stringify(write).length
  }
  const { body, request } = write.fact.callback
  return body.length + (request ? JSON.stringify(request).length : 0)
}

/** Describes a write for the admission check. */
export const toCandidate = (stamp: EnvelopeContext, write: CallbackWrite): Candidate => {
  const stream = getStreamName(write)
  if (write.kind === 'fact') {
    const { id, formerId, fact, ...metadata } = write.fact
    return { ...fact, id, otherIds: formerId ? [formerId()] : [], stream, metadata } as unknown as Candidate
  }
  if (write.kind === 'on-air') {
    const { type, data, ...metadata } = write.onAir
    const ids = { id: getOnAirEventId(write.onAir), otherIds: listAccountEventIds(write.onAir) }
    return { ...ids, stream, type, data, metadata } as unknown as Candidate
  }
  return { ...toRawCallbackEvent(stamp, write), otherIds: [], stream }
}
