import type { EventStore, EventToAppend } from '#store'
import type { ProjectionDefinition } from '#store/projections'
import { isolateProjection } from '../../libs/store/test/eventstoredb/projections/isolate-projection.js'
import type { ProjectionScenario, RemoveStream } from './scenario.js'
import type { CorpusRoom } from './corpus.js'

/** Builds a scenario that runs one of the ledger's projections over the given rooms. */
export const createRoomScenario = (ledgers: ProjectionDefinition, rooms: readonly CorpusRoom[]) => {
  const { definition, streamOf, outputOf } = isolateProjection(ledgers)
  const seenLater = (room: CorpusRoom): boolean => room.removed?.seen === false
  const untilRemoved = ({ events, removed }: CorpusRoom): readonly EventToAppend[] => events.slice(0, removed?.after)

  const write = (store: EventStore, some: readonly CorpusRoom[]): Promise<unknown> =>
    Promise.all(
      some.map(async (room) => {
        const times = room.appendedTwice ? 2 : 1
        for (const [n, event] of untilRemoved(room).entries()) {
          for (let time = 0; time < times; time += 1) {
            const written = await store.append(streamOf(room.id), [event], n === 0 ? 'noStream' : n - 1)
            if (!written.ok || written.revision !== n) {
              throw new Error(`${room.what}: event ${n} did not go to its place`)
            }
          }
        }
      }),
    )
  const remove = async (some: readonly CorpusRoom[], removed: RemoveStream): Promise<void> => {
    for (const room of some) {
      if (room.removed) {
        await removed(streamOf(room.id), room.removed.how)
      }
    }
  }
  const writeOn = async (store: EventStore): Promise<void> => {
    for (const room of rooms) {
      for (const event of room.events.slice(untilRemoved(room).length)) {
        await store.append(streamOf(room.id), [event], 'any')
      }
    }
  }

  const early = rooms.filter(seenLater)
  const others = rooms.filter((room) => !seenLater(room))
  const question: ProjectionScenario = {
    definition,
    before: async (store, removed) => {
      await write(store, early)
      await remove(early, removed)
    },
    steps: [
      async (store) => void (await write(store, others)),
      async (store, removed) => {
        await remove(others, removed)
        await writeOn(store)
      },
    ],
    unseen: new Set(early.flatMap((room) => untilRemoved(room).map(({ id }) => id))),
    outputs: rooms.map(({ id }) => outputOf(id)),
    partitions: [''],
  }
  return { question, streamOf, outputOf }
}
