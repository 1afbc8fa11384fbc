import { randomUUID } from 'node:crypto'
import { afterAll, describe, expect, it } from 'vitest'
import type { JsonObject } from '#store'
import { esdbTestServers } from '../../libs/store/test/eventstoredb/test-servers.js'
import { useProjectionWorkbench } from '../../libs/store/test/eventstoredb/projections/workbench.js'
import type { ProjectionScenario, ScenarioStep } from './scenario.js'
import { runOnServer } from './run-on-server.js'
import { runOnFullEngine } from './run-on-full-engine.js'
import { type LanguageCase, languageCases } from './language-cases.js'

const createScenario = ({ source, events, partitions }: LanguageCase): ProjectionScenario => {
  const tag = `t${randomUUID().replaceAll('-', '')}`
  const name = `text-${tag}`
  const steps: ScenarioStep[] = []
  let remainingEvents = events
  while (remainingEvents.length > 0) {
    const end = remainingEvents.indexOf('-')
    const batch = remainingEvents.slice(0, end < 0 ? remainingEvents.length : end)
    remainingEvents = remainingEvents.slice(batch.length + 1)
    if (batch.length > 0) {
      steps.push((store) => append(store, batch))
    }
  }
  const append = async (store: Parameters<ScenarioStep>[0], batch: LanguageCase['events']): Promise<void> => {
    for (const entry of batch) {
      const [room, type, data = {}, metadata = {}] = entry as Exclude<typeof entry, '-'>
      const event = { id: randomUUID(), type, data: data as JsonObject, metadata: metadata as JsonObject }
      await store.append(`${tag}-${room}`, [event], 'any')
    }
  }
  return {
    definition: { name, version: 1, emits: true, source: source.replaceAll('CATEGORY', tag).replaceAll('OUT', `out${tag}`) },
    steps,
    outputs: [`out${tag}`, ...['result', 'partitions', `${tag}-a-result`].map((part) => `$projections-${name}-${part}`)],
    partitions: partitions ?? ['', `${tag}-a`, `${tag}-b`],
  }
}

/** Each engine gets its own copy of the events, so the event IDs differ. */
const withoutIds = (output: unknown): unknown =>
  JSON.parse(JSON.stringify(output, (key, value: unknown) => (key === '$causedBy' ? 'id' : Object.is(value, -0) ? 'minus zero' : value)))

describe.each(esdbTestServers)('$name and the engine that implements the full projection language', (engine) => {
  const workbench = useProjectionWorkbench(engine.use())
  afterAll(() =>
    console.log(
      engine.name.includes('double')
        ? `texts: ${languageCases.length} on the protocol double, which runs them on that engine too: only feeding and writing are its own`
        : `texts: ${languageCases.length} on ${engine.name}, by its own engine`,
    ),
  )

  it.each(languageCases)('behave the same for $what', async (languageCase) => {
    const scenario = createScenario(languageCase)
    const expected = await runOnFullEngine(scenario)
    const actual = await runOnServer(workbench, scenario)
    expect([expected.faulted, actual.faulted]).toEqual([languageCase.faults ?? false, languageCase.faults ?? false])
    // Engines may differ in how much output they keep from before the fault.
    expect(languageCase.faults ? {} : withoutIds(actual)).toEqual(languageCase.faults ? {} : withoutIds(expected))
  })
})
