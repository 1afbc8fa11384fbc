import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { isDeepStrictEqual } from 'node:util'
import * as fc from 'fast-check'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { isFact, toRoomEvent } from '#room'
import { createRoomSnapshotStore } from '../../../libs/index/src/indexing/room-snapshots.js'
import { referenceHistory } from '../../../libs/room/test/reference/history.js'
import { referenceTrail } from '../../../libs/room/test/reference/owners.js'
import { referenceRoom } from '../../../libs/room/test/reference/room.js'
import { callbackAt } from '../../bench/generator/series.js'
import { scaleCaseCount } from '../../support/runner/random-cases.js'
import { createRoomSteps } from '../../support/steps/room-steps.js'
import { readStoreEvents } from '../../support/service/test-store.js'
import { createWorld, eventually, type World } from '../../support/service/world.js'

describe('a room with a long history', () => {
  let world: World
  beforeAll(async () => {
    world = await createWorld()
    // The vendor knows none of these rooms, so a reconciliation check would add facts.
    await createRoomSteps(world).setFaults({ http502: 1 })
  })
  afterAll(() => world.close())

  const startedAt = Date.now() - 3_600_000
  let roomCount = 0
  /** Builds a room with ten callbacks per broadcast. */
  const createRoomFixture = () => {
    const run = `long-${startedAt}-${(roomCount += 1)}`
    const buildCallback = (n: number) => ({
      ...callbackAt({ run, shape: 'reused', rooms: 1, startedAt }, n),
      EventTime: startedAt + n * 400,
    })
    return { roomId: `${run}-0`, send: (n: number) => world.callback(buildCallback(n)).expect(200) }
  }
  const get = async (path: string) => (await world.api('get', `/v1/rooms/${path}`).expect(200)).body
  const readAllPages = async (path: string, cursor?: string): Promise<unknown[]> => {
    const { items, nextCursor } = await get(`${path}?limit=30${cursor === undefined ? '' : `&cursor=${cursor}`}`)
    return nextCursor === null ? items : [...items, ...(await readAllPages(path, nextCursor))]
  }
  const openIndex = () => new DatabaseSync(join(world.directory, 'derived', 'directory.db'), { timeout: 60_000 })
  const readSnapshot = (roomId: string) => {
    using db = openIndex()
    return createRoomSnapshotStore(db).read(roomId)
  }

  it('matches the reference model after lost, late, and duplicate callbacks and a restart', async () => {
    const length = 160
    const faultsArbitrary = fc.array(
      fc.record({ n: fc.nat(length - 1), delay: fc.nat(length), kind: fc.constantFrom('lost', 'late', 'again') }),
    )
    let snapshotCount = 0
    await fc.assert(
      fc.property(faultsArbitrary, fc.nat(length), async (faults, restartAt) => {
        const { roomId, send } = createRoomFixture()
        const onTimeCallbacks = Array.from({ length }, (_, n) => ({ n, delay: 0 })).filter(
          ({ n }) => !faults.some((fault) => fault.n === n && fault.kind !== 'again'),
        )
        const order = [...onTimeCallbacks, ...faults.filter(({ kind }) => kind !== 'lost')].toSorted(
          (a, b) => a.n + a.delay - b.n - b.delay,
        )
        for (const [index, { n }] of order.entries()) {
          if (index === restartAt) {
            await world.restart()
          }
          await send(n)
        }

        const facts = (await readStoreEvents(world.store.url, `room-${roomId}`)).map(toRoomEvent).filter(isFact)
        // If two creates in a row are missing, their destroys are far enough apart for the ledger to record the start of a life.
        const isLifeStart = ({ type, data }) => type === 'RoomObserved' && isDeepStrictEqual(data, { roomId, exists: true })
        expect(facts.filter((fact) => !isLifeStart(fact))).toHaveLength(new Set(order.map(({ n }) => n)).size)
        const { cause: destroyCause, ...room } = referenceRoom(facts)!.room
        const actualRoom = await get(roomId)
        expect(actualRoom).toMatchObject({ ...room, destroyCause })
        await eventually(async () => (await world.api('get', `/v1/rooms?minPosition=${actualRoom.position}`)).ok)
        expect(await readAllPages(`${roomId}/owners`)).toMatchObject(referenceTrail(facts).items)
        const history = referenceHistory(facts).toSorted((a, b) => a.revision - b.revision)
        expect(await readAllPages(`${roomId}/history`)).toMatchObject(
          history.map((entry) => ({
            ...entry,
            changes: expect.arrayContaining(entry.changes.map((change) => expect.objectContaining(change))),
          })),
        )
        if (readSnapshot(roomId)) {
          snapshotCount += 1
        }
      }),
      { numRuns: scaleCaseCount(20), endOnFailure: true },
    )
    expect(snapshotCount).toBeGreaterThan(0)
    // Thousands of sequential callbacks take five minutes on the EventStoreDB double when the machine is busy.
  }, 900_000)

  /** Creates a room in its eighth life that has a snapshot in the index and is not cached by the service. */
  const createRoomWithSnapshot = async () => {
    const room = createRoomFixture()
    for (let n = 0; n < 75; n += 1) {
      await room.send(n)
    }
    await eventually(() => readSnapshot(room.roomId))
    await world.restart()
    return room
  }

  it('is served correctly, and its snapshot is rebuilt, if the snapshot was corrupted', async () => {
    const { roomId } = await createRoomWithSnapshot()
    using db = openIndex()
    db.prepare(`UPDATE room_states SET state = json_set(state, '$.life.life', 70) WHERE room_id = ?`).run(roomId)
    expect(await get(roomId)).toMatchObject({ life: 8 })
    expect(await eventually(() => readSnapshot(roomId))).toMatchObject({ state: { life: { life: 8 } } })
  })

  it('gets a new snapshot when its full history is read, if the old snapshot has a valid checksum but the wrong content', async () => {
    const { roomId } = await createRoomWithSnapshot()
    const { state, ...snapshotFields } = readSnapshot(roomId)!
    using db = openIndex()
    createRoomSnapshotStore(db).write(roomId, { ...snapshotFields, state: { ...state, life: { ...state.life!, life: 70 } } })
    expect((await get(roomId)).life).toBeGreaterThanOrEqual(70)
    expect(await get(`${roomId}?at=${world.startedAt}`)).toMatchObject({ life: 8 })
    await expect.poll(() => get(roomId)).toMatchObject({ life: 8 })
    expect(readSnapshot(roomId)).toMatchObject({ state: { life: { life: 8 } } })
  })

  it('accepts callbacks and gets new snapshots if its snapshots are missing at startup', async () => {
    const { roomId, send } = await createRoomWithSnapshot()
    await world.restart({}, () => rmSync(join(world.directory, 'derived'), { recursive: true }))
    await send(75)
    expect(await get(roomId)).toMatchObject({ life: 8, owner: 'host-3' })
    expect(await eventually(() => readSnapshot(roomId))).toMatchObject({ state: { life: { life: 8 } } })
  })
})
