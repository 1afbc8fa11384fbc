import { readFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import { findCoveragePeriodRule, pathsWithCoverageRule } from '../../src/completeness/coverage-rules.js'
import { findCompletenessRules, reachesBefore } from '../../src/completeness/route-rules.js'

const cutoff = '2026-02-01T00:00:00.000Z'

it.each([
  ['/v1/rooms/:roomId', 'at'],
  ['/v1/rooms/:roomId', 'knownAt'],
  ['/v1/broadcasts', 'from'],
  ['/v1/broadcasts', 'endedFrom'],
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

it('has one coverage rule or exemption for each GET route. Add a new route to coverage-rules.ts', () => {
  const { paths } = JSON.parse(readFileSync('docs/openapi.json', 'utf8'))
  const routes = Object.keys(paths)
    .filter((path) => path.startsWith('/v1/') && paths[path].get)
    .map((path) => path.replaceAll(/\{\w+\}/g, '{}'))

  expect(pathsWithCoverageRule.toSorted()).toEqual(routes.toSorted())
  expect(routes.filter((route) => findCompletenessRules(route)?.coveragePeriod !== findCoveragePeriodRule(route))).toEqual([])
})

it('reports the gaps of a route that has no rule yet', () => {
  expect(findCompletenessRules('/v1/rooms/:roomId/guests')?.coveragePeriod).toBe('range')
})
