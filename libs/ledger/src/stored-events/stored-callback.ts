import { randomBytes } from 'node:crypto'
import { readBodyValues, type BodyValue } from '#formats'
import type { CallbackEvidence } from '#room'
import type { JsonObject, RecordedEvent } from '#store'
import { readRoomAndTime } from './callback-body.js'

/** The HTTP response to a before-hook, which is a callback that the vendor sends before it performs an action. */
export type BeforeHookResponse = {
  readonly status: number
  readonly body: string
  /** Set if the vendor had disconnected, and therefore never saw the response. */
  readonly senderGone?: true
}

/** Matches the names of the query parameters and headers that are set only by the vendor or a proxy. Their values contain no user input. */
const fixedRequestFields =
  /^(SdkAppid|CallbackCommand|contenttype|ClientIP|OptPlatform|RequestTime|Sign|host|content-.*|accept.*|user-agent|x-forwarded-.*|x-real-ip)$/i

export const getCallbackEvidence = ({ metadata }: Pick<RecordedEvent, 'metadata'>): CallbackEvidence | undefined =>
  metadata['callback'] as CallbackEvidence | undefined

const getResponse = ({ data }: Pick<RecordedEvent, 'data'>): BeforeHookResponse | undefined =>
  data['response'] as BeforeHookResponse | undefined

/** Lists the values in an event's stored callback: its body, the rest of its request, and the response to a before-hook. */
export const readCallbackValues = (event: RecordedEvent): readonly BodyValue[] => {
  const { body = '', request, roomId } = getCallbackEvidence(event) ?? {}
  const requestFields = request ? [...new URLSearchParams(request.query), ...Object.entries(request.headers)] : []
  const otherFields = requestFields.filter(([name]) => !fixedRequestFields.test(name))
  if (roomId !== undefined) {
    otherFields.push(['RoomId', roomId])
  }
  return [
    ...readBodyValues(body),
    ...readBodyValues(getResponse(event)?.body ?? ''),
    ...otherFields.map(([field, text]) => ({ field, text, kind: 'string' }) as const),
  ]
}

interface BodyRemovalOptions {
  readonly removesAddresses: boolean
  readonly replaceInRoomId: (roomId: string) => string
}

/**
 * Removes an event's callback body and response body. The body's hashes are replaced with random values, so that they cannot be used to
 * guess the account.
 */
export const removeBodies = (event: RecordedEvent, { removesAddresses, replaceInRoomId }: BodyRemovalOptions): RecordedEvent => {
  const callback = getCallbackEvidence(event)
  if (!callback) {
    return event
  }
  const { request: _request, clientIp, ...remainder } = callback
  const redacted: Record<string, unknown> = { ...remainder, bodySha256: randomBytes(32).toString('hex'), body: '' }
  if (callback.contentSha256 !== undefined) {
    redacted['contentSha256'] = randomBytes(32).toString('hex')
  }
  if (removesAddresses) {
    redacted['receivedFrom'] = callback.receivedFrom === 'import' ? 'import' : 'erased'
  } else if (clientIp !== undefined) {
    redacted['clientIp'] = clientIp
  }
  // An import recognizes an erased callback by its room ID and time. Room events have fields for both values. For other callbacks, copy the
  // values from the body before it is removed.
  if (!('roomId' in event.data)) {
    const { roomId = callback.roomId, ...time } = readRoomAndTime(readBodyValues(callback.body))
    Object.assign(redacted, time, roomId !== undefined && { roomId: replaceInRoomId(roomId) })
  }
  const response = getResponse(event)
  return {
    ...event,
    data: response ? { ...event.data, response: { ...response, body: '' } } : event.data,
    metadata: { ...event.metadata, callback: redacted as JsonObject },
  }
}
