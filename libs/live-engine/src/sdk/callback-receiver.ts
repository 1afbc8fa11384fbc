import { parse } from 'node:querystring'
import { createCallbackReader, createCallbackVerifier, type CallbackVerificationFailure } from '#live-engine'
import { isPlausibleTime, type Actor, type Fact, type TimeSource } from '#room'

export interface CallbackReceiverOptions {
  /** Your application's SDKAppID. Callbacks for other applications are rejected. */
  readonly sdkAppId: number
  /** The callback authentication token, or two tokens during a rotation. Pass `null` if your callbacks are not signed. */
  readonly token: string | readonly string[] | null
  /**
   * The admin account that you use for REST calls. Changes made by this account are attributed to an `apiClient` actor, even if the
   * callback does not specify a platform.
   */
  readonly adminAccount?: string
}

/** The request's query parameters, either as parsed by your framework or as a string such as `request.url`. */
export type CallbackQuery = string | URLSearchParams | Readonly<Record<string, unknown>>

/** A change to a room, such as `{ type: 'OwnerChanged', data: { roomId, from, to }, … }`. */
export type RoomFact = Exclude<Fact, { readonly type: 'RoomObserved' }> & {
  /** The event ID. It is the same for every delivery of this callback, so you can use it to detect duplicates. */
  readonly id: string
  /** When the change happened, as an RFC 3339 UTC timestamp with milliseconds. */
  readonly occurredAt: string
  /**
   * Where `occurredAt` came from. `received` means that the receipt time was used, because the callback's time is missing or implausible.
   */
  readonly timeSource: TimeSource
  readonly actor: Actor
}

export interface ReceivedCallback {
  /** The vendor's callback command, such as `Live.CallbackAfterChangeOwner`. */
  readonly command: string
  /**
   * The room change that the callback reports. Undefined if `problem` is set, or if the callback is about something else, such as a gift.
   */
  readonly fact?: RoomFact
  /** Why the callback could not be converted to a room event, such as an unknown callback type or a missing field. */
  readonly problem?: string
}

const refusals = {
  'other-application': [403, 'SdkAppid is missing or belongs to another application.'],
  'sign-missing': [
    401,
    'Sign and RequestTime are required. Check that callback authentication is enabled and that you pass the query string.',
  ],
  'sign-stale': [401, 'RequestTime differs from the server time by more than 60 seconds. Check the clocks of the sender and this server.'],
  'sign-old': [
    401,
    "This signature was first used more than 60 seconds ago. Either the request was replayed or the sender's clock is ahead.",
  ],
  'sign-wrong': [401, 'The Sign parameter does not match the configured token.'],
  doubled: [400, 'A query parameter appears more than once.'],
  unreadable: [400, 'The body is not JSON.'],
} as const satisfies Record<CallbackVerificationFailure['refused'] | 'unreadable', readonly [number, string]>

/** Thrown if a callback fails verification or its body cannot be parsed. */
export class CallbackError extends Error {
  override readonly name = 'CallbackError'
  /** The HTTP status to respond with. */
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
 * Creates a function that verifies and parses vendor callbacks.
 * @returns a function that takes the raw request body and the query
 * @throws TypeError if `token` is missing or empty
 * @example
 * const receive = createCallbackReceiver({ sdkAppId: 1400000000, token: process.env.CALLBACK_TOKEN })
 * const { fact } = receive(rawBody, request.url)
 * if (fact?.type === 'OwnerChanged') console.log(fact.occurredAt, fact.data.roomId, fact.data.to)
 */
export const createCallbackReceiver = ({ sdkAppId, token, adminAccount = '' }: CallbackReceiverOptions) => {
  const callbackTokens = token === null ? [] : [token].flat()
  // An unset environment variable must not disable verification.
  if (token !== null && (callbackTokens.length === 0 || !callbackTokens.every((value) => typeof value === 'string' && value !== ''))) {
    throw new TypeError('token must be the callback authentication token, or null if callbacks are not signed')
  }
  const verify = createCallbackVerifier({ sdkAppId, callbackTokens })
  const read = createCallbackReader({ sdkAppId, adminAccount, isPlausible: isPlausibleTime })

  /** @throws CallbackError if the callback fails verification or its body is not JSON */
  return (body: string | Uint8Array, query: CallbackQuery): ReceivedCallback => {
    if (typeof body !== 'string' && !(body instanceof Uint8Array)) {
      throw new TypeError(
        'body must be the raw request body (a string or bytes), not parsed JSON. In Express, use express.raw({ type: () => true }). In Nest, create the application with rawBody: true, and pass request.rawBody',
      )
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

/** Converts query parameters in any supported form to an object. A repeated parameter becomes an array. */
const toRecord = (query: CallbackQuery): Readonly<Record<string, unknown>> => {
  if (typeof query === 'object' && !(query instanceof URLSearchParams)) {
    return query
  }
  const parameters = new URLSearchParams(typeof query === 'string' ? query.slice(query.indexOf('?') + 1) : query)
  return parse(parameters.toString(), '&', '=', { maxKeys: 0 })
}
