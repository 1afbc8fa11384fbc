import { expect, it } from 'vitest'
import { projectionDefinitions } from '#store/projections'
import { hostileCases } from '../../../../../libs/store/test/projections/hostile-events.js'
import { createProjectionRunner as projectEmbedded } from '../../../../../libs/store/test/projections/projection-runner.js'
import { project } from './run.js'

it.each(projectionDefinitions.map(({ name, source }) => [name, source] as const))(
  "given whatever a remote user can put into an event, then %s emits what it does on the service's engine, and keeps no state",
  (_, source) => {
    for (const { what, events } of hostileCases) {
      const [whole, embedded] = [project(source), projectEmbedded(source)]
      whole.feed(...events)
      embedded.feed(...events)
      expect({ what, emitted: whole.emitted }).toEqual({ what, emitted: embedded.emitted.map((entry) => ({ ...entry, metadata: {} })) })
      expect([...whole.partitions.values()]).toEqual([{ state: '{}', result: null }])
    }
  },
)
