import type { InboxForwarder } from '#feed/deliveries'
import { omitSignature } from '#live-engine'
import type { CallbackRequest } from '#room'
import { isMirrorCopy, type QueryAndHeaders } from './original-request.js'

/**
 * Helps each callback reach the targets in `LIVE_CALLBACK_FORWARD_URL`. A callback is normally forwarded later, from the store or the inbox,
 * so its query string and headers must be stored with it.
 */
export class CallbackForwarding {
  constructor(
    private readonly forwarders: readonly Pick<InboxForwarder, 'forwardUnrecorded'>[],
    private readonly requiresSignature: boolean,
  ) {}

  /**
   * Returns the details to store with a callback, or undefined if the callback is not to be forwarded.
   * @param rawBody The body as it was sent.
   * @param body The decompressed body, which is `rawBody` itself if that was not compressed.
   */
  describeRequest(readQueryAndHeaders: () => QueryAndHeaders, rawBody: Buffer, body: Buffer): CallbackRequest | undefined {
    if (this.forwarders.length === 0) {
      return undefined
    }
    const queryAndHeaders = readQueryAndHeaders()
    if (isMirrorCopy(queryAndHeaders)) {
      return undefined
    }
    const request = omitSignature({ ...queryAndHeaders, isVerified: this.requiresSignature })
    return body === rawBody ? request : { ...request, packed: rawBody.toString('base64') }
  }

  /**
   * Forwards a callback now, because its body was not stored. Does not wait for the targets.
   * @param request The result of `describeRequest`.
   */
  forwardUnrecorded(request: CallbackRequest | undefined, rawBody: Buffer): void {
    if (!request) {
      return
    }
    const { query, headers, isVerified } = request
    for (const forwarder of this.forwarders) {
      forwarder.forwardUnrecorded({ query, headers, isVerified, body: rawBody })
    }
  }
}
