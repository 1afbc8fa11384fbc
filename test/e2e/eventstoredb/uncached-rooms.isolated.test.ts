import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { buildLoadCallback } from '../../support/vendors/vendor-load.js'
import { createWorld, eventually, type World } from '../../support/service/world.js'

const roomCount = 20
const startedAt = Date.now() - 10_000

describe('an instance that receives callbacks for uncached rooms', () => {
  let world: World
  beforeAll(async () => {
    world = await createWorld({}, {}, 'eventstoredb')
  })
  afterAll(() => world.close())

  /** Sends one callback to each room. Round 0 creates the rooms, and each later round changes their owners. */
  const sendRound = async (round: number): Promise<void> => {
    for (let room = 0; room < roomCount; room += 1) {
      await world.callback(buildLoadCallback(roomCount, round * roomCount + room, startedAt).body).expect(200)
    }
  }
  const waitForIndex = () =>
    eventually(async () => {
      const { lag, rebuilding } = (await world.api('get', '/v1/status')).body.directory
      return lag === 0 && !rebuilding
    })
  const restart = async (): Promise<void> => {
    await waitForIndex()
    await world.restart()
    await waitForIndex()
  }
  const countRoomReads = (): number => world.store.double!.countStreamReads('room')

  it("stores and indexes the events without reading the rooms' streams", async () => {
    await sendRound(0)
    await restart()
    const readsBefore = countRoomReads()

    await sendRound(1)
    await waitForIndex()

    // The projector reads one event whenever it resubscribes, to detect a restored backup.
    expect(countRoomReads() - readsBefore).toBeLessThan(roomCount)
    const { roomId } = buildLoadCallback(roomCount, 0, startedAt)
    expect((await world.api('get', `/v1/rooms/${roomId}`)).body).toMatchObject({ owner: 'owner-1', life: 1, origin: 'created' })
  })

  it('recognizes every duplicate after a restart', async () => {
    await sendRound(2)
    for (const round of [0, 1, 2]) {
      await restart()
      await sendRound(round)
    }
    expect(await world.store.events('room-')).toHaveLength(3 * roomCount)
  })
})
