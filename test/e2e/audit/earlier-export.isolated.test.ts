import * as fc from 'fast-check'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { append, hashContent } from '../../../libs/audit/test/export/support/changed-past.js'
import { listReportLines, redactEvent } from '../../../libs/audit/test/export/support/export-fixture.js'
import { compareEvents, toEvents } from '../../../libs/audit/test/export/support/whole-export.js'
import { createAuditSteps } from '../../support/steps/audit-steps.js'
import { playErasureStory, storySettings } from '../../support/steps/erasure-story.js'
import { expectStoryComparesCleanly } from '../../support/checks/export-verification.js'
import { scaleCaseCount, testSeed } from '../../support/runner/random-cases.js'
import { createWorld, eventually, type World } from '../../support/service/world.js'

let world: World
let exports: string[]
beforeAll(async () => {
  world = await createWorld(storySettings)
  exports = await playErasureStory(world)
}, 180_000)
afterAll(() => world.close())

it('raises no alarm for erasures and retention, and names each erased person', async () => {
  await world.restart({ RETENTION_DAYS: '30', RETENTION_SCOPE: 'all' })
  const { download } = createAuditSteps(world)
  const { text } = await eventually(
    () => download('/v1/audit/export').catch(() => ({ text: '' })),
    (response) => /"type":"LivesEmptied"[^]*\{"checkpoint":/.test(response.text),
  )
  await expectStoryComparesCleanly([...exports, text], (await download('/v1/audit/public-key')).text)
})

const listPaths = (value, path: string[] = []): string[][] =>
  typeof value === 'object' && value !== null
    ? Object.entries(value).flatMap(([key, inner]) => [[...path, key], ...listPaths(inner, [...path, key])])
    : []

const mutations = {
  other: (value) => (typeof value === 'number' ? value + 1 : 'zora'),
  extended: (value) => (typeof value === 'object' ? { ...value, extra: 1 } : `${value} x`),
  null: () => null,
  empty: () => '',
  absent: () => undefined,
  realPlaceholder: () => 'erased:1',
  newPlaceholder: () => 'erased:99',
}

/** The only fields in which an erasure could make each change. */
const erasableFields = {
  null: /^data\.(.*\.(roomName|coverUrl)|reason|note|entries\..*)$/,
  empty: /^(data\.note|metadata\.callback\.body)$/,
  absent: /^(data\.reason|metadata\.callback\.clientIp)$/,
  newPlaceholder:
    /^metadata\.(actor\.id|callback\.roomId)$|^data\.requestId$|^data.*\.(owner|newOwner|from|to|account|(accounts|admins)\.\d|onBehalfOf|roomId|roomName|coverUrl|reason|note|errorInfo|(entries|query)\..*)$/,
}

it('rejects any change to any field beside a real erasure, or else lists it as an erasure', { timeout: 600_000 }, async () => {
  const [earlier, erased] = exports.slice(0, 2).map(toEvents)
  const realId = erased.find(({ metadata }) => metadata.erasure).metadata.erasure.id
  const describeErasures = (verdict) => listReportLines(verdict).filter((line) => line.startsWith('Erasure'))
  const honestLines = describeErasures(await compareEvents(earlier, erased))
  const fields = earlier.flatMap((_, index) => listPaths(erased[index]).map((path) => ({ index, path, field: path.join('.') })))
  // The disguise itself replaces the salt with the erasure marker.
  const anyField = fc.constantFrom(...fields.filter(({ field }) => !/^(data|metadata(\.salt|\.erasure.*)?)$/.test(field)))
  const anyMutation = fc.constantFrom(...Object.keys(mutations))

  const property = fc.property(anyField, anyMutation, fc.constantFrom(realId, 'forged'), async (target, mutation, erasureId) => {
    const { index, path, field } = target
    const read = (event, keys = path) => keys.reduce((value, key) => value?.[key], event)
    const value = mutations[mutation](read(erased[index]))
    fc.pre(value !== read(erased[index]) && value !== read(earlier[index]))
    const changed = structuredClone(redactEvent(erased[index], erasureId, erased[index].data))
    read(changed, path.slice(0, -1))[path.at(-1)] = value
    const forged = JSON.parse(JSON.stringify(changed))
    const events = append(erased.with(index, forged), 'erasures', 'SubjectErased', { erasureId }, { remains: [hashContent(forged)] })

    const verdict = await compareEvents(earlier, events)

    const isListed = String(describeErasures(verdict)) !== String(honestLines)
    // The real erasure's line already counts the events that it changed.
    const isCounted = mutation !== 'newPlaceholder' && erased[index].metadata.erasure !== undefined
    const isExplained = erasableFields[mutation]?.test(field) && (isListed || isCounted)
    expect(verdict.ok && !isExplained).toBe(false)
  })
  await fc.assert(property, { numRuns: scaleCaseCount(500), seed: testSeed, plugins: [fc.unbiased()], endOnFailure: true })
})
