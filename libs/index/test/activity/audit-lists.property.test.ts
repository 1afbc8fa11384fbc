import { join } from 'node:path'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { buildRoomTimeline, foldRoom, getOwnerTrailItems, summarizeFact, toRoomEvent, type Fact, type RoomState } from '#room'
import { scaleCaseCount } from '../../../../test/support/runner/random-cases.js'
import { createMemoryStore } from '../../../store/test/support/memory-store.js'
import { createTempDirectory, readAllPages, startTestIndex, waitUntilCaughtUp } from '../support/open.js'
import * as fixtures from '../support/room-events.js'

const accounts = ['anna', 'ben', 'carla']
const account = fc.constantFrom(...accounts)
const fact = fc.oneof<fc.MaybeWeightedArbitrary<Fact>[]>(
  { weight: 6, arbitrary: fc.tuple(account, account).map(([from, to]) => fixtures.ownerChanged('r', from, to)) },
  { weight: 2, arbitrary: fc.constant(fixtures.updated('r', {})) },
  account.map((owner) => fixtures.created('r', owner)),
  account.map((owner) => fixtures.observed('r', owner)),
  account.map((owner) => ({ type: 'RoomDestroyed', data: { roomId: 'r', cause: 'DestroyByUser', lastInfo: { owner } } })),
)
/** Time mostly advances, so that rooms are compacted. Some facts are late, and some share a millisecond. */
const step = fc.record({
  fact,
  actor: account,
  advance: fc.constantFrom(0, 0.25, 100, 100),
  delay: fc.constantFrom(0, 0, 0, 50, 100, 250),
  isCommand: fc.boolean(),
})

/** The last change explains the destroy's owner, so the compacted changes stop being late. */
const explainedDestroy = (
  [
    [fixtures.created('r', 'anna'), 500],
    [{ type: 'RoomDestroyed', data: { roomId: 'r', cause: 'DestroyByUser', lastInfo: { owner: 'carla' } } }, 0],
    [fixtures.ownerChanged('r', 'anna', 'ben'), 400],
    [fixtures.ownerChanged('r', 'ben', 'anna'), 300],
    [fixtures.ownerChanged('r', 'anna', 'carla'), 200],
  ] as const
).map(([event, delay]) => ({ fact: event, delay, actor: 'anna', advance: 0, isCommand: false }))

const listExpectedChanges = (state: RoomState) =>
  [...Map.groupBy(getOwnerTrailItems(state), ({ life }) => life).values()]
    .flatMap((owners) => owners.slice(1).map((item, index) => ({ ...item, lastKnownOwner: item.since ? undefined : owners[index]!.to })))
    .map((item) => ({
      ...item,
      roomId: 'r',
      roomName: null,
      at: item.since ?? item.sinceWithin!.by,
      requestedBy: state.operations.find(({ operationId }) => operationId === item.operationId)?.requestedBy,
    }))

it('keeps the owner changes and the activity equal to a full fold while late facts arrive in a compacted room', async () => {
  await fc.assert(
    fc.property(fc.array(step, { minLength: 1, maxLength: 30, size: 'max' }), async (steps) => {
      const store = createMemoryStore()
      const file = join(createTempDirectory(), 'index.db')
      const index = await startTestIndex(store, { file, batchSize: 1, compactionLimits: { min: 1, max: 2 } })
      let now = 1000
      for (const [n, { fact: event, actor, advance, delay, isCommand }] of steps.entries()) {
        now += advance
        const operationId = isCommand && event.type === 'OwnerChanged' ? `op-${n}` : undefined
        if (operationId && event.type === 'OwnerChanged') {
          const request = fixtures.ownerChangeRequested('r', operationId, { newOwner: event.data.to })
          await fixtures.record(store, 'r', fixtures.roomEvent(request, now))
        }
        const stored = fixtures.roomEvent(event, now - delay, {
          id: fixtures.createDeterministicId(String(n)),
          recordedAt: fixtures.at(now),
          source: event.type === 'RoomObserved' ? 'reconciliation' : 'callback',
          timeSource: event.type === 'RoomCreated' ? 'createTime' : 'eventTime',
          actor: { kind: 'account', id: actor },
          ...(operationId && { operationId }),
        })
        await fixtures.record(store, 'r', stored)
        if (n === 0) {
          await waitUntilCaughtUp(index)
        }
      }
      await waitUntilCaughtUp(index)

      const state = foldRoom(await Array.fromAsync(store.readStream('room-r'), toRoomEvent))
      const changes = listExpectedChanges(state)
      const list = (filter: object) => readAllPages((cursor) => index.listOwnerChanges({ limit: 3, cursor, ...filter }))
      const listActivity = (person: string) => readAllPages((cursor) => index.listActivity({ person, limit: 3, cursor }))
      expect(list({ order: 'asc' })).toEqual(changes)
      expect(list({ by: 'dashboard' })).toEqual(changes.filter(({ requestedBy }) => requestedBy).toReversed())
      expect(list({ by: 'anna' })).toEqual(changes.filter(({ actor, since }) => since && actor.id === 'anna').toReversed())
      expect(list({ account: 'anna' })).toEqual(
        changes.filter(({ from, to, lastKnownOwner }) => [from, to, lastKnownOwner].includes('anna')).toReversed(),
      )
      expect(listActivity('dashboard').map(({ eventId, status }) => [eventId, status])).toEqual(
        state.operations.map(({ requestEventId, status }) => [requestEventId, status]).toReversed(),
      )
      const actions = buildRoomTimeline(state.facts, summarizeFact).filter((placed) => placed.fact.metadata.actor.id === 'anna')
      const listedActions = listActivity('anna').map(({ at, eventId }) => `${at} ${eventId}`)
      expect(listedActions.toSorted()).toEqual(actions.map((placed) => `${placed.at} ${placed.fact.id}`).toSorted())
      await index.stop()
    }),
    { numRuns: scaleCaseCount(200), examples: [[explainedDestroy]] },
  )
})
