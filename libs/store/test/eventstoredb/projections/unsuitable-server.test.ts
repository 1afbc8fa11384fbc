import { describe, expect, it } from 'vitest'
import { StoreUnavailableError } from '#store'
import { validateProjection } from '#store/projections'
import { startDouble, type DoubleOptions } from '../../../../../test/double/index.js'
import { expectWithin } from '../../support/store-fixture.js'
import { openEventStoreDb } from '../../../src/eventstoredb/index.js'
import type { EsdbConnection } from '../../../src/eventstoredb/client/connection.js'
import { ProjectionRequestRejectedError } from '../../../src/eventstoredb/client/projection-errors.js'
import type { ProjectionAdminClient } from '../../../src/eventstoredb/client/projection-admin-client.js'
import { ensureCategoryProjectionRunning } from '../../../src/eventstoredb/client/system-projections.js'
import { ServerGuard } from '../../../src/eventstoredb/client/server-guard.js'
import { createCountingProjection } from './workbench.js'

const openOnDouble = async (
  options: DoubleOptions,
  getUrl: (double: Awaited<ReturnType<typeof startDouble>>) => string = ({ url }) => url,
) => {
  const double = await startDouble(options)
  const { store, projections } = await openEventStoreDb({ connectionString: getUrl(double) })
  const close = async () => {
    await store.close()
    await double.close()
  }
  return { double, close, projectionManager: projections([createCountingProjection().definition], { check: validateProjection }) }
}

describe('starting projections on a server that is not ready for them', () => {
  it('names the server setting to change if projections are disabled', async () => {
    const { projectionManager, close } = await openOnDouble({ projections: 'none' })
    await expect(expectWithin('a response', projectionManager.start())).rejects.toThrow(/EVENT_STORE_URL.*EVENTSTORE_RUN_PROJECTIONS=All/)
    await close()
  })

  it('waits for the $by_category system projection to exist, and sends only one request to enable it', async () => {
    const states = [undefined, 'Stopped', 'Stopped', 'Running']
    const enabledNames: string[] = []
    const server = {
      status: async () => ({ status: states.shift() ?? (await Promise.reject(new ProjectionRequestRejectedError('NotFound'))) }),
      enable: async (name: string) => void enabledNames.push(name),
    } as unknown as ProjectionAdminClient
    await ensureCategoryProjectionRunning(server, { closing: new AbortController().signal, guard: new ServerGuard() } as EsdbConnection)
    expect(enabledNames).toEqual(['$by_category'])
  })

  it('enables $by_category if the system projections are stopped', async () => {
    const { projectionManager, close } = await openOnDouble({ projections: 'standard-stopped' })
    await expectWithin('the start', projectionManager.start())
    expect(await projectionManager.status()).toMatchObject([{ status: 'Running' }])
    await close()
  })

  it('names the required user group if the user lacks permission, and does not reveal the password', async () => {
    const users = { reader: { password: 'hush-hush', groups: ['$admins'] } }
    const { double, projectionManager, close } = await openOnDouble({ tls: true, users }, (double) => double.urlAs('reader', 'hush-hush'))
    double.faults.always({ kind: 'denied', on: 'projections' })
    const error: unknown = await expectWithin('a response', projectionManager.start()).catch((error: unknown) => error)
    expect(String(error)).toMatch(/EVENT_STORE_URL.*\$admins/)
    expect(String(error)).not.toContain('hush')
    await expect(projectionManager.status()).rejects.toThrow(/EVENT_STORE_URL.*\$admins/)
    await close()
  })

  it('succeeds despite repeated transient errors', async () => {
    const { double, projectionManager, close } = await openOnDouble({})
    const faults = (['unavailable', 'drop-before', 'drop-after', 'not-leader', 'late-answer'] as const).map(
      (kind) => ({ kind, on: 'projections' }) as const,
    )
    double.faults.random({ seed: 7, share: 0.5, faults, atMost: 20 })
    await expectWithin('the start', projectionManager.start())
    expect(double.faults.injected.length).toBeGreaterThan(0)
    expect(await projectionManager.status()).toMatchObject([{ status: 'Running', epoch: 1 }])
    await close()
  })

  it('throws StoreUnavailableError from status() and start() if the server goes down', async () => {
    const { double, projectionManager, close } = await openOnDouble({})
    await projectionManager.start()
    await double.stop()
    await expect(expectWithin('a response', projectionManager.status())).rejects.toThrow(StoreUnavailableError)
    await expect(expectWithin('a response', projectionManager.start())).rejects.toThrow(StoreUnavailableError)
    await close()
  })
})
