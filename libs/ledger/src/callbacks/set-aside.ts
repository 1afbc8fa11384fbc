import type { EventToAppend, JsonObject } from '#store'
import type { ReadCallback } from '#live-engine'
import { deriveId, newSalt, type Stamp } from '../envelope.js'
import { keptPrefix, quarantinePrefix } from '../streams.js'

/** A callback that is no fact and is kept whole: in quarantine where it was not recognised. */
export type CallbackSetAside = Extract<ReadCallback, { kind: 'kept' | 'unrecognised' }>

export const isSetAside = (callback: ReadCallback): callback is CallbackSetAside =>
  callback.kind === 'kept' || callback.kind === 'unrecognised'

/** One stream for each command. */
export const streamAsideOf = ({ kind, command }: CallbackSetAside): string => `${kind === 'kept' ? keptPrefix : quarantinePrefix}${command}`

/** The event that keeps it; the same callback again, however it is written, gets the same id. */
export const setAside = ({ sdkAppId, now }: Stamp, { kind, callback, ...data }: CallbackSetAside): EventToAppend => {
  const { command: addressed, receivedAt, bodySha256, contentSha256 = bodySha256 } = callback
  const [category, type] = kind === 'kept' ? ['callbackKept', 'CallbackKept'] : ['callbackQuarantine', 'CallbackQuarantined']
  const recordedAt = now()
  const metadata = {
    schema: 1,
    occurredAt: receivedAt ?? recordedAt,
    recordedAt,
    source: 'callback',
    timeSource: 'received',
    salt: newSalt(),
    actor: { kind: 'system', id: 'vendor' },
    sdkAppId,
    callback: callback as unknown as JsonObject,
  }
  return { id: deriveId(category, sdkAppId, data.command, addressed, contentSha256), type, data, metadata }
}
