import { verifyRun, type ChaosResult } from './verify-run.js'
import { createChaosClients, type SentCommand, type ChaosClients } from './clients.js'
import { createChaosEnvironment, type ChaosEnvironment } from './environment.js'
import { runLoad } from './load.js'
import { spawnInstance, type ServiceInstance } from './service-instance.js'

export interface TwoInstanceOptions {
  /** The URL of the store that both instances share. */
  readonly eventStoreUrl: string
}

/** Runs `use` with two service processes on one store, and with clients that alternate between them. */
export const withTwoInstances = async <T>(
  { eventStoreUrl }: TwoInstanceOptions,
  use: (field: ChaosEnvironment, clients: ChaosClients, instances: readonly [ServiceInstance, ServiceInstance]) => Promise<T>,
): Promise<T> => {
  const field = await createChaosEnvironment()
  const started: ServiceInstance[] = []
  const start = async (name: string): Promise<ServiceInstance> => {
    const instance = await spawnInstance(field, name, eventStoreUrl)
    started.push(instance)
    return instance
  }
  try {
    return await use(field, createChaosClients(field), [await start('one'), await start('two')])
  } finally {
    for (const { program } of started) {
      program.kill('SIGKILL')
    }
    await Promise.all(started.map(({ program }) => program.ended))
    await field.close()
  }
}

/** Kills one of two instances halfway through the load. The other must finish the operations that were interrupted. */
export const runInstanceKillScenario = ({
  eventStoreUrl,
  seed,
  actions,
  ...where
}: TwoInstanceOptions & { seed: number; actions: number }): Promise<ChaosResult> =>
  withTwoInstances({ eventStoreUrl, ...where }, async (field, clients, [left, killed]) => {
    let kill = Promise.resolve()
    const asked = await runLoad(field, clients, {
      seed,
      actions,
      before: (index) => void (index === Math.floor(actions / 2) && (kill = killed.kill())),
    })
    await kill
    const { violations, figures } = await verifyRun(field, clients, asked, { eventStoreUrl })
    return { violations: [...violations, ...left.complaints()], figures }
  })

/** Sends each command, including destroy commands, to both instances at once with the same idempotency key. Returns the violations. */
export const runSharedKeyScenario = ({
  eventStoreUrl,
  keys,
  ...where
}: TwoInstanceOptions & { keys: number }): Promise<readonly string[]> =>
  withTwoInstances({ eventStoreUrl, ...where }, async (field, clients, instances) => {
    const both = async (key: string, kind: SentCommand['kind'], roomId: string, body: object): Promise<SentCommand[]> => {
      const one = (): SentCommand => ({ key, kind, roomId, body, sentAt: performance.now(), statuses: [] })
      return Promise.all(instances.map(({ url }) => clients.command(one(), 0, () => url)))
    }
    const asked: SentCommand[] = []
    const differing: string[] = []
    const twice = async (...command: Parameters<typeof both>): Promise<void> => {
      const [first, second] = await both(...command)
      asked.push(first!)
      if (first!.operationId !== second!.operationId) {
        differing.push(`key ${command[0]} became two operations`)
      }
    }
    await Promise.all(
      Array.from({ length: keys }, async (_, index) => {
        const roomId = `${field.run}-k${index}`
        await twice(`${roomId}-create`, 'create-room', roomId, { roomId, seatTemplate: 'Karaoke', owner: 'anna' })
        await twice(`${roomId}-owner`, 'change-owner', roomId, { newOwner: 'ben' })
        await twice(`${roomId}-destroy`, 'destroy-room', roomId, {})
      }),
    )
    const { violations } = await verifyRun(field, clients, asked, { eventStoreUrl })
    return [...differing, ...violations, ...instances.flatMap((instance) => instance.complaints())]
  })
