import { setTimeout as delay } from 'node:timers/promises'
import { startService } from '../../../apps/service/src/startup/start.js'
import { startDouble, type Double, type Fault } from '../../double/index.js'
import { createSeededRandom } from '../../double/seeded-random.js'
import { verifyRun, type ChaosResult } from './verify-run.js'
import { createChaosClients } from './clients.js'
import { createChaosEnvironment } from './environment.js'
import { runLoad } from './load.js'

export interface StoreFaultOptions {
  readonly seed: number
  /** The total number of commands, vendor actions, and callbacks. */
  readonly actions: number
  readonly faults: number
}

/** Every way in which the server or the network can fail a single call. */
const kinds: readonly Fault[] = [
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
const wholeServer: readonly ((double: Double, roll: number) => void | Promise<void>)[] = [
  (double) => double.cutConnections(),
  (double) => double.dropSubscriptions(),
  async (double, roll) => {
    await double.stop({ graceful: roll < 0.5 })
    await delay(100 + roll * 1400)
    await double.start()
  },
]

/** Runs the real service under load against the EventStoreDB double, which injects random faults. The seed fixes the random choices. */
export const runStoreFaultScenario = async ({
  seed,
  actions,
  faults,
}: StoreFaultOptions): Promise<ChaosResult & { readonly met: number }> => {
  const roll = createSeededRandom(seed)
  const escaped: string[] = []
  const escape = (error: unknown): void =>
    void escaped.push(`nobody caught ${error instanceof Error ? (error.stack ?? error.message) : String(error)}`)
  process.on('unhandledRejection', escape).on('uncaughtException', escape)
  const double = await startDouble()
  const field = await createChaosEnvironment({ retry: 10 })
  const clients = createChaosClients(field)
  let service: Awaited<ReturnType<typeof startService>> | undefined
  try {
    service = await startService({ ...field.env('one', double.url), LOG_LEVEL: 'fatal' })
    field.instances.push(service.url)
    const ofServer = Math.floor(faults / 10)
    // Choose a rate that injects all faults well before the load ends. Each action makes about five store calls.
    double.faults.random({ seed, share: Math.min(0.5, (2.5 * faults) / (5 * actions)), faults: kinds, atMost: faults - ofServer })
    const moments = new Map<number, number>()
    while (moments.size < ofServer) {
      moments.set(1 + Math.floor(roll() * 0.9 * actions), roll())
    }
    let struck = 0
    let strikes = Promise.resolve()
    const asked = await runLoad(field, clients, {
      seed,
      actions,
      before: (index) => {
        const moment = moments.get(index)
        if (moment === undefined) {
          return
        }
        struck += 1
        const strike = wholeServer[Math.floor(moment * wholeServer.length)]!
        strikes = strikes.then(() => strike(double, roll()))
      },
    })
    await strikes
    const met = double.faults.met.length + struck
    double.faults.clear()
    const aftermath = await verifyRun(field, clients, asked, { eventStoreUrl: double.url })
    return {
      violations: [...aftermath.violations, ...escaped],
      figures: { ...aftermath.figures, 'faults met': met, 'escaped errors': escaped.length },
      met,
    }
  } finally {
    await service?.stop()
    await field.close()
    await double.close()
    process.off('unhandledRejection', escape).off('uncaughtException', escape)
  }
}
