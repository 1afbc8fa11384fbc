import { describe, expect, it } from 'vitest'
import { appendOk, numberedEvent } from '../../support/store-fixture.js'
import { esdbTestServers } from '../test-servers.js'
import {
  createCountingProjection,
  readEmittedCounts,
  readEmittedEntries,
  appendCountedEvents,
  useProjectionWorkbench,
} from './workbench.js'

const pollOptions = { interval: 20 }

describe.each(esdbTestServers)('deploying projections to $name', (server) => {
  const workbench = useProjectionWorkbench(server.use())

  it('creates a missing projection, which then processes events and reports its status', async () => {
    const counter = createCountingProjection()
    const instance = await workbench.startInstance(counter.definition)
    await appendCountedEvents(instance, counter, 'a', 3)
    await expect.poll(() => readEmittedCounts(instance, counter.stream('a')), pollOptions).toEqual([1, 2, 3])
    await expect.poll(async () => (await instance.projections.status())[0]?.caughtUp, pollOptions).toBe(true)
    expect(await instance.projections.status()).toMatchObject([
      { name: counter.definition.name, status: 'Running', stateReason: null, position: 2n, head: 2n, epoch: 1, version: 1 },
    ])
  })

  it('reports a projection as caught up if it has no handlers for the remaining events', async () => {
    const counter = createCountingProjection()
    const instance = await workbench.startInstance(counter.definition)
    const getStatus = async () => (await instance.projections.status())[0]
    await appendOk(instance.store, `${counter.tag}-b`, [numberedEvent(1, { type: 'Unheard' })])
    await expect.poll(getStatus, pollOptions).toMatchObject({ caughtUp: true, position: -1n, head: -1n })
    await appendCountedEvents(instance, counter, 'a', 2)
    await appendOk(instance.store, `${counter.tag}-a`, [numberedEvent(2, { type: 'Unheard' })])
    await expect.poll(() => readEmittedCounts(instance, counter.stream('a')), pollOptions).toHaveLength(2)
    await expect.poll(getStatus, pollOptions).toMatchObject({ caughtUp: true, position: 2n, head: 2n, eventsProcessed: 2 })
  })

  it('does nothing if the projection is already deployed', async () => {
    const counter = createCountingProjection()
    await workbench.startInstance(counter.definition)
    expect((await workbench.startInstance(counter.definition)).logMessages).toEqual([])
  })

  it('processes each event once when four instances deploy at the same time', async () => {
    const counter = createCountingProjection()
    const instances = await Promise.all([1, 2, 3, 4].map(() => workbench.openInstance(counter.definition)))
    await Promise.all(instances.map(({ projections }) => projections.start()))
    const [instance] = instances
    await appendCountedEvents(instance!, counter, 'a', 50)
    await expect.poll(() => readEmittedCounts(instance!, counter.stream('a')), pollOptions).toHaveLength(50)
    expect(await instance!.projections.status()).toMatchObject([{ status: 'Running', epoch: 1 }])
  })

  it('emits nothing again for a new version with the same output, even if the older release starts afterward', async () => {
    const counter = createCountingProjection()
    const before = await workbench.startInstance(counter.definition)
    await appendCountedEvents(before, counter, 'a', 2)
    await expect.poll(() => readEmittedCounts(before, counter.stream('a')), pollOptions).toEqual([1, 2])
    const entries = await readEmittedEntries(before, counter.stream('a'))
    const after = await workbench.startInstance({ ...counter.define(2, 'second'), equivalentVersions: [1] })
    await appendCountedEvents(after, counter, 'a', 1)
    await expect
      .poll(() => readEmittedEntries(after, counter.stream('a')), pollOptions)
      .toMatchObject([...entries, { data: { by: 'second' } }])
    const restarted = await workbench.startInstance(counter.definition)
    expect(await restarted.projections.status()).toMatchObject([{ epoch: 1 }])
  })

  it("keeps the projection's state and output when its source code changes but its version does not", async () => {
    const counter = createCountingProjection()
    const before = await workbench.startInstance(counter.definition)
    await appendCountedEvents(before, counter, 'a', 2)
    await expect.poll(() => readEmittedCounts(before, counter.stream('a')), pollOptions).toEqual([1, 2])
    const after = await workbench.startInstance(counter.define(1, 'second'))
    await appendCountedEvents(after, counter, 'a', 1)
    await expect.poll(() => readEmittedCounts(after, counter.stream('a')), pollOptions).toEqual([1, 2, 3])
    expect((await readEmittedEntries(after, counter.stream('a'))).map(({ data }) => data)).toEqual([
      { n: 1, by: 'first' },
      { n: 2, by: 'first' },
      { n: 3, by: 'second' },
    ])
    expect(await after.projections.status()).toMatchObject([{ epoch: 1, version: 1 }])
  })

  it('rebuilds the output and hides old entries when four instances deploy a new version at the same time', async () => {
    const counter = createCountingProjection()
    const before = await workbench.startInstance(counter.definition)
    await appendCountedEvents(before, counter, 'a', 2)
    await appendCountedEvents(before, counter, 'b', 2)
    await expect.poll(() => readEmittedCounts(before, counter.stream('b')), pollOptions).toEqual([1, 2])
    const secondVersion = counter.define(2, 'second', (source) => source.replace('emit(', "if (event.data.room !== 'b') emit("))
    const instances = await Promise.all([1, 2, 3, 4].map(() => workbench.openInstance(secondVersion)))
    await Promise.all(instances.map(({ projections }) => projections.start()))
    const after = instances[0]!
    await expect
      .poll(() => readEmittedEntries(after, counter.stream('a')), pollOptions)
      .toMatchObject([
        { revision: 2, data: { n: 1, by: 'second' } },
        { revision: 3, data: { n: 2, by: 'second' } },
      ])
    expect(await readEmittedEntries(after, counter.stream('b'))).toEqual([])
    expect(await readEmittedEntries(after, counter.stream('b'), { direction: 'backwards', limit: 1 })).toEqual([])
    const [status] = await after.projections.status()
    expect(status).toMatchObject({ status: 'Running', version: 2 })
    expect(status!.epoch).toBeGreaterThan(1)
  })

  it('does not downgrade a projection when an older release of the service starts', async () => {
    const counter = createCountingProjection()
    const newer = await workbench.startInstance(counter.define(2, 'newer'))
    const older = await workbench.startInstance(counter.definition)
    await appendCountedEvents(older, counter, 'a', 1)
    await expect.poll(() => readEmittedEntries(older, counter.stream('a')), pollOptions).toMatchObject([{ data: { by: 'newer' } }])
    expect(await newer.projections.status()).toMatchObject([{ epoch: 1, version: 2 }])
    expect(await older.projections.status()).toMatchObject([{ epoch: 1, version: 2 }])
  })

  it('finishes the rebuild if another instance crashed right after uploading the new source code', async () => {
    const counter = createCountingProjection()
    const before = await workbench.startInstance(counter.definition)
    await appendCountedEvents(before, counter, 'a', 2)
    await expect.poll(() => readEmittedCounts(before, counter.stream('a')), pollOptions).toEqual([1, 2])
    const rawClient = workbench.openRawClient()
    const { name } = counter.definition
    await rawClient.disableProjection(name)
    await rawClient.updateProjection(name, `// room-ledger projection ${name}, version 2\n${counter.define(2, 'second').source}`, {
      emitEnabled: true,
    })
    const after = await workbench.startInstance(counter.define(2, 'second'))
    expect(after.logMessages).toEqual(['reset', 'enable'].map((step) => `Deploying projection ${name}: completed the ${step} step`))
    await expect
      .poll(() => readEmittedEntries(after, counter.stream('a')), pollOptions)
      .toMatchObject([{ data: { n: 1, by: 'second' } }, { data: { n: 2 } }])
  })

  it('reports a disabled projection as Stopped, and enables it at startup', async () => {
    const counter = createCountingProjection()
    const before = await workbench.startInstance(counter.definition)
    await workbench.openRawClient().disableProjection(counter.definition.name)
    await expect.poll(async () => (await before.projections.status())[0]?.status, pollOptions).toBe('Stopped')
    const after = await workbench.startInstance(counter.definition)
    await expect.poll(async () => (await after.projections.status())[0]?.status, pollOptions).toBe('Running')
  })

  it('reports a missing projection as not deployed, and recreates it at startup', async () => {
    const counter = createCountingProjection()
    const instance = await workbench.openInstance(counter.definition)
    expect(await instance.projections.status()).toMatchObject([
      { status: 'Stopped', stateReason: 'the projection is not deployed', epoch: 0 },
    ])
    await instance.projections.start()
    const rawClient = workbench.openRawClient()
    await rawClient.disableProjection(counter.definition.name)
    await rawClient.deleteProjection(counter.definition.name)
    await expect.poll(async () => (await instance.projections.status())[0]?.stateReason, pollOptions).toBe('the projection is not deployed')
    await instance.projections.start()
    await expect.poll(async () => (await instance.projections.status())[0]?.status, pollOptions).toBe('Running')
  })
})
