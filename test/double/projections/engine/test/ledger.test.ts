import { expect, it } from 'vitest'
import { projectionDefinitions } from '#store/projections'
import { hostileCases } from '../../../../../libs/store/test/projections/hostile-events.js'
import { createProjectionRunner as projectEmbedded } from '../../../../../libs/store/test/projections/projection-runner.js'
import { project } from './run.js'

it.each(projectionDefinitions.map(({ name, source }) => [name, source] as const))(
  '%s is stateless and emits the same events on both projection engines, even for malicious input',
  (_, source) => {
    for (const { what, events } of hostileCases) {
      const [fullEngine, embeddedEngine] = [project(source), projectEmbedded(source)]
      fullEngine.feed(...events)
      embeddedEngine.feed(...events)
      expect({ what, emitted: fullEngine.emitted }).toEqual({
        what,
        emitted: embeddedEngine.emitted.map((entry) => ({ ...entry, metadata: {} })),
      })
      expect([...fullEngine.partitions.values()]).toEqual([{ state: '{}', result: null }])
    }
  },
)
