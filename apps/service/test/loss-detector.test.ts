import { describe, expect, it } from 'vitest'
import { LossDetector } from '../src/callbacks/loss-detector.js'

const toTime = (minute) => new Date(minute * 60_000).toISOString()

/** Reconciliation found one change of each type, a minute apart. The ID of each change is its minute, and also its room. */
const createDetector = (types) => {
  const changes = types.map((_, index) => ({ roomId: `${index + 1}`, eventId: `${index + 1}`, foundAt: toTime(index + 1) }))
  const roomIndex = { listUnreported: (_, limit) => changes.toReversed().slice(0, limit) }
  const load = async (id) => ({ facts: [{ id, type: types[id - 1], metadata: { occurredAfter: toTime(id - 1) } }] })
  return new LossDetector(roomIndex, { load }, { since: toTime(0), evidence: {} }, { arrival: { noteLoss: () => undefined } }, {})
}

describe('the search for a loss during an outage', () => {
  const attributes = Array.from({ length: 300 }, () => 'RoomUpdated')
  const outage = { from: 0, to: 120_000 }

  it('finds a lost owner change, however many attributes have differed since', async () => {
    expect(await createDetector(['OwnerChanged', ...attributes]).hasLossIn(outage)).toBe(true)
  })

  it('ignores attributes, and changes after the outage', async () => {
    expect(await createDetector([...attributes, 'OwnerChanged']).hasLossIn(outage)).toBe(false)
  })
})
