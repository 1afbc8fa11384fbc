// Rooms whose destroy command succeeded, but whose destroy callback was lost before the room ID was used again.
import { accepted, created, destroyed, fact, observed, requested } from './fixtures.js'

const destroyAt = (ms: number, totalGiftCoins: number, operationId = `destroy at ${ms} for ${totalGiftCoins}`) => [
  requested('RoomDestructionRequested', operationId, {}, ms),
  accepted(operationId, ms + 50, { totalGiftCoins }),
]
const createAt = (ms: number, metadata = {}) => fact(created('anna'), ms, metadata)
const check = { source: 'reconciliation', timeSource: 'observed' } as const

/** `coins` lists the expected gift coins of each broadcast. */
export const reopenedRooms = [
  { title: 'a room that is reopened', coins: [30, undefined], events: [createAt(0), ...destroyAt(60_000, 30), createAt(70_000)] },
  {
    title: 'a create whose time is rounded to before the destroy',
    coins: [31, undefined],
    events: [createAt(0), ...destroyAt(60_300, 31), createAt(60_000, { timeSource: 'createTime', recordedAt: '2026-03-26T17:01:00.900Z' })],
  },
  {
    title: 'two such broadcasts in a row',
    coins: [32, 5, undefined],
    events: [createAt(0), ...destroyAt(60_000, 32), createAt(70_000), ...destroyAt(80_000, 5), createAt(90_000)],
  },
  {
    title: 'an earlier broadcast that ended unseen',
    coins: [undefined, 33, undefined],
    events: [createAt(0), createAt(30_000), ...destroyAt(60_000, 33), createAt(70_000)],
  },
  {
    title: 'a destroy that the end of the next broadcast confirms',
    coins: [34, undefined],
    events: [
      createAt(0),
      ...destroyAt(60_000, 34, 'confirmed late'),
      createAt(70_000),
      fact(destroyed(null), 90_000, { ...check, operationId: 'confirmed late' }),
      fact(observed(false), 90_000, { ...check, operationId: 'confirmed late' }),
    ],
  },
]
