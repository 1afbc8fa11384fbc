import { expect, it } from 'vitest'
import { eventsPerPage, readStoredEvents } from '../../src/stored-events/stream-pages.js'

/** Creates a log whose only stream has lost its first revisions, as after a partial expiry. */
const createLog = (revisions: readonly number[]) => ({
  raw: {
    async *readStream(stream, { from, limit }) {
      const page = revisions.filter((revision) => revision >= from).slice(0, limit)
      yield* page.map((revision) => ({ stream, revision, type: 'RoomUpdated', data: {}, metadata: {} }))
    },
  },
})

it.each([0, 1, 2, eventsPerPage - 1, eventsPerPage, eventsPerPage + 1])(
  'reads each event once from a stream that begins at revision %i',
  async (first) => {
    const revisions = Array.from({ length: 2 * eventsPerPage + 1 }, (_, index) => first + index)

    expect(await Array.fromAsync(readStoredEvents(createLog(revisions), 'room-hall'), ({ revision }) => revision)).toEqual(revisions)
  },
)
