import { hash } from 'node:crypto'
import { memberStateCallbackType } from '#live-engine'
import type { CallbackEvidence } from '#room'
import { createDeduplicatingAppender, type DeduplicatingAppender, type EventStore } from '#store'
import { getRawCallbackStreamName, toRawCallbackEvent } from '../callbacks/raw-callback.js'
import type { CallbackReceipt } from '../callbacks/receipt.js'
import type { EnvelopeContext } from '../envelope.js'

/** Quarantines the seat and member callbacks that cannot be recorded. */
export class OnAirQuarantine {
  private readonly appendOnce: DeduplicatingAppender
  private readonly stamp: EnvelopeContext

  constructor(store: EventStore, stamp: EnvelopeContext) {
    this.appendOnce = createDeduplicatingAppender(store)
    this.stamp = stamp
  }

  async storeInFull(command: string, why: string, callback: CallbackEvidence): Promise<CallbackReceipt> {
    await this.append(command, why, callback)
    return { kind: 'quarantined', why }
  }

  /**
   * Quarantines a member callback without its body, because the body may identify a viewer. At most one callback per day is stored for each
   * failure reason, so a change in the vendor's format is visible but cannot flood the store.
   */
  async storeWithoutBody(why: string, receivedFrom = 'unknown'): Promise<CallbackReceipt> {
    const command = memberStateCallbackType
    const day = this.stamp.now().slice(0, 10)
    await this.append(command, why, { command, receivedFrom, body: '', bodySha256: hash('sha256', '', 'hex') }, `${day} ${why}`)
    return { kind: 'quarantined', why, isBodyOmitted: true }
  }

  private append(command: string, why: string, callback: CallbackEvidence, occurrence?: string): Promise<void> {
    const unrecognized = { kind: 'unrecognised', command, why, callback, occurrence } as const
    return this.appendOnce(getRawCallbackStreamName(unrecognized), [toRawCallbackEvent(this.stamp, unrecognized)])
  }
}
