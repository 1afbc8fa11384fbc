import { forEachConcurrent } from '#async'
import type { EventStore, EventToAppend } from '#store'
import type { ProjectionDefinition } from '#store/projections'
import { isolateProjection } from '../../libs/store/test/eventstoredb/projections/isolate-projection.js'
import type { ProjectionScenario, RemoveStream } from './scenario.js'
import type { CorpusRoom } from './corpus.js'

/** Limits concurrent appends, which could otherwise time out while the EventStoreDB double runs a projection on the same thread. */
const concurrentRooms = 16

/** Builds a scenario that runs one of the ledger's projections over the given rooms. */
export const createRoomScenario = (ledgerDefinition: ProjectionDefinition, rooms: readonly CorpusRoom[]) => {
  const { definition, getInputStream, getOutputStream } = isolateProjection(ledgerDefinition)
  const isRemovedBeforeProcessing = (room: CorpusRoom): boolean => room.removed?.seen === false
  const getEventsBeforeRemoval = ({ events, removed }: CorpusRoom): readonly EventToAppend[] => events.slice(0, removed?.after)

  const writeRooms = (store: EventStore, selectedRooms: readonly CorpusRoom[]): Promise<unknown> =>
    forEachConcurrent(
      selectedRooms,
      async (room) => {
        const attempts = room.appendedTwice ? 2 : 1
        for (const [n, event] of getEventsBeforeRemoval(room).entries()) {
          for (let attempt = 0; attempt < attempts; attempt += 1) {
            const result = await store.append(getInputStream(room.id), [event], n === 0 ? 'noStream' : n - 1)
            if (!result.ok || result.revision !== n) {
              throw new Error(`${room.what}: event ${n} was not appended at the expected revision`)
            }
          }
        }
      },
      concurrentRooms,
    )
  const removeRooms = async (selectedRooms: readonly CorpusRoom[], removeStream: RemoveStream): Promise<void> => {
    for (const room of selectedRooms) {
      if (room.removed) {
        await removeStream(getInputStream(room.id), room.removed.how)
      }
    }
  }
  const writeRemainingEvents = async (store: EventStore): Promise<void> => {
    for (const room of rooms) {
      for (const event of room.events.slice(getEventsBeforeRemoval(room).length)) {
        await store.append(getInputStream(room.id), [event], 'any')
      }
    }
  }

  const earlyRooms = rooms.filter(isRemovedBeforeProcessing)
  const otherRooms = rooms.filter((room) => !isRemovedBeforeProcessing(room))
  const scenario: ProjectionScenario = {
    definition,
    before: async (store, removeStream) => {
      await writeRooms(store, earlyRooms)
      await removeRooms(earlyRooms, removeStream)
    },
    steps: [
      async (store) => void (await writeRooms(store, otherRooms)),
      async (store, removeStream) => {
        await removeRooms(otherRooms, removeStream)
        await writeRemainingEvents(store)
      },
    ],
    unseen: new Set(earlyRooms.flatMap((room) => getEventsBeforeRemoval(room).map(({ id }) => id))),
    outputs: rooms.map(({ id }) => getOutputStream(id)),
    partitions: [''],
  }
  return { scenario, getInputStream, getOutputStream }
}
