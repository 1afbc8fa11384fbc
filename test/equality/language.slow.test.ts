import { randomUUID } from 'node:crypto'
import { afterAll, describe, expect, it } from 'vitest'
import type { JsonObject } from '#store'
import { esdbTestServers } from '../../libs/store/test/eventstoredb/test-servers.js'
import { useProjectionWorkbench } from '../../libs/store/test/eventstoredb/projections/workbench.js'
import type { ProjectionScenario, ScenarioStep } from './scenario.js'
import { runOnServer } from './run-on-server.js'
import { runOnFullEngine } from './run-on-full-engine.js'
import { type LanguageCase, languageCases } from './language-cases.js'

const aboutText = ({ source, events, partitions }: LanguageCase): ProjectionScenario => {
  const tag = `t${randomUUID().replaceAll('-', '')}`
  const name = `text-${tag}`
  const steps: ScenarioStep[] = []
  let rest = events
  while (rest.length > 0) {
    const end = rest.indexOf('-')
    const some = rest.slice(0, end < 0 ? rest.length : end)
    rest = rest.slice(some.length + 1)
    if (some.length > 0) {
      steps.push((store) => append(store, some))
    }
  }
  const append = async (store: Parameters<ScenarioStep>[0], some: LanguageCase['events']): Promise<void> => {
    for (const each of some) {
      const [room, type, data = {}, metadata = {}] = each as Exclude<typeof each, '-'>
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
const withoutIds = (answer: unknown): unknown =>
  JSON.parse(JSON.stringify(answer, (key, value: unknown) => (key === '$causedBy' ? 'id' : Object.is(value, -0) ? 'minus zero' : value)))

describe.each(esdbTestServers)('$name and the engine that implements the full projection language', (engine) => {
  const bench = useProjectionWorkbench(engine.use())
  afterAll(() =>
    console.log(
      engine.name.includes('double')
        ? `texts: ${languageCases.length} on the protocol double, which runs them on that engine too: only feeding and writing are its own`
        : `texts: ${languageCases.length} on ${engine.name}, by its own engine`,
    ),
  )

  it.each(languageCases)('behave the same for $what', async (text) => {
    const question = aboutText(text)
    const expected = await runOnFullEngine(question)
    const answer = await runOnServer(bench, question)
    expect([expected.faulted, answer.faulted]).toEqual([text.faults ?? false, text.faults ?? false])
    // Engines may differ in how much output they keep from before the fault.
    expect(text.faults ? {} : withoutIds(answer)).toEqual(text.faults ? {} : withoutIds(expected))
  })
})
