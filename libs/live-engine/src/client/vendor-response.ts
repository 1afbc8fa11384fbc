import type { VendorAnswer } from '#room'
import { omitUndefined } from '../room-info.js'
import { FieldReader } from '../translate/field-reader.js'
import { problemForVendorCode } from '../vendor-codes.js'
import { classifyErrorCode, vendorErrorCodes } from '../wire/error-codes.js'
import { parseVendorJson } from '../wire/json.js'
import type { HttpResult } from './transport.js'

/**
 * The outcome of a call. `refused` = the vendor will not; `throttled` = not now, nothing was done; `configuration` = nothing
 * works until an operator changes something; `held` = it was not made: too many wait already (`busy`), or the vendor cannot be
 * reached (`away`); `unknown` = it may or may not have been done, `cause` says in one stable word why
 * that is not known (`timeout`, `shutdown`, `connection`, `truncated-answer`, `oversized-answer`, `unreadable-answer`,
 * `contradictory-answer`, `http-502`, `vendor-100001`).
 */
export type VendorResult<Response = object> = ({ readonly outcome: 'ok'; readonly vendor: VendorAnswer } & Response) | VendorFailure
export type VendorFailure =
  | { readonly outcome: 'refused' | 'throttled' | 'configuration'; readonly vendor: VendorAnswer }
  | { readonly outcome: 'held'; readonly cause: 'busy' | 'away'; readonly retryAfterMs: number; readonly vendor?: undefined }
  | { readonly outcome: 'unknown'; readonly cause: string; readonly vendor?: VendorAnswer }

/** The vendor's word, with what it answered beside. */
export type RawVendorResult = VendorResult<{ readonly response: FieldReader }>

/** Longer texts of the vendor are cut: they end up in the ledger and in answers of ours. */
const maxText = 1000

/**
 * Reads the envelope of an answer. Success is `ErrorCode` 0 together with `ActionStatus` OK, nothing less (trtc 63398). A code
 * that is in no list is a refusal when `ActionStatus` says FAIL, and unclear otherwise. Words that cannot be read cost only themselves.
 * An answer that is no HTTP 200 keeps its words; it is a refusal only where the HTTP status (4xx) and the words both say so.
 * @param secrets what must not be kept or shown, should the vendor repeat it in its `ErrorInfo`.
 */
export const parseVendorResponse = (transported: HttpResult, secrets: readonly string[]): RawVendorResult => {
  const { body } = transported
  const parsed = body && parseVendorJson(body)
  const unread = transported.ok ? 'unreadable-answer' : transported.cause
  if (!parsed?.ok) {
    return { outcome: 'unknown', cause: unread }
  }
  const envelope = new FieldReader(parsed.value)
  const status = envelope.text('ActionStatus')
  const vendor = readVendorAnswer(envelope, secrets)
  const { errorCode } = vendor
  const unknown = (cause: string): RawVendorResult => ({ outcome: 'unknown', cause, ...(Object.keys(vendor).length > 0 && { vendor }) })

  if (!transported.ok && !(transported.cause.startsWith('http-4') && status === 'FAIL')) {
    return unknown(transported.cause)
  }
  if (status === undefined || errorCode === undefined) {
    return unknown(unread)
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

const readVendorAnswer = (envelope: FieldReader, secrets: readonly string[]): VendorAnswer => {
  const words = (name: string): string | undefined =>
    secrets
      .reduce((left, secret) => left?.replaceAll(secret, '[hidden]'), envelope.textOrDigits(name))
      ?.slice(0, maxText)
      .toWellFormed()
  return omitUndefined(
    Object.entries({ errorCode: envelope.integer('ErrorCode'), errorInfo: words('ErrorInfo'), requestId: words('RequestId') }),
  )
}

/**
 * True if an operator must change something first. This includes some refusals (a wrong path, 60009), and a signature refused too often.
 */
export const isConfigurationFault = ({ outcome, vendor }: VendorResult): boolean => {
  const code = vendor?.errorCode
  if (outcome === 'refused') {
    return code !== undefined && problemForVendorCode(code).type === 'vendor-configuration'
  }
  return outcome === 'configuration' || code === vendorErrorCodes.userSigRefusedTooOften
}
