import { EventStoreDBClient } from '@eventstore/db-client'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { waitForRebuild } from '../../../src/eventstoredb/client/projection-status.js'
import { esdbTestServers } from '../test-servers.js'
import { createCountingProjection, useProjectionWorkbench } from './workbench.js'

describe.each(esdbTestServers)('a projection that stops slowly on $name', (server) => {
  const workbench = useProjectionWorkbench(server.use())

  it.each(['$by_category', 'its own'])('is not enabled while the server is stopping %s projection', async (kind) => {
    const { definition } = createCountingProjection()
    const { projections } = await workbench.startInstance(definition)
    const stoppingName = kind === 'its own' ? definition.name : kind
    const details = await workbench.openRawClient().getProjectionStatus(stoppingName)
    using enable = vi.spyOn(EventStoreDBClient.prototype, 'enableProjection')
    using getStatus = vi.spyOn(EventStoreDBClient.prototype, 'getProjectionStatus')
    getStatus.mockImplementation(async (name) => ({ ...details, status: name === stoppingName ? 'Stopping/Running' : 'Running' }))

    await expect(projections.enable(definition.name)).rejects.toThrow('is still stopping')
    expect(enable).not.toHaveBeenCalled()

    getStatus.mockRestore()
    await projections.enable(definition.name)
    expect(enable).toHaveBeenCalled()
  })
})

it('waits for a slow rebuild, but not for one that has stalled', async () => {
  vi.useFakeTimers({ toFake: ['performance'] })
  onTestFinished(() => void vi.useRealTimers())
  const positions = [1n, 1n, 2n, 2n, 3n, 3n, 3n]
  const fetchStatus = async () => {
    vi.advanceTimersByTime(4 * 60_000)
    return { name: 'trail', status: 'Running', caughtUp: positions.length === 0, position: positions.shift() }
  }

  await expect(waitForRebuild(fetchStatus, new AbortController().signal)).rejects.toThrow('no progress for 5 minutes')
  expect(positions).toEqual([])
})
