import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { buildBroadcasts, decideLifeStarts, decideVendorEvents, getOwnerTrailItems, initialRoomState } from '../../src/index.js'
import { append, at, created, destroyed, ownerChanged, updated } from '../support/fixtures.js'
import { scaleCaseCount } from '../../../../test/support/runner/random-cases.js'

const toCallback = ([{ type, data }, ms, timeSource = 'eventTime'], index) => ({
  id: `callback ${index}`,
  fact: { type, data },
  occurredAt: at(timeSource === 'createTime' ? ms - (ms % 1000) : ms),
  timeSource,
  source: 'callback',
  actor: { kind: 'account', id: 'anna' },
  ours: false,
})

const receive = (state, callback) => {
  const events = decideVendorEvents(state, [callback]).flat()
  return append(state, [...decideLifeStarts(state, events, (index) => `start ${index} before ${callback.id}`), ...events], 500_000)
}

/** Returns the results after every order of arrival. It leaves out what describes the arrival itself. */
const listResults = (state, callbacks): string[] => {
  if (callbacks.length > 0) {
    return callbacks.flatMap((callback, index) => listResults(receive(state, callback), callbacks.toSpliced(index, 1)))
  }
  const trail = getOwnerTrailItems(state).map((item) => ({ ...item, revision: undefined, late: undefined }))
  return [JSON.stringify({ broadcasts: buildBroadcasts('r', state), trail })]
}

const expectOneResult = (specs) => {
  const results = [...new Set(listResults(initialRoomState, specs.map(toCallback)))].map((text) => JSON.parse(text))
  expect(results.at(-1)).toEqual(results[0])
  return results[0]
}

it('leaves no broadcast before a late create, in any order of arrival', () => {
  const { broadcasts } = expectOneResult([
    [created('anna'), 0],
    [destroyed(), 2_300],
    [updated({ roomName: 'b' }), 3_300],
    [created('anna'), 6_300],
    [destroyed(), 12_300],
  ])

  expect(broadcasts.map(({ seconds }) => seconds)).toEqual([2.3, 6])
})

const callbacks = fc.oneof(
  { weight: 4, arbitrary: fc.constant([destroyed()]) },
  fc.constantFrom([created('anna')], [created('ben'), 'createTime']),
  fc.constantFrom([updated({ roomName: 'b' })], [ownerChanged('anna', 'ben')]),
)
const pausesMs = fc.constantFrom(2, 200, 700, 1_000, 4_000, 30_000, 45_000, 61_000)

it('gives the same broadcasts and trail in every order of arrival', async () => {
  await fc.assert(
    fc.property(fc.array(fc.tuple(callbacks, pausesMs), { minLength: 3, maxLength: 5 }), (steps) => {
      let ms = 0
      expectOneResult(steps.map(([[event, timeSource], pauseMs]) => [event, (ms += pauseMs), timeSource]))
    }),
    { numRuns: scaleCaseCount(1_000) },
  )
})
