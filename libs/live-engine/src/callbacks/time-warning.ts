import { tryParseJson } from '#formats'
import { FieldReader } from '../translate/field-reader.js'
import { readOccurrenceTime } from '../translate/time.js'
import { callbackCommands, toCanonicalCommand, type VendorObject } from '../wire/index.js'
import type { CallbackReaderOptions, RawCallback } from './read-callback.js'

/**
 * Why an imported callback may be dated wrongly:
 * - `implausible`: its own time is implausible, so it is dated by `receivedAt`.
 * - `no-offset`: it has no time of its own, and its `receivedAt` has no offset.
 */
export type TimeWarning = 'implausible' | 'no-offset'

/** Checks how a recorded import line was dated. */
export const findTimeWarning = (
  raw: RawCallback,
  now: string,
  isPlausible: CallbackReaderOptions['isPlausible'],
): TimeWarning | undefined => {
  const { receivedAt, mayBeLocalTime } = raw
  const content = receivedAt !== undefined && typeof raw.body === 'string' ? tryParseJson(raw.body.trim()) : undefined
  if (!content) {
    return undefined
  }
  const body = new FieldReader(content as VendorObject)
  const isCreate = toCanonicalCommand(body.text('CallbackCommand') ?? raw.command ?? '') === callbackCommands.created
  const occurrence = readOccurrenceTime(body, body.object('RoomInfo'), { isCreate, now, receivedAt, mayBeLocalTime, isPlausible })
  if (occurrence?.claimedAt !== undefined) {
    return 'implausible'
  }
  return mayBeLocalTime && occurrence?.timeSource === 'received' ? 'no-offset' : undefined
}
