import { eventually } from '../../support/runner/eventually.js'
import { readResidentMb } from '../../support/programs/process-stats.js'
import { createApiCaller } from '../../support/service/test-settings.js'
import { engineUnderTest } from '../../support/service/test-store.js'
import { findLoggedErrors } from '../checks/logged-errors.js'
import type { ChaosEnvironment } from './environment.js'
import { spawnInstance, type ServiceInstance } from './service-instance.js'

/** Starts two service instances, or one on SQLite. `killNext` kills them in rotation and starts a replacement each time. */
export const startKillableInstances = async (
  environment: ChaosEnvironment,
  storeUrl: string,
  settings: Readonly<Record<string, string>> = {},
) => {
  const names = engineUnderTest === 'sqlite' ? ['one'] : ['one', 'two']
  const running = new Map<string, ServiceInstance>()
  const problems: string[] = []
  let kills = 0
  const start = async (name: string) => void running.set(name, await spawnInstance(environment, name, storeUrl, settings))
  const end = async (): Promise<void> => {
    for (const { program } of running.values()) {
      program.kill('SIGKILL')
    }
    await Promise.all([...running.values()].map(({ program }) => program.ended))
  }
  try {
    for (const name of names) {
      await start(name)
    }
  } catch (error) {
    await end()
    throw error
  }
  return {
    killNext: async (): Promise<void> => {
      const name = names[kills % names.length]!
      kills += 1
      const instance = running.get(name)!
      problems.push(...instance.listProblems())
      await instance.kill()
      problems.push(...findLoggedErrors(instance.program.output()))
      await start(name)
    },
    /** Waits until every acknowledged callback is in the store. */
    waitForInboxes: async (): Promise<void> => {
      for (const { url } of running.values()) {
        await eventually(
          () => createApiCaller(environment.secret)(`${url}/v1/callbacks`, 'GET'),
          ({ body }) => body.inbox?.waiting === 0,
        )
      }
    },
    /** Returns the problems of all instances so far, other than being killed. */
    listProblems: (): string[] => [
      ...problems,
      ...[...running.values()].flatMap((instance) => [...instance.listProblems(), ...findLoggedErrors(instance.program.output())]),
    ],
    /** Returns the resident memory of the largest instance, in megabytes. */
    residentMb: (): number =>
      Math.max(0, ...[...running.values()].flatMap(({ program }) => (program.hasEnded() ? [] : [readResidentMb(program.pid) || 0]))),
    end,
  }
}
