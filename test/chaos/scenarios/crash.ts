import { mkdir } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { createSeededRandom } from '../../double/seeded-random.js'
import { serve } from '../../support/programs/program.js'
import { readStoreEvents } from '../../support/service/test-store.js'
import { verifyRun, fetchVendorRooms, type ChaosResult } from '../checks/verify-run.js'
import { createChaosClients, type SentCommand, type ChaosClients } from '../harness/clients.js'
import { findRoomDifferences, waitForRemainingDifferences, watchDeliveries } from '../checks/room-differences.js'
import { findLoggedErrors } from '../checks/logged-errors.js'
import { createChaosEnvironment, type ChaosEnvironment } from '../harness/environment.js'
import { runLoad } from '../harness/load.js'
import { spawnInstance, type ServiceInstance } from '../harness/service-instance.js'
import { waitTimeoutMs } from '../harness/wait.js'

export interface CrashOptions {
  readonly seed: number
  readonly kills: number
  /** The maximum time that the service runs before it is killed, in milliseconds. */
  readonly maxUptimeMs: number
}

/** Repeatedly kills the service at random times, under mixed load and with an unreliable vendor. Every fifth kill is during startup. */
export const runCrashScenario = async ({ seed, kills, maxUptimeMs }: CrashOptions): Promise<ChaosResult> => {
  const random = createSeededRandom(seed)
  const environment = await createChaosEnvironment()
  const clients = createChaosClients(environment)
  const deliveries = watchDeliveries(environment.sandbox)
  const file = join(environment.directory, 'room-ledger.db')
  const eventStoreUrl = `sqlite:${file}`
  const setVendorFaults = (body: object): Promise<unknown> =>
    fetch(`${environment.sandbox.url}/_sandbox/faults`, { method: 'PUT', body: JSON.stringify(body) }).then((response) => response.text())
  const outputs: string[] = []
  const instances: ServiceInstance[] = []
  let startupMs = 1000
  let isStopped = false

  const start = async () => {
    const startTime = performance.now()
    const instance = await spawnInstance(environment, 'one', eventStoreUrl)
    startupMs = performance.now() - startTime
    instances.push(instance)
    return instance
  }
  const killDuringStartup = async (): Promise<void> => {
    const program = serve(join(environment.directory, 'one'), environment.env('one', eventStoreUrl))
    await delay(random() * startupMs)
    program.kill('SIGKILL')
    await program.ended
    outputs.push(program.output())
  }

  try {
    await mkdir(join(environment.directory, 'one'), { recursive: true })
    await setVendorFaults({
      seed,
      callbacks: { drop: 0.1, duplicate: 0.1, shuffle: 0.2 },
      rest: { timeout: 0.05, acceptThenTimeout: 0.05 },
    })
    const beforeAction = async (): Promise<boolean> => {
      await delay(150)
      return !isStopped
    }
    const load = runLoad(environment, clients, { seed, actions: Infinity, beforeAction, keylessFraction: 0.3, roomReuseFraction: 0.3 })
    try {
      for (let kill = 0; kill < kills; kill += 1) {
        if (kill % 5 === 4) {
          await killDuringStartup()
          continue
        }
        const instance = await start()
        await delay(random() * maxUptimeMs)
        await instance.kill()
        outputs.push(instance.program.output())
      }
    } finally {
      isStopped = true
    }
    const lastInstance = await start()
    const commands = await load
    await setVendorFaults({})
    const { violations, figures } = await verifyRun(environment, clients, commands, { eventStoreUrl, reconcileAll: true })
    return {
      violations: [
        ...violations,
        ...(await checkIdempotentRetries(environment, clients, commands, eventStoreUrl)),
        ...(await compareRoomsWithVendor(environment, clients, deliveries.groupByRoom())),
        ...outputs.flatMap(findLoggedErrors),
        ...findLoggedErrors(lastInstance.program.output()),
        ...lastInstance.listProblems(),
      ],
      figures: {
        kills,
        ...figures,
        'commands without a key': commands.filter(({ key }) => key === null).length,
        'sandbox callbacks': deliveries.all().length,
        'sandbox callbacks dropped': deliveries.all().filter(({ status }) => status === 'dropped').length,
        'sandbox callbacks lost to a kill': deliveries.all().filter(({ status }) => status === 'failed').length,
      },
    }
  } finally {
    isStopped = true
    deliveries.stop()
    for (const { program } of instances) {
      program.kill('SIGKILL')
    }
    await Promise.all(instances.map(({ program }) => program.ended))
    await environment.close()
  }
}

/** Resends every command that has an idempotency key. Each must return the same operation, with no vendor write and no new event. */
const checkIdempotentRetries = async (
  environment: ChaosEnvironment,
  clients: ChaosClients,
  commands: readonly SentCommand[],
  eventStoreUrl: string,
): Promise<string[]> => {
  const countVendorWrites = (): number => environment.vendorCalls.exchanges.filter(({ path }) => !path.includes('/get_')).length
  const describeState = async (): Promise<string> =>
    `${countVendorWrites()} calls, ${(await readStoreEvents(eventStoreUrl, 'room-')).length} events`
  const stateBefore = await describeState()
  const violations: string[] = []
  const keyedCommands = commands.filter(({ key }) => key !== null)
  const resendCommands = async (): Promise<void> => {
    for (let command = keyedCommands.pop(); command; command = keyedCommands.pop()) {
      const { key, kind, roomId, body, operationId: originalId } = command
      const { operationId: retriedId, statuses } = await clients.sendCommand({
        key,
        kind,
        roomId,
        body,
        sentAt: performance.now(),
        statuses: [],
      })
      if (retriedId !== originalId) {
        violations.push(`key ${key} returned operation ${originalId} at first, but ${retriedId} on retry (statuses ${statuses.join()})`)
      }
    }
  }
  await Promise.all(Array.from({ length: 8 }, resendCommands))
  const after = await describeState()
  return stateBefore === after
    ? violations
    : [...violations, `retrying with the same keys changed the totals from ${stateBefore} to ${after}`]
}

const compareRoomsWithVendor = async (
  environment: ChaosEnvironment,
  { get }: ChaosClients,
  deliveries: ReturnType<ReturnType<typeof watchDeliveries>['groupByRoom']>,
): Promise<string[]> => {
  const differences: string[] = []
  // All rooms share one deadline, so that the differences are reported before the test times out.
  const deadline = Date.now() + waitTimeoutMs
  for (const [roomId, room] of await fetchVendorRooms(environment)) {
    const compare = async () => findRoomDifferences((await get(`/v1/rooms/${roomId}`)).body, room, deliveries.get(roomId) ?? [])
    differences.push(...(await waitForRemainingDifferences(compare, deadline - Date.now())).map((difference) => `${roomId}: ${difference}`))
  }
  return differences
}
