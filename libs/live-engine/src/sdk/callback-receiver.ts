import { parse } from 'node:querystring'
import { createCallbackReader, createCallbackVerifier, type SenderRefusal } from '#live-engine'
import { isPlausibleTime, type Actor, type Fact, type TimeSource } from '#room'

export interface CallbackReceiverOptions {
  /** The vendor's application. Callbacks of others are refused. */
  readonly sdkAppId: number
  /** The token of callback authentication; two during a rotation. `null` if the application does not sign its callbacks. */
  readonly token: string | readonly string[] | null
  /** The account that calls the vendor's REST API: its changes are those of an `apiClient`, also where a callback does not say so. */
  readonly adminAccount?: string
}

/** The query of the request: as the framework parsed it, or as text (`request.url` will do). */
export type CallbackQuery = string | URLSearchParams | Readonly<Record<string, unknown>>

/** A change of a room, such as `{ type: 'OwnerChanged', data: { roomId, from, to }, … }`. */
export type RoomFact = Exclude<Fact, { readonly type: 'RoomObserved' }> & {
  /** The same each time that the vendor sends this callback, so that duplicates can be recognised. */
  readonly id: string
  /** RFC 3339 UTC with milliseconds. */
  readonly occurredAt: string
  /** The source of `occurredAt`; `received` if the callback has no time, or an impossible one. */
  readonly timeSource: TimeSource
  readonly actor: Actor
}

export interface ReceivedCallback {
  /** The vendor's name, such as `Live.CallbackAfterChangeOwner`. */
  readonly command: string
  /** Undefined if the callback is not about a change of a room (a gift, say), or has a `problem`. */
  readonly fact?: RoomFact
  /** Why no fact could be read: an unknown command, or a field that is missing. */
  readonly problem?: string
}

const refusals = {
  'other-application': [403, 'SdkAppid is missing, or is not that of this application.'],
  'sign-missing': [401, 'Sign and RequestTime are required. Is callback authentication on, and the query passed on?'],
  'sign-stale': [401, 'RequestTime is more than 60 seconds off. Check both clocks.'],
  'sign-old': [401, 'This Sign was first seen more than 60 seconds ago. The clock of its sender is ahead.'],
  'sign-wrong': [401, 'Sign does not match the token.'],
  doubled: [400, 'A query parameter comes twice.'],
  unreadable: [400, 'The body is not JSON.'],
} as const satisfies Record<SenderRefusal['refused'] | 'unreadable', readonly [number, string]>

/** A callback that is not the vendor's, or cannot be read. */
export class CallbackError extends Error {
  override readonly name = 'CallbackError'
  /** The HTTP status to answer with. */
  readonly status: number
  readonly reason: keyof typeof refusals

  constructor(reason: keyof typeof refusals) {
    const [status, message] = refusals[reason]
    super(message)
    this.status = status
    this.reason = reason
  }
}

/**
 * Checks and reads callbacks of the vendor.
 * @returns takes the body as it was received, and the query
 * @throws TypeError without a token
 * @example
 * const receive = createCallbackReceiver({ sdkAppId: 1400000000, token: process.env.CALLBACK_TOKEN })
 * const { fact } = receive(rawBody, request.url)
 * if (fact?.type === 'OwnerChanged') console.log(fact.data.roomId, fact.data.to)
 */
export const createCallbackReceiver = ({ sdkAppId, token, adminAccount = '' }: CallbackReceiverOptions) => {
  const callbackTokens = token === null ? [] : [token].flat()
  // An environment variable that is not set must not switch the check off.
  if (token !== null && (callbackTokens.length === 0 || !callbackTokens.every((one) => typeof one === 'string' && one !== ''))) {
    throw new TypeError('token must be the token of callback authentication, or null if callbacks are not signed')
  }
  const verify = createCallbackVerifier({ sdkAppId, callbackTokens })
  const read = createCallbackReader({ sdkAppId, adminAccount, isPlausible: isPlausibleTime })

  /** @throws CallbackError if the callback is not to be believed, or its body is not JSON */
  return (body: string | Uint8Array, query: CallbackQuery): ReceivedCallback => {
    if (typeof body !== 'string' && !(body instanceof Uint8Array)) {
      throw new TypeError('body must be the text or bytes as received, not parsed JSON. In Express, use express.raw({ type: () => true })')
    }
    const now = new Date()
    const sender = verify(toRecord(query), now.getTime())
    if (sender.refused) {
      throw new CallbackError(sender.refused)
    }
    const callback = read({ ...sender, receivedFrom: '', body }, now.toISOString())
    if (callback.kind === 'refused') {
      throw new CallbackError('unreadable')
    }
    if (callback.kind === 'unrecognised') {
      return { command: callback.command, problem: callback.why }
    }
    if (callback.kind !== 'fact') {
      return { command: callback.command }
    }
    const { id, fact, occurredAt, timeSource, actor, callback: evidence } = callback.fact
    return { command: evidence.command, fact: { ...(fact as RoomFact), id, occurredAt, timeSource, actor } }
  }
}

/** A parameter that comes twice has a list of values, as frameworks have it. */
const toRecord = (query: CallbackQuery): Readonly<Record<string, unknown>> => {
  if (typeof query === 'object' && !(query instanceof URLSearchParams)) {
    return query
  }
  const parameters = new URLSearchParams(typeof query === 'string' ? query.slice(query.indexOf('?') + 1) : query)
  return parse(parameters.toString(), '&', '=', { maxKeys: 0 })
}
