import { randomUUID } from 'node:crypto'
import { describe, expect, it } from 'vitest'
import { esdbTestServers } from '../../libs/store/test/eventstoredb/test-servers.js'
import { useProjectionWorkbench } from '../../libs/store/test/eventstoredb/projections/workbench.js'
import { runOnServer } from './run-on-server.js'
import { languageCases } from './language-cases.js'

describe.each(esdbTestServers)('the projection language on $name', (engine) => {
  const workbench = useProjectionWorkbench(engine.use())

  it.each(languageCases)('has the expected result for $what', async ({ handlers, events = [{ type: 'A' }], expected }) => {
    const category = `t${randomUUID().replaceAll('-', '')}`
    const output = `out${category}`
    const source = `fromCategory('${category}').when({ ${handlers.replaceAll('OUT', output)} })`
    const input = events.map((event) => ({ id: randomUUID(), data: {}, metadata: {}, ...event }))

    const { faulted, emitted } = await runOnServer(workbench, {
      definition: { name: `language-${category}`, version: 1, emits: true, source },
      steps: [async (store) => void (await store.append(`${category}-a`, input, 'any'))],
      outputs: [output],
      partitions: [],
    })

    const entries = emitted[output]!.map(({ data, metadata: { $correlationId } }) => ({ data, $correlationId }))
    expect(faulted ? 'fault' : entries).toEqual(expected)
  })
})
