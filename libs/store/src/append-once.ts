import { createKeyedBatcher, forEachConcurrent } from '#async'
import type { EventStore } from './event-store.js'
import type { EventToAppend } from './event.js'
import { AggregateStore } from './aggregate-store.js'
import { chunkForAppend } from './append-rules.js'

/**
 * Appends events to a stream that many write to; each stands in it once. Resolves when all of them are durable.
 * @throws StoreUnavailable whether they stand there is then not known
 */
export type AppendOnce = (stream: string, events: readonly EventToAppend[]) => Promise<void>

export interface AppendOnceOptions {
  /**
   * True if an event may come again at any time, with the same id: then the ids of its stream are read and held. Otherwise each call has
   * new ids, and only the end of the stream is read. Default: true.
   */
  readonly repeats?: boolean
}

/** Ids that are held, of all streams together, at about 100 bytes each; a stream of more is read through each time. */
const maxIds = 500_000

/**
 * A store that recognises repeated events is asked to do so. Elsewhere events are appended at the head that is known: of two writers the
 * second is refused, and reads on. Events that come while an append is under way go together in the next.
 */
export const createAppendOnce = (store: EventStore, { repeats = true }: AppendOnceOptions = {}): AppendOnce => {
  if (store.alwaysDeduplicates) {
    return (stream, events) => forEachConcurrent(events, (event) => store.append(stream, [event], 'any'))
  }

  // The set grows in place: an id that is in the stream stays there.
  const streams = new AggregateStore<Set<string> | undefined>({
    store,
    initialState: () => undefined,
    evolve: (ids = new Set(), events) => (repeats ? events.reduce((all, { id }) => all.add(id), ids) : undefined),
    lastEventOnly: !repeats,
    weigh: (ids) => ids?.size ?? 0,
    maxWeight: maxIds,
  })
  return createKeyedBatcher(async (stream: string, calls: readonly (readonly EventToAppend[])[]) => {
    const eachOnce = [...new Map(calls.flat().map((event) => [event.id, event])).values()]
    for (const some of chunkForAppend(eachOnce, sizeOf)) {
      await streams.handle(stream, (ids) => ({ events: some.filter(({ id }) => !ids?.has(id)), result: undefined }), {
        verifyAuthor: false,
      })
    }
    return calls.map(() => undefined)
  })
}

const sizeOf = (event: EventToAppend): number => JSON.stringify(event).length
