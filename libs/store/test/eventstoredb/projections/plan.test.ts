import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import {
  countEpochs,
  addVersionHeader,
  planDeploymentStep,
  parseProjectionVersion,
  type DeploymentStep,
  type DeploymentTarget,
} from '../../../src/eventstoredb/projections/plan.js'
import type { ProjectionRecord } from '../../../src/eventstoredb/client/projection-admin-client.js'

const createQuery = (version: number, source = 'text') => addVersionHeader({ name: 'p', version, source, emits: true })
const createTarget = (version: number, source?: string): DeploymentTarget => ({ query: createQuery(version, source), version, emits: true })
const createRecord = (version: number, overrides: Partial<ProjectionRecord> = {}): ProjectionRecord => ({
  query: createQuery(version),
  epoch: -1,
  enabled: true,
  emitEnabled: true,
  deleted: false,
  ...overrides,
})

describe('planDeploymentStep', () => {
  it.each<[string, ProjectionRecord[], DeploymentStep]>([
    ['no projection', [], 'create'],
    ['the target version', [createRecord(2)], 'leave'],
    ['the target version, disabled', [createRecord(2), createRecord(2, { enabled: false })], 'enable'],
    ['the same version with a different source', [createRecord(2, { query: createQuery(2, 'other') })], 'update'],
    ['the same source with emitting disabled', [createRecord(2, { emitEnabled: false })], 'update'],
    ['a source without a version header', [createRecord(0, { query: 'fromAll()' })], 'disable'],
    ['an older version that is running', [createRecord(1)], 'disable'],
    ['an older version that is disabled', [createRecord(1), createRecord(1, { enabled: false })], 'update'],
    ['the new source with the old state, disabled', [createRecord(1), createRecord(2, { enabled: false })], 'reset'],
    ['the new source with the old state, running', [createRecord(1), createRecord(2)], 'reset'],
    ['the new source after a reset', [createRecord(1), createRecord(2), createRecord(2, { epoch: 3, enabled: false })], 'enable'],
    ['a newer version', [createRecord(3)], 'leave'],
    ['a newer version that is disabled', [createRecord(3, { enabled: false })], 'enable'],
    ['a newer version that has not been reset yet', [createRecord(1), createRecord(3, { enabled: false })], 'reset'],
    ['a deleted projection', [createRecord(2), createRecord(2, { deleted: true })], 'create'],
    ['a projection that was deleted and recreated', [createRecord(1), createRecord(1, { deleted: true }), createRecord(2)], 'leave'],
  ])('chooses the right step when the server has %s', (_, records, step) => {
    expect(planDeploymentStep(records, createTarget(2))).toBe(step)
  })

  it('converges on the newest version, even if instances of different releases crash at any step', async () => {
    const apply = (records: readonly ProjectionRecord[], step: DeploymentStep, { query, emits }: DeploymentTarget): ProjectionRecord[] => {
      const last = records.at(-1)
      const base: ProjectionRecord = last ?? createRecord(0)
      if (step === 'create') {
        return [...records, { query, epoch: -1, enabled: true, emitEnabled: emits, deleted: false }]
      }
      if (step === 'update') {
        return [...records, { ...base, query, emitEnabled: emits }]
      }
      if (step === 'reset') {
        return [...records, { ...base, epoch: records.length }]
      }
      return [...records, { ...base, enabled: step === 'enable' }]
    }
    const deployment = fc.record({
      version: fc.integer({ min: 1, max: 4 }),
      source: fc.constantFrom('a', 'b'),
      steps: fc.integer({ min: 0, max: 6 }),
    })
    await fc.assert(
      fc.property(fc.array(deployment, { maxLength: 8 }), fc.integer({ min: 1, max: 4 }), (deployments, version) => {
        let records: ProjectionRecord[] = []
        for (const { version, source, steps } of deployments) {
          for (let i = 0; i < steps; i += 1) {
            const step = planDeploymentStep(records, createTarget(version, source))
            if (step === 'leave') {
              break
            }
            records = apply(records, step, createTarget(version, source))
          }
        }
        const finalTarget = createTarget(version, 'c')
        let stepCount = 0
        for (let step = planDeploymentStep(records, finalTarget); step !== 'leave'; step = planDeploymentStep(records, finalTarget)) {
          records = apply(records, step, finalTarget)
          stepCount += 1
          expect(stepCount).toBeLessThan(6)
        }
        const last = records.at(-1)!
        const newestVersion = Math.max(version, ...records.map(({ query }) => parseProjectionVersion(query)))
        expect(parseProjectionVersion(last.query)).toBe(newestVersion)
        expect(last.enabled).toBe(true)
        expect(parseProjectionVersion(records.find(({ epoch }) => epoch === last.epoch)!.query)).toBe(newestVersion)
      }),
      { numRuns: 1000 },
    )
  })

  it('increments the epoch count on each projection reset, and restarts the count when the projection is recreated', () => {
    expect(
      countEpochs([createRecord(1), createRecord(1, { enabled: false }), createRecord(1, { epoch: 2 }), createRecord(1, { epoch: 5 })]),
    ).toBe(3)
    expect(countEpochs([createRecord(1), createRecord(1, { epoch: 2, deleted: true }), createRecord(1)])).toBe(1)
  })
})

describe('parseProjectionVersion', () => {
  it('reads the version from the first line, and returns 0 if there is no header', () => {
    expect(parseProjectionVersion(addVersionHeader({ name: 'room-history', version: 12, source: 'fromAll()', emits: true }))).toBe(12)
    expect(parseProjectionVersion('fromAll()\n// room-ledger projection p, version 3\n')).toBe(0)
    expect(parseProjectionVersion('')).toBe(0)
  })
})
