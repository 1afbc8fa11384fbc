import { describe, expect, it } from 'vitest'
import { StoreUnavailable } from '#store'
import { checkDefinition } from '../../../../../test/double/projections/engine/check-definition.js'
import { startDouble, type DoubleOptions } from '../../../../../test/double/index.js'
import { expectWithin } from '../../store-fixture.js'
import { openEventStoreDb } from '../../../src/eventstoredb/index.js'
import type { EsdbConnection } from '../../../src/eventstoredb/connection.js'
import { ProjectionRequestRejected } from '../../../src/eventstoredb/projections/errors.js'
import type { ProjectionAdminClient } from '../../../src/eventstoredb/projections/admin-client.js'
import { ensureCategoryProjectionRuns } from '../../../src/eventstoredb/projections/system-projections.js'
import { createCountingProjection } from './workbench.js'

const onADouble = async (options: DoubleOptions, urlOf: (double: Awaited<ReturnType<typeof startDouble>>) => string = ({ url }) => url) => {
  const double = await startDouble(options)
  const { store, projections } = await openEventStoreDb({ connectionString: urlOf(double) })
  const close = async () => {
    await store.close()
    await double.close()
  }
  return { double, close, running: projections([createCountingProjection().definition], { check: checkDefinition }) }
}

describe('a server that cannot run our projections as it stands', () => {
  it('given one that serves no projections, when they are started, then the remedy is named within 15 s', async () => {
    const { running, close } = await onADouble({ projections: 'none' })
    await expect(expectWithin('an answer', running.start())).rejects.toThrow(/EVENT_STORE_URL.*EVENTSTORE_RUN_PROJECTIONS=All/)
    await close()
  })

  it('given one that is still making its index of categories, then that is enabled as soon as it is there, and once', async () => {
    const states = [undefined, 'Stopped', 'Stopped', 'Running']
    const enabled: string[] = []
    const server = {
      status: async () => ({ status: states.shift() ?? (await Promise.reject(new ProjectionRequestRejected('NotFound'))) }),
      enable: async (name: string) => void enabled.push(name),
    } as unknown as ProjectionAdminClient
    await ensureCategoryProjectionRuns(server, { closing: new AbortController().signal } as EsdbConnection)
    expect(enabled).toEqual(['$by_category'])
  })

  it('given one whose own projections were not started, when ours are started, then its index of categories is enabled', async () => {
    const { running, close } = await onADouble({ projections: 'standard-stopped' })
    await expectWithin('the start', running.start())
    expect(await running.status()).toMatchObject([{ status: 'Running' }])
    await close()
  })

  it('given a user without the right, when they are started, then the right is named within 15 s, and no password', async () => {
    const users = { reader: { password: 'hush-hush', groups: ['$admins'] } }
    const { double, running, close } = await onADouble({ tls: true, users }, (double) => double.urlAs('reader', 'hush-hush'))
    double.faults.always({ kind: 'denied', on: 'projections' })
    const error: unknown = await expectWithin('an answer', running.start()).catch((error: unknown) => error)
    expect(String(error)).toMatch(/EVENT_STORE_URL.*\$admins/)
    expect(String(error)).not.toContain('hush')
    await expect(running.status()).rejects.toThrow(/EVENT_STORE_URL.*\$admins/)
    await close()
  })

  it('given one that stumbles again and again, when they are started, then they run in the end', async () => {
    const { double, running, close } = await onADouble({})
    const faults = (['unavailable', 'drop-before', 'drop-after', 'not-leader', 'late-answer'] as const).map(
      (kind) => ({ kind, on: 'projections' }) as const,
    )
    double.faults.random({ seed: 7, share: 0.5, faults, atMost: 20 })
    await expectWithin('the start', running.start())
    expect(double.faults.met.length).toBeGreaterThan(0)
    expect(await running.status()).toMatchObject([{ status: 'Running', epoch: 1 }])
    await close()
  })

  it('given one that goes away, then the status is StoreUnavailable within 5 s, and the start within 15 s', async () => {
    const { double, running, close } = await onADouble({})
    await running.start()
    await double.stop()
    await expect(expectWithin('an answer', running.status())).rejects.toThrow(StoreUnavailable)
    await expect(expectWithin('an answer', running.start())).rejects.toThrow(StoreUnavailable)
    await close()
  })
})
