import { setImmediate as yieldToEventLoop } from 'node:timers/promises'
import { isRoomNotFound } from '#live-engine'
import { foldRoom, isOperationOpen, readRoomEvents, parseRoomStreamName, roomStreamPrefix } from '#room'
import type { EventStore } from '#store'
import { createEraser } from './eraser.js'
import { getErasureId } from './erasure-recorder.js'
import { erasableStreamPrefixes, isOwnEvent, readWholeStream } from './own-events.js'

/** The scan yields to the event loop after this many events. */
const batchSize = 200

/** The number of rooms and events that mentioned the account. */
export interface ErasureCounts {
  readonly rooms: number
  readonly events: number
}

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

const createMatcher = (account: string) => createEraser({ erasureId: '', account, alias: '' })

export const mentionsAccount = (text: string, account: string): boolean => createMatcher(account).appearsIn(text)

/**
 * Finds the streams that an erasure must process. These are streams that mention the account, streams that the erasure has already
 * rewritten, and all delivery progress streams.
 * @param earlierScan a previous result to continue from, so that only newer events are scanned
 */
export const scanForAccount = async (
  store: EventStore,
  { account, erasureId }: { readonly account: string; readonly erasureId: string },
  earlierScan: AccountScan = { streams: new Set(), position: -1n },
): Promise<AccountScan> => {
  const matcher = createMatcher(account)
  const streams = new Set(earlierScan.streams)
  let { position } = earlierScan
  let scanned = 0
  await store.syncRewrites?.()
  for await (const event of store.readAll({ after: earlierScan.position, prefixes: erasableStreamPrefixes })) {
    const { stream } = event
    const isSkipped = streams.has(stream) || !isOwnEvent(event)
    if (!isSkipped && (isDeliveryProgressStream(stream) || getErasureId(event) === erasureId || matcher.namesAccount(event))) {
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

/** Counts the rooms and events that an erasure of the account would change. */
export const countAccountMentions = async (store: EventStore, account: string): Promise<ErasureCounts> => {
  const matcher = createMatcher(account)
  const { streams } = await scanForAccount(store, { account, erasureId: '' })
  let rooms = 0
  let events = 0
  for (const stream of streams) {
    if (!isDeliveryProgressStream(stream)) {
      rooms += Number(stream.startsWith(roomStreamPrefix))
      events += matcher.eraseIn(await readWholeStream(store, stream)).length
    }
  }
  return { rooms, events }
}

/** Finds the rooms where the next callback or reconciliation check would store the account name again. */
export const findRoomsUsingAccount = async (store: EventStore, account: string, streams: Iterable<string>): Promise<readonly string[]> => {
  const matcher = createMatcher(account)
  const roomIds: string[] = []
  for (const stream of streams) {
    if (!stream.startsWith(roomStreamPrefix)) {
      continue
    }
    const roomId = parseRoomStreamName(stream)
    const { life, operations } = foldRoom(readRoomEvents(await Array.fromAsync(store.readStream(stream)), isRoomNotFound))
    const isActiveForAccount = life?.status === 'active' && (life.owner === account || matcher.appearsIn(roomId))
    const hasOpenOperationForAccount = operations.some(
      (operation) => isOperationOpen(operation) && [operation.parameters.owner, operation.parameters.newOwner].includes(account),
    )
    if (isActiveForAccount || hasOpenOperationForAccount) {
      roomIds.push(roomId)
    }
  }
  return roomIds
}
