import { describe, expect, it } from 'vitest'
import { findUnreportedChanges, foldRoom } from '../../src/index.js'
import { accepted, at, created, destroyed, observed, recorded, requested } from '../support/fixtures.js'

const buildCreate = (operationId: string, ms: number) => requested('RoomCreationRequested', operationId, { owner: 'anna' }, ms)
const buildDiscovery = (operationId?: string) =>
  observed(true, 'anna').at(20_000, { source: 'reconciliation', timeSource: 'observed', operationId })
const buildCreateOfLiveRoom = (operationId: string, ms: number) => [
  buildCreate(operationId, ms),
  recorded({ type: 'RequestRejected', data: { operationId, vendor: { errorCode: 100010 } } }, { source: 'command', occurredAt: at(ms) }),
]
/** The first broadcast ends, and this service creates the second. Both callbacks arrive. */
const buildSecondBroadcast = () => [
  destroyed().at(60_000),
  buildCreate('later', 90_000),
  accepted('later', 90_100),
  created('anna').at(90_050, { operationId: 'later' }),
]

describe("a room's first broadcast that a reconciliation check discovered", () => {
  it('lacks a callback if an earlier create of this service made the room', () => {
    const events = [buildCreate('first', 0), accepted('first', 100), ...buildCreateOfLiveRoom('repeated', 10_000)]
    const discovery = buildDiscovery('repeated')

    expect(findUnreportedChanges(foldRoom([...events, discovery]))).toMatchObject([{ eventId: discovery.id }])
  })

  it.each([
    ['the check belongs to no create', () => [buildDiscovery()]],
    ['the check belongs to a create that found the room live', () => [...buildCreateOfLiveRoom('first', 10_000), buildDiscovery('first')]],
  ])('lacks no callback if %s, even after this service creates the room again', (_, buildFirstBroadcast) => {
    expect(findUnreportedChanges(foldRoom([...buildFirstBroadcast(), ...buildSecondBroadcast()]))).toEqual([])
  })
})
