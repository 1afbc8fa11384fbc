import {
  assertAppendable,
  checkAppend,
  createLogGrowthSignal,
  followLog,
  StoreUnavailableError,
  type EventStore,
  type FollowOptions,
  type LogBatch,
  type ReadAllOptions,
  type ReadStreamOptions,
  type RecordedEvent,
} from '../src/index.js'

/** A minimal event store for testing code that uses the port. It also shows that the conformance suite requires only the port. */
export const createMemoryStore = (): EventStore => {
  const log: RecordedEvent[] = []
  const closing = new AbortController()
  const growth = createLogGrowthSignal()
  const head = () => log.at(-1)?.position ?? -1n
  const inStream = (stream: string) => log.filter((event) => event.stream === stream)
  const assertOpen = () => {
    if (closing.signal.aborted) {
      throw new StoreUnavailableError('the store is closed')
    }
  }

  async function* readStream(stream: string, { direction = 'forwards', from, limit = Infinity }: ReadStreamOptions = {}) {
    assertOpen()
    const events =
      direction === 'forwards'
        ? inStream(stream).filter(({ revision }) => revision >= (from ?? 0))
        : inStream(stream)
            .filter(({ revision }) => revision <= (from ?? Infinity))
            .toReversed()
    yield* events.slice(0, limit)
  }

  async function* readAll({ after = -1n, prefixes, limit = Infinity }: ReadAllOptions = {}) {
    assertOpen()
    yield* log.filter(({ position, stream }) => position > after && wanted(stream, prefixes)).slice(0, limit)
  }

  const follow = ({ after, prefixes, signal }: FollowOptions = {}) => {
    const read = (behind: bigint): LogBatch => {
      const events = log.filter(({ position }) => position > behind).slice(0, 500)
      const position = events.at(-1)?.position ?? behind
      return { events: events.filter(({ stream }) => wanted(stream, prefixes)), position, caughtUp: position >= head() }
    }
    return followLog({ read, growth, signal: signal ? AbortSignal.any([closing.signal, signal]) : closing.signal }, after)
  }

  return {
    engine: 'memory',
    alwaysDeduplicates: true,
    revisionOf: (stream) => {
      assertOpen()
      return inStream(stream).length - 1
    },
    append: async (stream, events, expected) => {
      assertAppendable(stream, events, expected)
      assertOpen()
      const written = inStream(stream)
      const last = written.length - 1
      const known = new Map(written.map(({ id, revision }) => [id, revision]))
      const verdict = checkAppend(
        expected,
        last,
        events.map(({ id }) => known.get(id)),
      )
      if (verdict.kind === 'conflict') {
        return { ok: false, expected, actual: last }
      }
      const idempotent = verdict.kind === 'idempotent'
      if (!idempotent) {
        for (const [index, event] of structuredClone(events).entries()) {
          log.push({ ...event, stream, revision: last + 1 + index, position: BigInt(log.length + 1) })
        }
        growth.notify()
      }
      const revision = idempotent ? verdict.revision : last + events.length
      return { ok: true, revision, position: inStream(stream)[revision]?.position ?? -1n, idempotent }
    },
    readStream,
    readAll,
    follow,
    head: async () => head(),
    last: async (prefixes) => log.findLast(({ stream }) => wanted(stream, prefixes)),
    assertWritable: async () => assertOpen(),
    close: async () => closing.abort(),
  }
}

const wanted = (stream: string, prefixes?: readonly string[]) => !prefixes || prefixes.some((prefix) => stream.startsWith(prefix))
