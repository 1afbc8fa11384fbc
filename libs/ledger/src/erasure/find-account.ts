import { setImmediate as yieldToEventLoop } from 'node:timers/promises'
import { roomStreamPrefix } from '#room'
import type { EventStore } from '#store'
import { callbackStreams } from '../streams.js'
import { getErasureId } from './erasure-recorder.js'
import { erasableStreamPrefixes, isOwnEvent } from './own-events.js'
import { createErasureCandidateFilter } from './rules/candidate-events.js'

/** The scan yields to the event loop after this many events. */
const batchSize = 200

export interface AccountScan {
  readonly streams: ReadonlySet<string>
  /** The position of the last event that was scanned. */
  readonly position: bigint
}

/**
 * Returns true for a stream that tracks the delivery progress of a feed consumer, webhook, or callback forwarder. These streams refer to
 * other events by ID.
 */
export const isDeliveryProgressStream = (stream: string): boolean => /^(feedConsumer|webhook|forward)-/.test(stream)

/** Returns true for a stream that stores callbacks. An erasure can replace the event IDs in these streams. */
export const isCallbackStream = (stream: string): boolean => callbackStreams.some((prefix) => stream.startsWith(prefix))

/**
 * Sorts streams so that an erasure replaces a room ID or event ID before it updates the references to that ID. For example, `room-r1` comes
 * before `webhook-billing`, which refers to the room's events.
 */
export const sortStreamsForErasure = (streams: Iterable<string>): readonly string[] => {
  const getRank = (stream: string): number => {
    if (isCallbackStream(stream)) {
      return stream.startsWith(roomStreamPrefix) ? 0 : 1
    }
    return isDeliveryProgressStream(stream) ? 3 : 2
  }
  return [...streams].toSorted((a, b) => getRank(a) - getRank(b))
}

/**
 * Finds the streams that an erasure must process. These are streams that may refer to the account, streams that the erasure has already
 * rewritten, and all delivery progress streams.
 * @param earlierScan a previous result to continue from, so that only newer events are scanned
 */
export const scanForAccount = async (
  store: EventStore,
  { account, erasureId }: { readonly account: string; readonly erasureId: string },
  earlierScan: AccountScan = { streams: new Set(), position: -1n },
): Promise<AccountScan> => {
  const isCandidate = createErasureCandidateFilter(account)
  const streams = new Set(earlierScan.streams)
  let { position } = earlierScan
  let scanned = 0
  await store.syncRewrites?.()
  for await (const event of store.readAll({ after: earlierScan.position, prefixes: erasableStreamPrefixes })) {
    const { stream } = event
    const isSkipped = streams.has(stream) || !isOwnEvent(event)
    if (!isSkipped && (isDeliveryProgressStream(stream) || getErasureId(event) === erasureId || isCandidate(event))) {
      streams.add(stream)
    }
    position = event.position
    scanned += 1
    if (scanned % batchSize === 0) {
      await yieldToEventLoop()
    }
  }
  return { streams, position }
}
