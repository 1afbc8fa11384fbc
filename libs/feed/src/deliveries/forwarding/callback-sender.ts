import type { ForwardedCallback } from './callback-source.js'
import type { DeliveryClient, HttpPostResult } from '../engine/delivery-client.js'
import { appendQueryString } from './forward-target.js'

/** Returns the callback's query string and headers with a current signature. */
export type SignatureRenewer = (callback: ForwardedCallback) => Pick<ForwardedCallback, 'query' | 'headers'>

/** Makes one attempt to forward a callback. It never throws. */
export type CallbackSender = (callback: ForwardedCallback) => Promise<HttpPostResult>

/**
 * The vendor tells backends to reject a signature that is over a minute old. Backends reject it in many ways, often with status 200, so a
 * late callback is signed again before it is sent.
 */
export const createCallbackSender =
  (client: DeliveryClient, url: string, renewSignature?: SignatureRenewer): CallbackSender =>
  (callback) => {
    const { query, headers } = renewSignature?.(callback) ?? callback
    return client.post(appendQueryString(url, query), headers, callback.body)
  }
