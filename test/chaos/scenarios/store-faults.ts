import { setTimeout as delay } from 'node:timers/promises'
import { startService } from '../../../apps/service/src/startup/start.js'
import { startDouble, type Double, type Fault } from '../../double/index.js'
import { createSeededRandom } from '../../double/seeded-random.js'
import { verifyRun, type ChaosResult } from '../checks/verify-run.js'
import { createChaosClients } from '../harness/clients.js'
import { createChaosEnvironment } from '../harness/environment.js'
import { runLoad } from '../harness/load.js'

export interface StoreFaultOptions {
  readonly seed: number
  /** The total number of commands, vendor actions, and callbacks. */
  readonly actions: number
  readonly faults: number
}

/** Every way in which the server or the network can fail a single call. */
const callFaults: readonly Fault[] = [
  { kind: 'drop-before' },
  { kind: 'drop-after' },
  { kind: 'drop-after', on: 'append' },
  { kind: 'late', ms: 200 },
  { kind: 'late-answer', ms: 200 },
  { kind: 'not-leader' },
  { kind: 'unavailable' },
  { kind: 'cancelled' },
  { kind: 'deadline' },
  { kind: 'timeout-after', on: 'append' },
  { kind: 'denied' },
  // The service does not retry these faults, so clients get a 503 in the middle of a command.
  { kind: 'denied', on: 'append' },
  { kind: 'denied', on: 'append' },
  { kind: 'denied', on: 'read' },
  { kind: 'slow', on: 'read', ms: 5 },
  { kind: 'break' },
]

/** Faults that affect the whole server. They make up a tenth of all faults. */
const serverFaults: readonly ((double: Double, randomValue: number) => void | Promise<void>)[] = [
  (double) => double.cutConnections(),
  (double) => double.dropSubscriptions(),
  async (double, randomValue) => {
    await double.stop({ graceful: randomValue < 0.5 })
    await delay(100 + randomValue * 1400)
    await double.start()
  },
]

/** Runs the real service under load against the EventStoreDB double, which injects random faults. The seed fixes the random choices. */
export const runStoreFaultScenario = async ({
  seed,
  actions,
  faults,
}: StoreFaultOptions): Promise<ChaosResult & { readonly injectedFaults: number }> => {
  const random = createSeededRandom(seed)
  const uncaughtErrors: string[] = []
  const recordUncaughtError = (error: unknown): void =>
    void uncaughtErrors.push(`uncaught error: ${error instanceof Error ? (error.stack ?? error.message) : String(error)}`)
  process.on('unhandledRejection', recordUncaughtError).on('uncaughtException', recordUncaughtError)
  const double = await startDouble()
  const environment = await createChaosEnvironment({ retry: 10 })
  const clients = createChaosClients(environment)
  let service: Awaited<ReturnType<typeof startService>> | undefined
  try {
    service = await startService({ ...environment.env('one', double.url), LOG_LEVEL: 'fatal' })
    environment.instances.push(service.url)
    const serverFaultCount = Math.floor(faults / 10)
    // Choose a rate that injects all faults well before the load ends. Each action makes about five store calls.
    double.faults.random({
      seed,
      share: Math.min(0.5, (2.5 * faults) / (5 * actions)),
      faults: callFaults,
      atMost: faults - serverFaultCount,
    })
    const faultSchedule = new Map<number, number>()
    while (faultSchedule.size < serverFaultCount) {
      faultSchedule.set(1 + Math.floor(random() * 0.9 * actions), random())
    }
    let injectedServerFaults = 0
    let faultQueue = Promise.resolve()
    const commands = await runLoad(environment, clients, {
      seed,
      actions,
      beforeAction: (index) => {
        const faultChoice = faultSchedule.get(index)
        if (faultChoice === undefined) {
          return
        }
        injectedServerFaults += 1
        const injectFault = serverFaults[Math.floor(faultChoice * serverFaults.length)]!
        faultQueue = faultQueue.then(() => injectFault(double, random()))
      },
    })
    await faultQueue
    const injectedFaults = double.faults.injected.length + injectedServerFaults
    double.faults.clear()
    const result = await verifyRun(environment, clients, commands, { eventStoreUrl: double.url })
    return {
      violations: [...result.violations, ...uncaughtErrors],
      figures: { ...result.figures, 'faults injected': injectedFaults, 'uncaught errors': uncaughtErrors.length },
      injectedFaults,
    }
  } finally {
    await service?.stop()
    await environment.close()
    await double.close()
    process.off('unhandledRejection', recordUncaughtError).off('uncaughtException', recordUncaughtError)
  }
}
