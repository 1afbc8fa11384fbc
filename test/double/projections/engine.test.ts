import { expect, it } from 'vitest'
import { projectionDefinitions } from '#store/projections'
import { hostileCases } from '../../../libs/store/test/projections/hostile-events.js'
import { createEventNumberer, createProjectionRunner } from '../../../libs/store/test/projections/projection-runner.js'
import { compileSource } from './engine.js'

it.each(projectionDefinitions.map(({ name, source }) => [name, source] as const))(
  '%s is stateless and emits the same events on both projection engines, even for malicious input',
  (_, source) => {
    for (const { what, events } of hostileCases) {
      const { handles, run } = compileSource(source)
      const emissions = events.map(createEventNumberer()).filter(handles).flatMap(run)
      const emitted = emissions.map((emission) => ({ ...emission, data: JSON.parse(emission.data) }))
      const embeddedEngine = createProjectionRunner(source)
      embeddedEngine.feed(...events)
      expect({ what, emitted }).toEqual({ what, emitted: embeddedEngine.emitted })
    }
  },
)

it.each(['(state) => { state.n = 1 }', '() => ({ n: 1 })'])('rejects the stateful handler %s', (handler) => {
  const { run } = compileSource(`fromCategory('room').when({ Happened: ${handler} })`)
  expect(() => run(createEventNumberer()({}))).toThrow('only stateless')
})
