import { describe, expect, it } from 'vitest'
import { esdbTestServers } from '../test-servers.js'
import {
  createCountingProjection,
  readEmittedCounts,
  readEmittedEntries,
  appendCountedEvents,
  useProjectionWorkbench,
} from './workbench.js'

const pollOptions = { interval: 20 }

describe.each(esdbTestServers)('the projection manager, when a projection faults on $name', (server) => {
  const workbench = useProjectionWorkbench(server.use())

  it('reports the cause of a fault, and resumes once a fixed source is deployed', async () => {
    const counter = createCountingProjection()
    const instance = await workbench.startInstance(counter.definition)
    await appendCountedEvents(instance, counter, 'a', 1)
    await appendCountedEvents(instance, counter, 'a', 1, { broken: true })
    await expect.poll(async () => (await instance.projections.status())[0]?.status, pollOptions).toBe('Faulted')
    const [status] = await instance.projections.status()
    expect(status?.stateReason).toMatch(/cannot count a broken one/)
    expect(status?.stateReason).not.toContain('\n')
    expect(status?.caughtUp).toBe(false)
    await expect(instance.projections.rebuild(counter.definition.name)).rejects.toThrow(/cannot count a broken one/)
    const repairedInstance = await workbench.startInstance(
      counter.define(1, 'repaired', (source) => source.replace('if (event.data.broken)', 'if (false)')),
    )
    await expect.poll(() => readEmittedCounts(repairedInstance, counter.stream('a')), pollOptions).toEqual([1, 2])
    await expect
      .poll(() => repairedInstance.projections.status(), pollOptions)
      .toMatchObject([{ status: 'Running', stateReason: null, caughtUp: true }])
  })

  it('retries a faulted projection when it is enabled, and rejects an unknown name', async () => {
    const counter = createCountingProjection()
    const instance = await workbench.startInstance(counter.definition)
    await appendCountedEvents(instance, counter, 'a', 1, { broken: true })
    await expect.poll(async () => (await instance.projections.status())[0]?.status, pollOptions).toBe('Faulted')
    await instance.projections.enable(counter.definition.name)
    await expect.poll(async () => (await instance.projections.status())[0]?.stateReason, pollOptions).toMatch(/cannot count/)
    await expect(instance.projections.enable('nobody')).rejects.toThrow('Unknown projection: nobody')
    await expect(instance.projections.rebuild('nobody')).rejects.toThrow('Unknown projection: nobody')
  })

  it('rejects source code that does not compile before sending it to the server', async () => {
    const counter = createCountingProjection()
    await expect(workbench.openInstance(counter.define(1, 'x', (source) => source.slice(0, -4)))).rejects.toThrow(/counting-.*SyntaxError/)
    await expect(workbench.openInstance(counter.define(1, 'x', (source) => source.replace('fromCategory', 'fromKitchen')))).rejects.toThrow(
      /fromKitchen/,
    )
    const validInstance = await workbench.openInstance(counter.definition)
    expect(await validInstance.projections.status()).toMatchObject([{ stateReason: 'the projection is not deployed' }])
  })

  it('reports broken source code on the server as Faulted, and repairs it at startup', async () => {
    const counter = createCountingProjection()
    const instance = await workbench.startInstance(counter.definition)
    await appendCountedEvents(instance, counter, 'a', 2)
    await expect.poll(() => readEmittedCounts(instance, counter.stream('a')), pollOptions).toEqual([1, 2])
    await workbench.openRawClient().updateProjection(counter.definition.name, 'fromCategory(', { emitEnabled: true })
    await expect
      .poll(async () => (await instance.projections.status())[0], pollOptions)
      .toMatchObject({ status: 'Faulted', stateReason: expect.stringMatching(/./) })
    await instance.projections.start()
    await appendCountedEvents(instance, counter, 'a', 1)
    await expect.poll(() => readEmittedCounts(instance, counter.stream('a')), pollOptions).toHaveLength(3)
    expect(await instance.projections.status()).toMatchObject([{ status: 'Running' }])
  })

  it('does not return a mix of old and new output while a projection is being rebuilt', async () => {
    const counter = createCountingProjection()
    const instance = await workbench.startInstance(counter.definition)
    const rooms = Array.from({ length: 40 }, (_, room) => String(room))
    for (const room of rooms) {
      await appendCountedEvents(instance, counter, room, 25)
    }
    for (const room of rooms) {
      await expect.poll(() => readEmittedCounts(instance, counter.stream(room)), pollOptions).toHaveLength(25)
    }
    const rebuildFinished = new AbortController()
    const rebuilding = instance.projections.rebuild(counter.definition.name).finally(() => rebuildFinished.abort())
    const anomalies: unknown[] = []
    for (let i = 0; !rebuildFinished.signal.aborted; i += 1) {
      const entries = await readEmittedEntries(instance, counter.stream(rooms[i % rooms.length]!))
      const numbers = entries.map(({ data }) => (data as { n: number }).n)
      if (numbers.some((n, index) => n !== index + 1)) {
        anomalies.push(numbers)
      }
      if (entries.some(({ revision }, index) => revision !== entries[0]!.revision + index)) {
        anomalies.push(entries)
      }
    }
    await rebuilding
    expect(anomalies).toEqual([])
    for (const room of rooms) {
      const entries = await readEmittedEntries(instance, counter.stream(room))
      expect(entries.map(({ revision }) => revision)).toEqual(Array.from({ length: 25 }, (_, i) => i + 25))
    }
    expect(await instance.projections.status()).toMatchObject([{ epoch: 2, caughtUp: true, position: 999n, head: 999n }])
  })
})
