import type { VendorAnswer } from '#room'
import { omitUndefined } from '../room-info.js'
import { FieldReader } from '../translate/field-reader.js'
import { getProblemTypeForVendorCode } from '../vendor-codes.js'
import { classifyErrorCode, vendorErrorCodes } from '../wire/error-codes.js'
import { parseVendorJson } from '../wire/json.js'
import type { HttpResult } from './transport.js'

/**
 * The outcome of a vendor call:
 * - `refused`: the vendor rejected the call.
 * - `throttled`: the vendor did nothing, and a later attempt may succeed.
 * - `configuration`: no call will succeed until an operator fixes the configuration.
 * - `held`: the call was not sent, because the queue is full (`busy`) or the vendor is unreachable (`away`).
 * - `unknown`: the call may or may not have taken effect. `cause` is a stable identifier: `timeout`, `shutdown`, `connection`,
 *   `truncated-answer`, `oversized-answer`, `unreadable-answer`, `contradictory-answer`, `http-502`, or `vendor-100001`, for example.
 */
export type VendorResult<Response = object> = ({ readonly outcome: 'ok'; readonly vendor: VendorAnswer } & Response) | VendorFailure
export type VendorFailure =
  | { readonly outcome: 'refused' | 'throttled' | 'configuration'; readonly vendor: VendorAnswer }
  | { readonly outcome: 'held'; readonly cause: 'busy' | 'away'; readonly retryAfterMs: number; readonly vendor?: undefined }
  | { readonly outcome: 'unknown'; readonly cause: string; readonly vendor?: VendorAnswer }

/** A call's outcome, with a reader for the `Response` object if the call succeeded. */
export type RawVendorResult = VendorResult<{ readonly response: FieldReader }>

/** The maximum length of a vendor error message. Longer ones are truncated, because they are stored and included in our responses. */
const maxMessageLength = 1000

/**
 * Interprets the envelope of a vendor response. Success requires both `ErrorCode` 0 and `ActionStatus` OK (see
 * https://trtc.io/document/63398). An undocumented error code counts as a rejection if `ActionStatus` is FAIL. Otherwise, the call's
 * outcome is unknown. An unreadable `ErrorInfo` or `RequestId` is dropped without affecting the outcome.
 *
 * If the HTTP status is not 200, the vendor's error details are still reported. The call then counts as rejected only if the status is 4xx
 * and `ActionStatus` is FAIL.
 * @param secrets Values to redact if the vendor echoes them in `ErrorInfo`.
 */
export const parseVendorResponse = (httpResult: HttpResult, secrets: readonly string[]): RawVendorResult => {
  const { body } = httpResult
  const parsed = body && parseVendorJson(body)
  const unreadableCause = httpResult.ok ? 'unreadable-answer' : httpResult.cause
  if (!parsed?.ok) {
    return { outcome: 'unknown', cause: unreadableCause }
  }
  const envelope = new FieldReader(parsed.value)
  const status = envelope.text('ActionStatus')
  const vendor = readEnvelopeFields(envelope, secrets)
  const { errorCode } = vendor
  const unknown = (cause: string): RawVendorResult => ({ outcome: 'unknown', cause, ...(Object.keys(vendor).length > 0 && { vendor }) })

  if (!httpResult.ok && !(httpResult.cause.startsWith('http-4') && status === 'FAIL')) {
    return unknown(httpResult.cause)
  }
  if (status === undefined || errorCode === undefined) {
    return unknown(unreadableCause)
  }
  if (errorCode === 0 && status !== 'OK') {
    return unknown('contradictory-answer')
  }
  const errorClass = classifyErrorCode(errorCode)
  if (errorClass === 'ok') {
    return { outcome: 'ok', vendor, response: envelope.object('Response') }
  }
  if (errorClass === 'retry' || (errorClass === 'unlisted' && status !== 'FAIL')) {
    return unknown(`vendor-${errorCode}`)
  }
  if (errorClass === 'refused' || errorClass === 'unlisted') {
    return { outcome: 'refused', vendor }
  }
  return { outcome: errorClass === 'throttled' ? 'throttled' : 'configuration', vendor }
}

const readEnvelopeFields = (envelope: FieldReader, secrets: readonly string[]): VendorAnswer => {
  const readRedacted = (name: string): string | undefined =>
    secrets
      .reduce((text, secret) => text?.replaceAll(secret, '[hidden]'), envelope.textOrDigits(name))
      ?.slice(0, maxMessageLength)
      .toWellFormed()
  return omitUndefined(
    Object.entries({
      errorCode: envelope.integer('ErrorCode'),
      errorInfo: readRedacted('ErrorInfo'),
      requestId: readRedacted('RequestId'),
    }),
  )
}

/**
 * Returns true if the failure requires an operator to fix the configuration. This includes some rejected calls, such as those with a
 * wrong path (error 60009) or a signature that is blocked after repeated failures.
 */
export const isConfigurationFault = ({ outcome, vendor }: VendorResult): boolean => {
  const code = vendor?.errorCode
  if (outcome === 'refused') {
    return code !== undefined && getProblemTypeForVendorCode(code).type === 'vendor-configuration'
  }
  return outcome === 'configuration' || code === vendorErrorCodes.userSigRefusedTooOften
}
