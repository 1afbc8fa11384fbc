import { expect, it } from 'vitest'
import { reachesBefore } from '../../src/completeness/route-rules.js'

const cutoff = '2026-02-01T00:00:00.000Z'

it.each([
  ['/v1/rooms/:roomId', 'at'],
  ['/v1/rooms/:roomId', 'knownAt'],
  ['/v1/broadcasts', 'from'],
  ['/v1/operations', 'since'],
  ['/v1/rooms', 'updatedSince'],
  ['/v1/events', 'after'],
])('a request to %s reaches into expired time only if %s is before the retention cutoff', (route, parameter) => {
  const times = [-1, 0, 1].map((offset) => new Date(Date.parse(cutoff) + offset).toISOString())

  expect(times.map((time) => reachesBefore(cutoff, route, { [parameter]: time }, true))).toEqual([true, false, false])
})

it('takes the later of from and since as the start of a list of operations', () => {
  const earlier = '2020-01-01T00:00:00.000Z'
  const queries = [
    { from: earlier, since: cutoff },
    { from: cutoff, since: earlier },
    { from: earlier, since: earlier },
  ]
  expect(queries.map((query) => reachesBefore(cutoff, '/v1/audit/operations', query, false))).toEqual([false, false, true])
})
