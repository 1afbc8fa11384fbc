import { join } from 'node:path'
import { onTestFinished } from 'vitest'
import { startService, type RunningService } from '../../../apps/service/src/startup/start.js'
import { createValidatingClient } from '../checks/openapi-validation.js'
import { createPrefix, startRestorableWorld } from '../steps/restore-steps.js'
import { buildTestSettings } from './test-settings.js'

export { createPrefix }

/** Like `startRestorableWorld`, with a second instance, on a prefix of its own. A change to `settings` applies to the next start. */
export const startTwoInstances = async (extraSettings: Record<string, string> = {}) => {
  const settings: Record<string, string> = { EVENT_STORE_PREFIX: createPrefix(), ...extraSettings }
  const steps = await startRestorableWorld('eventstoredb', settings)
  const { world } = steps
  const getEnv = () => ({ ...buildTestSettings(world.directory, world.sandbox.url), LOG_LEVEL: 'fatal', ...world.store.env, ...settings })
  let service: RunningService | undefined
  const second = {
    dataDir: join(steps.backups, 'second-instance'),
    get url() {
      return service!.url
    },
    start: async (env = {}) => void (service = await startService({ ...getEnv(), DATA_DIR: second.dataDir, ...env })),
    stop: async () => {
      await service?.stop()
      service = undefined
    },
    api: (method: 'get' | 'post' | 'put' | 'delete', path: string) =>
      createValidatingClient(service!.url)[method](path).set('Authorization', `Bearer ${world.secret}`),
  }
  onTestFinished(second.stop)
  await second.start()
  return {
    ...steps,
    settings,
    getEnv,
    second,
    restartBoth: async (whileStopped: () => unknown) => {
      await second.stop()
      await world.restart({}, whileStopped)
      await second.start()
    },
  }
}
