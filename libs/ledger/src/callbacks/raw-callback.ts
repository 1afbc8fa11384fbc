import type { EventToAppend, JsonObject } from '#store'
import { cloudRecordingCallbackType, type ParsedCallback } from '#live-engine'
import { deriveId, createSalt, type EnvelopeContext } from '../common/envelope.js'
import type { BeforeHookResponse } from '../stored-events/stored-callback.js'
import { keptCallbackStreamPrefix, quarantinePrefix } from '../common/streams.js'

/** Extra data for a before-hook callback. These callbacks have no ID or timestamp, so two separate calls can have identical content. */
export interface BeforeHookDetails {
  /** Distinguishes separate callbacks that have identical content. A callback is a duplicate only if this value matches too. */
  readonly occurrence?: string | undefined
  readonly response?: BeforeHookResponse | undefined
}

/**
 * A callback that is stored as is instead of becoming a room event. Either `LIVE_CALLBACK_KEEP` lists its command, or the parser did not
 * recognize it.
 */
export type PassthroughCallback = Extract<ParsedCallback, { kind: 'kept' | 'unrecognised' }> &
  BeforeHookDetails & {
    /** When this process received the callback. Default: the time of the append. */
    readonly arrivedAt?: string | undefined
    /** True for a before-hook that has just arrived, and therefore cannot be in the store yet. */
    readonly isNew?: boolean | undefined
  }

export const isPassthroughCallback = (callback: ParsedCallback): callback is PassthroughCallback =>
  callback.kind === 'kept' || callback.kind === 'unrecognised'

/** Returns the name of the stream that stores the callback. Each callback type (`command`) has its own stream. */
export const getRawCallbackStreamName = ({ kind, command }: PassthroughCallback): string =>
  `${kind === 'kept' ? keptCallbackStreamPrefix : quarantinePrefix}${command}`

/** Builds the event that stores the callback. Duplicates get the same event ID, even if their JSON is formatted differently. */
export const toRawCallbackEvent = ({ sdkAppId, now }: EnvelopeContext, passthrough: PassthroughCallback): EventToAppend => {
  const { kind, command, callback, occurrence, response } = passthrough
  const data: JsonObject = passthrough.kind === 'kept' ? { command } : { command, why: passthrough.why, whyCode: passthrough.whyCode }
  const { command: commandInQuery, receivedAt, bodySha256, contentSha256 = bodySha256 } = callback
  const [category, type] = kind === 'kept' ? ['callbackKept', 'CallbackKept'] : ['callbackQuarantine', 'CallbackQuarantined']
  const recordedAt = now()
  const metadata = {
    schema: 1,
    occurredAt: receivedAt ?? passthrough.arrivedAt ?? recordedAt,
    recordedAt,
    source: 'callback',
    timeSource: 'received',
    salt: createSalt(),
    actor: { kind: 'system', id: 'vendor' },
    sdkAppId,
    callback: callback as unknown as JsonObject,
  }
  // The vendor sends the cloud recording callback under two command names. Map both to one, so that they produce the same event ID.
  // Other commands are left as they are, because mapping them would change event IDs that earlier releases have already stored.
  const queryCommand = kind === 'kept' && command === cloudRecordingCallbackType ? cloudRecordingCallbackType : commandInQuery
  const identity = [category, sdkAppId, command, queryCommand, contentSha256]
  if (occurrence !== undefined) {
    identity.push(occurrence)
  }
  return { id: deriveId(...identity), type, data: response ? { ...data, response } : data, metadata }
}
