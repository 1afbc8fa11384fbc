import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { compareOnAirPeriods, OnAirReplay, replayOnAirEvents } from '../../src/index.js'
import { arbitraryOnAirEvents } from './on-air-events.js'

const start = Date.parse('2026-03-26T17:00:00Z')
const life = { startedAt: new Date(start).toISOString(), endedAt: null }
const toTime = (step: number): number => start + 500 * step

it('gives the same result in stages as at once, however often it is asked in between', async () => {
  const events = arbitraryOnAirEvents(fc.integer({ min: -1, max: 12 }).map(toTime))
  const splitPoints = fc.uniqueArray(fc.nat(13).map(toTime), { minLength: 1, maxLength: 3 })
  const property = fc.property(events, splitPoints, fc.subarray(['anna', 'zoe']), fc.nat(14), (generated, times, owners, count) => {
    // Eve streams for Zoe.
    const all = JSON.parse(JSON.stringify(generated.slice(0, count)).replaceAll('"eve"', '"live_obs_zoe"'))
    const replay = new OnAirReplay(life, owners, () => false)
    const { periods, warnings } = replayOnAirEvents(life, all, owners)
    const endedPeriods = []
    let rest = all

    for (const time of times.toSorted((a, b) => a - b)) {
      const isBefore = ({ metadata }) => Date.parse(metadata.occurredAt) < time
      endedPeriods.push(...replay.advance(rest.filter(isBefore)))
      rest = rest.filter((event) => !isBefore(event))
      const result = replay.finish(rest)
      expect(result.periods && [...endedPeriods, ...result.periods].toSorted(compareOnAirPeriods)).toEqual(periods)
      expect(result.warnings).toEqual(warnings)
    }
  })
  await fc.assert(property, { numRuns: 2_000 })
})
