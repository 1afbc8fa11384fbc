import { mkdir } from 'node:fs/promises'
import { join } from 'node:path'
import { serve, type Program } from '../program.js'
import type { ChaosEnvironment } from './environment.js'

/** A service instance that runs the built program in its own process, with its own data directory. */
export interface ServiceInstance {
  readonly name: string
  readonly url: string
  readonly program: Program
  /** Sends SIGKILL. The instance leaves the load balancer's list only after it has exited. */
  kill(): Promise<void>
  /** Reports the problems of an instance that should be running: it has exited or written to standard error. */
  complaints(): string[]
}

export const spawnInstance = async (
  field: ChaosEnvironment,
  name: string,
  eventStoreUrl: string,
  more: Readonly<Record<string, string>> = {},
): Promise<ServiceInstance> => {
  const folder = join(field.folder, name)
  await mkdir(folder, { recursive: true })
  const program = serve(folder, field.env(name, eventStoreUrl, more))
  let ended = false
  void program.ended.then(() => (ended = true))
  const [, url] = await program.shows(/listening on (http[^\s",]+)/).catch((error: unknown) => {
    program.kill('SIGKILL')
    throw error
  })
  field.instances.push(url!)
  return {
    name,
    url: url!,
    program,
    kill: async () => {
      program.kill('SIGKILL')
      await program.ended
      field.instances.splice(field.instances.indexOf(url!), 1)
    },
    complaints: () => [
      ...(ended ? [`instance ${name} ended by itself: ${program.output().slice(-2000)}`] : []),
      ...(program.stderr() === '' ? [] : [`instance ${name} wrote on standard error: ${program.stderr().slice(0, 2000)}`]),
    ],
  }
}
