import { aftermathOf, type Aftermath } from './aftermath.js'
import { clientsOf, type Asked, type Clients } from './clients.js'
import { createField, type Field } from './field.js'
import { runLoad } from './load.js'
import { spawnInstance, type Spawned } from './spawned.js'

export interface Instances {
  /** The URL of the store that both instances share. */
  readonly eventStoreUrl: string
}

/** Runs `use` with two service processes on one store, and with clients that alternate between them. */
export const withTwoInstances = async <T>(
  { eventStoreUrl }: Instances,
  use: (field: Field, clients: Clients, instances: readonly [Spawned, Spawned]) => Promise<T>,
): Promise<T> => {
  const field = await createField()
  const started: Spawned[] = []
  const start = async (name: string): Promise<Spawned> => {
    const instance = await spawnInstance(field, name, eventStoreUrl)
    started.push(instance)
    return instance
  }
  try {
    return await use(field, clientsOf(field), [await start('one'), await start('two')])
  } finally {
    for (const { program } of started) {
      program.kill('SIGKILL')
    }
    await Promise.all(started.map(({ program }) => program.ended))
    await field.close()
  }
}

/** Kills one of two instances halfway through the load. The other must finish the operations that were interrupted. */
export const oneOfTwoKilled = ({
  eventStoreUrl,
  seed,
  actions,
  ...where
}: Instances & { seed: number; actions: number }): Promise<Aftermath> =>
  withTwoInstances({ eventStoreUrl, ...where }, async (field, clients, [left, killed]) => {
    let kill = Promise.resolve()
    const asked = await runLoad(field, clients, {
      seed,
      actions,
      before: (index) => void (index === Math.floor(actions / 2) && (kill = killed.kill())),
    })
    await kill
    const { violations, figures } = await aftermathOf(field, clients, asked, { eventStoreUrl })
    return { violations: [...violations, ...left.complaints()], figures }
  })

/** Sends each command, including destroy commands, to both instances at once with the same idempotency key. Returns the violations. */
export const sameKeyToBoth = ({ eventStoreUrl, keys, ...where }: Instances & { keys: number }): Promise<readonly string[]> =>
  withTwoInstances({ eventStoreUrl, ...where }, async (field, clients, instances) => {
    const both = async (key: string, kind: Asked['kind'], roomId: string, body: object): Promise<Asked[]> => {
      const one = (): Asked => ({ key, kind, roomId, body, sentAt: performance.now(), statuses: [] })
      return Promise.all(instances.map(({ url }) => clients.command(one(), 0, () => url)))
    }
    const asked: Asked[] = []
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
    const { violations } = await aftermathOf(field, clients, asked, { eventStoreUrl })
    return [...differing, ...violations, ...instances.flatMap((instance) => instance.complaints())]
  })
