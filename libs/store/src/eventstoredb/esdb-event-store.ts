import { assertAppendable, StoreUnavailable, type EventStore, type EventToAppend } from '#store'
import { createRetryingAppender } from './append.js'
import type { EsdbConnection } from './connection.js'
import type { EsdbReader } from './read.js'
import { createStoreClosedError } from './retry.js'
import { createLogFollower } from './log-follower.js'

/** Appends that may wait for the server, each for as long as there is patience; beyond that one is refused at once. */
const maxUnderWay = 10_000
/** Milliseconds for which an append that went well says that the next one will. */
const provenForMs = 2_000
/** Always the same: the server writes it once, and from then on says that it has it. Its writer had to work for that answer. */
const writeCheck: EventToAppend = { id: '5d1f0c52-6a0b-4d0e-9a53-1c0f6f0c7a11', type: 'WriteChecked', data: {}, metadata: {} }

export interface EsdbEventStoreDeps {
  readonly connection: EsdbConnection
  readonly reader: EsdbReader
  readonly retryForMs: number
  /** Position of the last event in the log when it was opened. */
  readonly head: bigint
}

/**
 * The store on EventStoreDB 22.10 or later.
 *
 * Calls are tried again by themselves for a while, appends with the same ids and the same expectation; subscriptions go
 * on by themselves for as long as it takes. The server's own events (streams that begin with `$`) are not shown. Whether an
 * append is `idempotent` the server does not say: what stands before the end of the log as it was known before was there already,
 * of anything else it is `unknown`.
 */
export const createEsdbEventStore = ({ connection, reader, retryForMs: patience, head }: EsdbEventStoreDeps): EventStore => {
  const { closing } = connection
  const appendToServer = createRetryingAppender(connection, reader, patience)
  const { follow, hurry } = createLogFollower(connection, reader)
  const underWay = new Set<Promise<unknown>>()
  let writtenAt = -Infinity
  let newest = head
  const append: EventStore['append'] = async (stream, events, expected) => {
    const before = newest
    const result = await appendToServer(stream, events, expected)
    // Any answer shows that the server's writer works. Without events it is a read.
    if (events.length > 0) {
      writtenAt = performance.now()
    }
    if (!result.ok || result.idempotent !== 'unknown') {
      return result
    }
    if (result.position > newest) {
      newest = result.position
    }
    return result.position <= before ? { ...result, idempotent: true } : result
  }

  return {
    engine: 'eventstoredb',
    alwaysDeduplicates: false,
    append: async (stream, events, expected) => {
      assertAppendable(stream, events, expected)
      if (underWay.size >= maxUnderWay) {
        throw new StoreUnavailable('EventStoreDB store: more waits to be written than the server takes')
      }
      const result = append(stream, events, expected)
      underWay.add(result)
      return result.finally(() => underWay.delete(result))
    },
    readStream: (stream, options = {}) => reader.stream(stream, options),
    readAll: async function* (options = {}) {
      yield* reader.log(options, await reader.head())
    },
    follow: (options = {}) => follow(options, options.signal ? AbortSignal.any([options.signal, closing]) : closing),
    wakeFollowers: hurry,
    head: () => reader.head(),
    last: (prefixes) => reader.last(prefixes),
    isDeleted: (stream) => reader.isDeleted(stream),
    assertWritable: async () => {
      if (closing.aborted) {
        throw createStoreClosedError()
      }
      if (performance.now() - writtenAt > provenForMs) {
        await append('writeCheck', [writeCheck], 'noStream')
      }
    },
    close: async () => {
      if (closing.aborted) {
        return
      }
      await Promise.allSettled(underWay)
      await connection.close()
    },
  }
}
