import { CacheInvalidation } from '#store'
import {
  assertAppendable,
  checkAppend,
  createLocalLogMembers,
  createLogGrowthSignal,
  followLog,
  StoreUnavailableError,
  type EventStore,
  type FollowOptions,
  type LogBatch,
  type ReadAllOptions,
  type ReadStreamOptions,
  type RecordedEvent,
} from '../../src/index.js'
import { withRawView } from '../../../../test/support/fixtures/raw-view.js'

/**
 * A minimal event store for testing code that uses the port. It also shows that the conformance suite requires only the port.
 * @param options.alwaysDeduplicates If false, an append to the end of a stream can store an ID again, as on EventStoreDB.
 */
export const createMemoryStore = ({ alwaysDeduplicates = true } = {}): EventStore => {
  const log: RecordedEvent[] = []
  const streams = new Map<string, { events: RecordedEvent[]; revisionById: Map<string, number> }>()
  const closing = new AbortController()
  const growth = createLogGrowthSignal()
  const head = () => log.at(-1)?.position ?? -1n
  const getStreamEvents = (stream: string) => streams.get(stream)?.events ?? []
  const assertOpen = () => {
    if (closing.signal.aborted) {
      throw new StoreUnavailableError('the store is closed')
    }
  }

  async function* readStream(stream: string, { direction = 'forwards', from, limit = Infinity }: ReadStreamOptions = {}) {
    assertOpen()
    const events =
      direction === 'forwards'
        ? getStreamEvents(stream).slice(Math.max(0, from ?? 0))
        : getStreamEvents(stream)
            .filter(({ revision }) => revision <= (from ?? Infinity))
            .toReversed()
    yield* events.slice(0, limit)
  }

  async function* readAll({ after = -1n, prefixes, limit = Infinity }: ReadAllOptions = {}) {
    assertOpen()
    yield* log.filter(({ position, stream }) => position > after && matchesPrefixes(stream, prefixes)).slice(0, limit)
  }

  const follow = ({ after, prefixes, signal }: FollowOptions = {}) => {
    const read = (afterPosition: bigint): LogBatch => {
      const events = log.filter(({ position }) => position > afterPosition).slice(0, 500)
      const position = events.at(-1)?.position ?? afterPosition
      return { events: events.filter(({ stream }) => matchesPrefixes(stream, prefixes)), position, caughtUp: position >= head() }
    }
    return followLog({ read, growth, signal: signal ? AbortSignal.any([closing.signal, signal]) : closing.signal }, after)
  }

  return withRawView({
    engine: 'memory',
    invalidation: new CacheInvalidation(),
    ...createLocalLogMembers({ readStream, head: async () => head(), wakeFollowers: growth.notify }),
    alwaysDeduplicates,
    movesStreamsAtomically: true,
    lockStream: () => new DisposableStack(),
    hasLockedStreams: () => false,
    compact: async () => undefined,
    expireStream: async () => undefined,
    findCopyObstacle: () => undefined,
    peekIds: () => undefined,
    peekRevision: (stream) => {
      assertOpen()
      return getStreamEvents(stream).length - 1
    },
    append: async (stream, events, expected) => {
      assertAppendable(stream, events, expected)
      assertOpen()
      const { events: storedEvents, revisionById } = streams.get(stream) ?? { events: [], revisionById: new Map() }
      const lastRevision = storedEvents.length - 1
      const checksIds = alwaysDeduplicates || (expected !== 'any' && expected !== lastRevision)
      const verdict = checkAppend(
        expected,
        lastRevision,
        events.map(({ id }) => (checksIds ? revisionById.get(id) : undefined)),
      )
      if (verdict.kind === 'conflict') {
        return { ok: false, expected, actual: lastRevision }
      }
      const idempotent = verdict.kind === 'idempotent'
      if (!idempotent) {
        for (const [index, event] of structuredClone(events).entries()) {
          const recorded = { ...event, stream, revision: lastRevision + 1 + index, position: BigInt(log.length + 1) }
          log.push(recorded)
          storedEvents.push(recorded)
          revisionById.set(recorded.id, recorded.revision)
        }
        streams.set(stream, { events: storedEvents, revisionById })
        growth.notify()
      }
      const revision = idempotent ? verdict.revision : lastRevision + events.length
      return { ok: true, revision, position: getStreamEvents(stream)[revision]?.position ?? -1n, idempotent }
    },
    readStream,
    readAll,
    follow,
    head: async () => head(),
    last: async (prefixes) => log.findLast(({ stream }) => matchesPrefixes(stream, prefixes)),
    assertWritable: async () => assertOpen(),
    close: async () => closing.abort(),
  })
}

const matchesPrefixes = (stream: string, prefixes?: readonly string[]) => !prefixes || prefixes.some((prefix) => stream.startsWith(prefix))
