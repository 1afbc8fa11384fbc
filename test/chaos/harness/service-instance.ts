import { mkdir } from 'node:fs/promises'
import { join } from 'node:path'
import { runProgram, type Program } from '../../support/programs/program.js'
import type { ChaosEnvironment } from './environment.js'

/** A service instance that runs the built program in its own process, with its own data directory. */
export interface ServiceInstance {
  readonly name: string
  readonly url: string
  readonly program: Program
  /** Sends SIGKILL. The instance leaves the load balancer's list only after it has exited. */
  kill(): Promise<void>
  /** Takes the instance off the load balancer's list, and sends SIGTERM. */
  stop(): Program['ended']
  /** Reports the problems of an instance that should be running: it has exited or written to standard error. */
  listProblems(): string[]
}

/** @param release A built checkout of another release. */
export const spawnInstance = async (
  environment: ChaosEnvironment,
  name: string,
  eventStoreUrl: string,
  overrides: Readonly<Record<string, string>> = {},
  release?: string,
): Promise<ServiceInstance> => {
  const directory = join(environment.directory, name)
  await mkdir(directory, { recursive: true })
  const program = runProgram(['serve'], environment.env(name, eventStoreUrl, overrides), directory, release)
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
    stop: () => {
      environment.instances.splice(environment.instances.indexOf(url!), 1)
      program.kill('SIGTERM')
      return program.ended
    },
    listProblems: () => [
      ...(hasExited ? [`instance ${name} exited unexpectedly: ${program.output().slice(-2000)}`] : []),
      ...(program.stderr() === '' ? [] : [`instance ${name} wrote to standard error: ${program.stderr().slice(0, 2000)}`]),
    ],
  }
}
