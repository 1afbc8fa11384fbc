import type { EventToAppend, JsonObject } from '#store'
import { cloudRecordingChangedCommand, type ParsedCallback } from '#live-engine'
import { deriveId, createSalt, type EnvelopeContext } from '../envelope.js'
import { keptCallbackPrefix, quarantinePrefix } from '../streams.js'

/** The response that the vendor received for a before-hook. */
export type BeforeHookResponse = { readonly status: number; readonly body: string }

/** A before-hook has no ID or time of its own, so its content does not identify it. */
export interface BeforeHookDetails {
  /** Distinguishes identical hooks. The same content with the same occurrence is a duplicate. */
  readonly occurrence?: string | undefined
  readonly response?: BeforeHookResponse | undefined
}

/** A callback that is not a fact and is stored unchanged, either because a setting keeps its command or because it was not recognized. */
export type NonFactCallback = Extract<ParsedCallback, { kind: 'kept' | 'unrecognised' }> & BeforeHookDetails

export const isNonFactCallback = (callback: ParsedCallback): callback is NonFactCallback =>
  callback.kind === 'kept' || callback.kind === 'unrecognised'

/** Returns the stream that stores the callback. Each command has its own stream. */
export const rawCallbackStreamOf = ({ kind, command }: NonFactCallback): string =>
  `${kind === 'kept' ? keptCallbackPrefix : quarantinePrefix}${command}`

/** Builds the event that stores the callback. A duplicate gets the same ID, however its JSON is formatted. */
export const toRawCallbackEvent = (
  { sdkAppId, now }: EnvelopeContext,
  { kind, callback, occurrence, response, ...data }: NonFactCallback,
): EventToAppend => {
  const { command: commandInQuery, receivedAt, bodySha256, contentSha256 = bodySha256 } = callback
  const [category, type] = kind === 'kept' ? ['callbackKept', 'CallbackKept'] : ['callbackQuarantine', 'CallbackQuarantined']
  const recordedAt = now()
  const metadata = {
    schema: 1,
    occurredAt: receivedAt ?? recordedAt,
    recordedAt,
    source: 'callback',
    timeSource: 'received',
    salt: createSalt(),
    actor: { kind: 'system', id: 'vendor' },
    sdkAppId,
    callback: callback as unknown as JsonObject,
  }
  // Only this command ignores the spelling in the query. The IDs of the other commands are released and must not change.
  const queryCommand = kind === 'kept' && data.command === cloudRecordingChangedCommand ? cloudRecordingChangedCommand : commandInQuery
  const identity = [category, sdkAppId, data.command, queryCommand, contentSha256]
  if (occurrence !== undefined) {
    identity.push(occurrence)
  }
  return { id: deriveId(...identity), type, data: response ? { ...data, response } : data, metadata }
}
