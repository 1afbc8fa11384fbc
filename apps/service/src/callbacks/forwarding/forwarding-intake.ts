import type { InboxForwarder } from '#feed/deliveries'
import type { CallbackIntake } from '#ledger/inbox'
import type { VendorClock } from '#live-engine'
import type { IncomingCallback } from '../callback-auth.js'
import { isMirrorCopy } from './original-request.js'

/** Passes callbacks to the ledger, and makes sure that each one also reaches the targets in `LIVE_CALLBACK_FORWARD_URL`. */
export class ForwardingIntake {
  constructor(
    private readonly intake: CallbackIntake,
    private readonly forwarders: readonly InboxForwarder[],
    private readonly requiresSignature: boolean,
    private readonly vendorClock: VendorClock,
  ) {}

  /**
   * Resolves once the callback is in the store or the inbox.
   * @param body The decompressed body.
   * @throws InboxUnavailableError
   */
  async accept(callback: IncomingCallback, body: Buffer): ReturnType<CallbackIntake['accept']> {
    const { sender, clientIp, rawBody } = callback
    // The query string and headers are stored with the event only if they are needed to forward the callback later.
    const received = this.forwarders.length > 0 ? callback.readQueryAndHeaders() : undefined
    const original = received && !isMirrorCopy(received) ? { ...received, isVerified: this.requiresSignature } : undefined
    const request = original && body !== rawBody ? { ...original, packed: rawBody.toString('base64') } : original
    const forwardImmediately = (): void => {
      for (const forwarder of original ? this.forwarders : []) {
        forwarder.forwardUnrecorded({ ...original!, body: rawBody })
      }
    }

    const clockOffsetMs = this.vendorClock.getOffset().earliestMs
    const receipt = await this.intake
      .accept({ ...sender, receivedFrom: clientIp, clockOffsetMs, body, request })
      .catch((error: unknown) => {
        // The callback could not be stored, and the vendor may not send it again.
        forwardImmediately()
        throw error
      })
    // Callbacks are normally forwarded from the store or the inbox. If the body was not stored, it must be forwarded now.
    if (receipt.kind === 'ignored' || receipt.isBodyOmitted) {
      forwardImmediately()
    }
    return receipt
  }
}
