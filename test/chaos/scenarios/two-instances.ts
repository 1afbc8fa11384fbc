import { verifyRun, type ChaosResult } from '../checks/verify-run.js'
import { createChaosClients, type SentCommand, type ChaosClients } from '../harness/clients.js'
import { createChaosEnvironment, type ChaosEnvironment } from '../harness/environment.js'
import { runLoad } from '../harness/load.js'
import { spawnInstance, type ServiceInstance } from '../harness/service-instance.js'

export interface TwoInstanceOptions {
  /** The URL of the store that both instances share. */
  readonly eventStoreUrl: string
}

/** Runs `use` with two service processes on one store, and with clients that alternate between them. */
export const withTwoInstances = async <T>(
  { eventStoreUrl }: TwoInstanceOptions,
  use: (
    environment: ChaosEnvironment,
    clients: ChaosClients,
    instances: readonly [ServiceInstance, ServiceInstance],
    start: (name: string) => Promise<ServiceInstance>,
  ) => Promise<T>,
): Promise<T> => {
  const environment = await createChaosEnvironment()
  const startedInstances: ServiceInstance[] = []
  const start = async (name: string): Promise<ServiceInstance> => {
    const instance = await spawnInstance(environment, name, eventStoreUrl)
    startedInstances.push(instance)
    return instance
  }
  try {
    return await use(environment, createChaosClients(environment), [await start('one'), await start('two')], start)
  } finally {
    for (const { program } of startedInstances) {
      program.kill('SIGKILL')
    }
    await Promise.all(startedInstances.map(({ program }) => program.ended))
    await environment.close()
  }
}

/** Kills one of two instances halfway through the load. The other must finish the operations that were interrupted. */
export const runInstanceKillScenario = ({
  eventStoreUrl,
  seed,
  actions,
  ...otherOptions
}: TwoInstanceOptions & { seed: number; actions: number }): Promise<ChaosResult> =>
  withTwoInstances({ eventStoreUrl, ...otherOptions }, async (environment, clients, [survivor, victim], start) => {
    let kill = Promise.resolve()
    const commands = await runLoad(environment, clients, {
      seed,
      actions,
      beforeAction: (index) => void (index === Math.floor(actions / 2) && (kill = victim.kill())),
    })
    await kill
    const { violations, figures } = await verifyRun(environment, clients, commands, {
      eventStoreUrl,
      restartInstance: () => start(victim.name),
    })
    return { violations: [...violations, ...survivor.listProblems()], figures }
  })

/** Sends each command, including destroy commands, to both instances at once with the same idempotency key. Returns the violations. */
export const runSharedKeyScenario = ({
  eventStoreUrl,
  keys,
  ...otherOptions
}: TwoInstanceOptions & { keys: number }): Promise<readonly string[]> =>
  withTwoInstances({ eventStoreUrl, ...otherOptions }, async (environment, clients, instances) => {
    const sendToBoth = async (key: string, kind: SentCommand['kind'], roomId: string, body: object): Promise<SentCommand[]> => {
      const buildCommand = (): SentCommand => ({ key, kind, roomId, body, sentAt: performance.now(), statuses: [] })
      return Promise.all(instances.map(({ url }) => clients.sendCommand(buildCommand(), 0, () => url)))
    }
    const commands: SentCommand[] = []
    const mismatches: string[] = []
    const sendAndCompare = async (...command: Parameters<typeof sendToBoth>): Promise<void> => {
      const [first, second] = await sendToBoth(...command)
      commands.push(first!)
      if (first!.operationId !== second!.operationId) {
        mismatches.push(`key ${command[0]} created two operations`)
      }
    }
    await Promise.all(
      Array.from({ length: keys }, async (_, index) => {
        const roomId = `${environment.runId}-k${index}`
        await sendAndCompare(`${roomId}-create`, 'create-room', roomId, { roomId, seatTemplate: 'Karaoke', owner: 'anna' })
        await sendAndCompare(`${roomId}-owner`, 'change-owner', roomId, { newOwner: 'ben' })
        await sendAndCompare(`${roomId}-destroy`, 'destroy-room', roomId, {})
      }),
    )
    const { violations } = await verifyRun(environment, clients, commands, { eventStoreUrl })
    return [...mismatches, ...violations, ...instances.flatMap((instance) => instance.listProblems())]
  })
