import { brotliDecompressSync, unzipSync } from 'node:zlib'
import { tryParseJson } from '#formats'
import type { ForwardedCallback } from './callback-source.js'
import { isSuccessResponse, maxResponseBytes, type DeliveryClient, type HttpPostResult, type ResponseBody } from './delivery-client.js'
import { appendQueryString } from './forward-target.js'

/** Returns the callback's query string with a current signature, or undefined if the callback needs none or must not get one. */
export type SignatureRenewer = (callback: ForwardedCallback) => string | undefined

/** Makes one attempt to forward a callback. It never throws. */
export type CallbackSender = (callback: ForwardedCallback, timeoutMs?: number) => Promise<HttpPostResult>

/** These statuses mean that the target is busy or down, so a new signature would not help. */
const unavailableStatuses = new Set([429, 502, 503, 504])

/**
 * The vendor tells backends to reject a signature that is over a minute old, so a late callback would fail forever. The original is still
 * sent first, so that a backend without that check receives the vendor's request unchanged.
 */
export const createCallbackSender =
  (client: DeliveryClient, url: string, renewSignature?: SignatureRenewer): CallbackSender =>
  async (callback, timeoutMs) => {
    const post = (query: string) =>
      client.post(appendQueryString(url, query), callback.headers, callback.body, { timeoutMs, readsBody: true })
    const result = await post(callback.query)
    const renewedQuery = isRejection(result) ? renewSignature?.(callback) : undefined
    return renewedQuery === undefined ? result : post(renewedQuery)
  }

const isRejection = (result: HttpPostResult): boolean => {
  if ('failure' in result || result.retryAfter !== undefined) {
    return false
  }
  const { status, body } = result
  const isError = !isSuccessResponse(result) && !unavailableStatuses.has(status)
  return isError || (body !== undefined && readActionStatus(body) === 'FAIL')
}

const readActionStatus = (body: ResponseBody): unknown => {
  const json = tryParseJson(new TextDecoder().decode(tryDecompress(body))) as { readonly ActionStatus?: unknown } | null | undefined
  return json?.ActionStatus
}

/** The vendor's `Accept-Encoding` is forwarded too, so the target may compress its response. */
const tryDecompress = ({ bytes, encoding }: ResponseBody): Uint8Array => {
  const decompress = encoding === 'br' ? brotliDecompressSync : unzipSync
  try {
    return encoding === undefined ? bytes : decompress(bytes, { maxOutputLength: maxResponseBytes })
  } catch {
    return bytes
  }
}
