import { mkdir } from 'node:fs/promises'
import { join } from 'node:path'
import { serve, type Program } from '../../support/programs/program.js'
import type { ChaosEnvironment } from './environment.js'

/** A service instance that runs the built program in its own process, with its own data directory. */
export interface ServiceInstance {
  readonly name: string
  readonly url: string
  readonly program: Program
  /** Sends SIGKILL. The instance leaves the load balancer's list only after it has exited. */
  kill(): Promise<void>
  /** Reports the problems of an instance that should be running: it has exited or written to standard error. */
  listProblems(): string[]
}

export const spawnInstance = async (
  environment: ChaosEnvironment,
  name: string,
  eventStoreUrl: string,
  overrides: Readonly<Record<string, string>> = {},
): Promise<ServiceInstance> => {
  const directory = join(environment.directory, name)
  await mkdir(directory, { recursive: true })
  const program = serve(directory, environment.env(name, eventStoreUrl, overrides))
  let hasExited = false
  void program.ended.then(() => (hasExited = true))
  const [, url] = await program.waitForOutput(/listening on (http[^\s",]+)/).catch((error: unknown) => {
    program.kill('SIGKILL')
    throw error
  })
  environment.instances.push(url!)
  return {
    name,
    url: url!,
    program,
    kill: async () => {
      program.kill('SIGKILL')
      await program.ended
      environment.instances.splice(environment.instances.indexOf(url!), 1)
    },
    listProblems: () => [
      ...(hasExited ? [`instance ${name} exited unexpectedly: ${program.output().slice(-2000)}`] : []),
      ...(program.stderr() === '' ? [] : [`instance ${name} wrote to standard error: ${program.stderr().slice(0, 2000)}`]),
    ],
  }
}
