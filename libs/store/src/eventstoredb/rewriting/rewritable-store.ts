import { randomUUID } from 'node:crypto'
import { KeyedMutex } from '#async'
import {
  createNonRoomEvent,
  type EventStore,
  type ExpectedRevision,
  type ReadAllOptions,
  type ReadStreamOptions,
  type RecordedEvent,
} from '#store'
import { createRewriteOverlay, chunkRewrite, type StreamSegment } from './overlay.js'

/** The server's stream of replacements for events. No reader sees it. */
const overlayStream = 'rewrittenEvents'

const matches = (stream: string, prefixes: readonly string[] | undefined): boolean =>
  stream !== overlayStream && (!prefixes || prefixes.some((prefix) => stream.startsWith(prefix)))

/** `room-` of `room-demo`. */
const kindOf = (stream: string): string => stream.slice(0, stream.indexOf('-') + 1) || stream

/**
 * Rewrites events on a store that cannot change any: the new ones are stored beside them, and laid over all that is read.
 * Rewritings of other processes are shown from the next `findRewritten` on, or from when a follower meets them.
 */
export const createRewritableStore = async (store: EventStore) => {
  const overlay = createRewriteOverlay()
  const mutex = new KeyedMutex()
  let revision = -1
  let position = -1n
  const isAny = (): boolean => revision >= 0

  const findRewritten = (): Promise<bigint> =>
    mutex.runExclusive('find', async () => {
      for await (const event of store.readStream(overlayStream, { from: revision + 1 })) {
        overlay.take(event)
        ;({ revision, position } = event)
      }
      return position
    })

  async function* readStream(
    stream: string,
    { direction = 'forwards', from, limit = Infinity }: ReadStreamOptions,
  ): AsyncGenerator<RecordedEvent> {
    const isForwards = direction === 'forwards'
    const stretches = overlay.stretchesOf(stream)
    let left = limit
    for (const stretch of isForwards ? stretches : stretches.toReversed()) {
      const start = isForwards
        ? Math.max(stretch.first, (from ?? 0) - stretch.shift)
        : Math.min(stretch.end - 1, (from ?? Infinity) - stretch.shift)
      if (left <= 0 || start < stretch.first || (start >= stretch.end && start < Infinity)) {
        continue
      }
      const options = { direction, ...(start < Infinity && { from: start }), ...(left < Infinity && { limit: left }) }
      for await (const event of store.readStream(stretch.stream, options)) {
        if (event.revision < stretch.first || event.revision >= stretch.end) {
          break
        }
        left -= 1
        yield overlay.show(event)
      }
    }
  }

  /** The server's names of those streams: some events may stand under a name of another kind. */
  const atServer = (prefixes: readonly string[]): readonly string[] => {
    const isWanted = (stream: string): boolean => matches(stream, prefixes)
    const others = overlay.serverStreamsOf(isWanted).filter((stream) => !isWanted(stream))
    return [...prefixes, ...new Set(others.map(kindOf))]
  }

  async function* readAll({ after, prefixes, limit = Infinity }: ReadAllOptions): AsyncGenerator<RecordedEvent> {
    let [left, reached] = [limit, after]
    for (let isMore = true; isMore && left > 0;) {
      const asked = left
      let seen = 0
      const options = { ...(reached !== undefined && { after: reached }), ...(prefixes && { prefixes: atServer(prefixes) }) }
      for await (const event of store.readAll({ ...options, ...(asked < Infinity && { limit: asked }) })) {
        seen += 1
        reached = event.position
        const shown = overlay.show(event)
        if (!matches(shown.stream, prefixes)) {
          continue
        }
        left -= 1
        yield shown
      }
      // Some of them were not to be shown.
      isMore = seen === asked
    }
  }

  /** @returns undefined where the stream is known to be another one than expected */
  const expectedAtServer = ({ first, shift }: StreamSegment, expected: ExpectedRevision): ExpectedRevision | undefined => {
    if (expected === 'any' || expected === 'exists') {
      return expected
    }
    const last = (expected === 'noStream' ? -1 : expected) - shift
    if (last < first - 1) {
      return undefined
    }
    return last < 0 ? 'noStream' : last
  }

  const append: EventStore['append'] = async (stream, events, expected) => {
    const grows = overlay.stretchesOf(stream).at(-1)!
    const { first, shift } = grows
    if (first === 0 && shift === 0) {
      return store.append(stream, events, expected)
    }
    const head = async (): Promise<number> => {
      for await (const last of readStream(stream, { direction: 'backwards', limit: 1 })) {
        return last.revision
      }
      return -1
    }
    const atServer = expected === 'exists' && (await head()) >= 0 ? 'any' : expectedAtServer(grows, expected)
    if (atServer === undefined || atServer === 'exists') {
      return { ok: false, expected, actual: await head() }
    }
    const result = await store.append(stream, events, atServer)
    return result.ok ? { ...result, revision: result.revision + shift } : { ok: false, expected, actual: result.actual + shift }
  }

  const rewrite: EventStore['rewrite'] = (changes) =>
    mutex.runExclusive('rewrite', async () => {
      if (changes.length === 0) {
        return true
      }
      for (const part of chunkRewrite(randomUUID(), changes)) {
        const event = createNonRoomEvent('EventsRewritten', part, new Date().toISOString())
        for (let isWritten = false; !isWritten;) {
          if (!changes.every(({ before }) => overlay.isCurrent(before))) {
            return false
          }
          isWritten = (await store.append(overlayStream, [event], revision < 0 ? 'noStream' : revision)).ok
          await findRewritten()
        }
      }
      return true
    })

  async function* follow(options: Parameters<EventStore['follow']>[0] = {}) {
    const { after = -1n, prefixes } = options
    // A follower at the beginning has nothing yet that could have been rewritten.
    let reached = after < 0n ? position : after
    const wanted = prefixes && { prefixes: [...atServer(prefixes), overlayStream] }
    for await (const batch of store.follow({ ...options, ...wanted })) {
      if (batch.events.some(({ stream }) => stream === overlayStream)) {
        await findRewritten()
      }
      if (!isAny()) {
        yield batch
        continue
      }
      const rewritten = overlay.changesIn(reached, batch.position, (stream) => matches(stream, prefixes))
      if (batch.position > reached) {
        reached = batch.position
      }
      const events = batch.events.map(overlay.show).filter(({ stream }) => matches(stream, prefixes))
      yield { ...batch, events, ...(rewritten && { rewritten }) }
    }
  }

  await findRewritten()
  const rewritable: EventStore = {
    ...store,
    append,
    readStream: (stream, options = {}) => (isAny() ? readStream(stream, options) : store.readStream(stream, options)),
    readAll: (options = {}) => (isAny() || !options.prefixes ? readAll(options) : store.readAll(options)),
    follow,
    last: async (prefixes) => {
      const last = await store.last(prefixes)
      return last && overlay.show(last)
    },
    rewrite,
    rewriteVersion: () => revision,
    syncRewrites: findRewritten,
  }
  return { store: rewritable, rewritten: { upTo: () => position, isIn: overlay.isTouched } }
}
