import { setImmediate as nextIteration } from 'node:timers/promises'
import { inspect } from 'node:util'
import * as fc from 'fast-check'
import { checkDuringFault, checkEnd, checkErasedNames, checkSettled } from './checks.js'
import { countDecisions, type DecisionCounts } from './decision-counts.js'
import { ensure, type Violation } from './model/invariants.js'
import type { Model } from './model/model.js'
import { untilFinished } from './reading.js'
import { clock } from './simulation/clock.js'
import { declareGap, outageInFront } from './steps/arrival.js'
import { erase, placeHold, releaseHold, toggleWebhook } from './steps/decisions.js'
import { backUp, bootWithWrongClock, crash, outage, passDays, restart, restore } from './steps/operations.js'
import { consume, consumerPath, exportRoom } from './steps/readers.js'
import { pick, type Step } from './steps/step.js'
import { act, broadcast, command, gift, importLog, reconcile, resend, retryCommands } from './steps/traffic.js'
import { createMovingWebhook } from './steps/webhooks.js'
import { System, type Engine } from './system.js'

/** Each lifetime has broadcasts and a random part of these groups. Its few features then meet far more often than all of them would. */
const stepGroups: Record<string, Step>[] = [
  { act, reconcile },
  { resend, importLog },
  { command, retryCommands },
  { outage, gift, restart },
  { crash },
  { erase, consume },
  { erase, passDays, consume },
  { placeHold, releaseHold },
  { passDays, bootWithWrongClock },
  { backUp, restore },
  { exportRoom, toggleWebhook },
]
const stepCount = { min: 16, max: 28 }
const maxSecondsPerStep = 900

export interface LifetimeView {
  /** Changes with each restart, and is undefined while no instance is healthy. */
  readonly url: string | undefined
  /** Has every scope. */
  readonly apiKey: string
  /** The accounts that must appear nowhere once the ledger is settled. */
  readonly erasedAccounts: readonly string[]
  readonly acceptedDecisions: DecisionCounts
  /** There is no fault, request in flight, backlog, or running erasure. Retention and reconciliation may still write. */
  readonly isSettled: boolean
}

export interface LifetimeOptions {
  readonly seed: number
  /** A lifetime on EventStoreDB has two instances. */
  readonly engine?: Engine
  /** How far the vendor's clock is ahead. By default, the seed decides. */
  readonly clockOffsetMs?: number
  /** Adds a proxy, the probe, and outages in front of the service. Each outage takes several simulated minutes. */
  readonly hasProxy?: boolean
  /** Keeps retention off by leaving out the step `passDays`. Any lifetime with that step has retention on. */
  readonly withoutRetention?: boolean
  /** Steps to draw besides the seed's own groups. */
  readonly extraSteps?: Record<string, Step>
  /** How many shorter lifetimes to try after a failure. The callbacks below run for those too. Default: 0. */
  readonly maxShrinks?: number
  readonly afterStep?: (view: LifetimeView) => unknown
  readonly atEnd?: (view: LifetimeView) => unknown
}

const anySchedule = fc.record({
  instance: fc.nat(1),
  /** The next step begins once the ledger has settled, once this step has its responses, or while it is in flight. */
  next: fc.constantFrom('settled', 'settled', 'responded', 'overlapping'),
  /** The number of event loop iterations before the next step, which decides where it interrupts the work of this one. */
  pause: fc.oneof(fc.nat(10), fc.nat(80)),
})

const anyTiming = fc.record({
  clockOffsetMs: fc.constantFrom(0, 300, -4_000, 10_000, -10_000, 45_000, -45_000),
  delaysMs: fc.array(fc.constantFrom(0, 0, 0, 100, 1_500), { minLength: 1, maxLength: 7 }),
})

const notify = (system: System, callback: LifetimeOptions['afterStep'], isSettled: boolean): Promise<void> =>
  clock.atRealSpeed(() =>
    callback?.({
      url: system.instances.find(({ isHealthy }) => isHealthy)?.url,
      apiKey: system.apiKey,
      erasedAccounts: system.model.finalErasures.map(({ account }) => account),
      acceptedDecisions: countDecisions(system.model),
      isSettled,
    }),
  )

/** Counts seconds one at a time, so that skipped days do not count. */
const failIfStuck = async (work: Promise<void>): Promise<void> => {
  const ending = work.then(() => true)
  for (let seconds = 0; !(await Promise.race([ending, clock.sleep(1_000)])); seconds += 1) {
    ensure('finishes', seconds < maxSecondsPerStep, 'A step never ended')
  }
}

const countDownFaults = async (system: System): Promise<void> => {
  for (const [instance, stepsLeft] of system.faults) {
    if (stepsLeft > 0) {
      system.faults.set(instance, stepsLeft - 1)
    } else {
      await system.endFault(instance)
    }
  }
}

const toCommands = (name: string, step: Step, { afterStep }: LifetimeOptions): fc.Arbitrary<fc.AsyncCommand<Model, System>> =>
  fc.tuple(fc.record(step.args), anySchedule).map(([args, schedule]) => {
    const label = `${name} ${inspect({ ...args, ...schedule }, { breakLength: Infinity, compact: true })}`
    const run = async (system: System): Promise<void> => {
      system.log(label)
      const instance = pick(system.instances, schedule.instance)!
      const running = step.run(system, instance, args)
      if (step.isBlocking) {
        await running
      } else {
        // `finishStepsInFlight` reports a failure.
        running.catch(() => undefined)
        system.inFlight.push(running)
      }
      if (schedule.next !== 'overlapping') {
        // A request can wait for the end of a fault, which only later steps bring.
        await Promise.race([running, clock.sleep(system.faults.size > 0 ? 2_000 : 60_000)])
      }
      await checkDuringFault(system)
      await countDownFaults(system)
      const isSettled = schedule.next === 'settled' && system.faults.size === 0
      if (isSettled) {
        await checkSettled(system, instance)
      } else {
        // Waiting for the check would keep the next step from overlapping this one.
        const checking = checkErasedNames(system, instance)
        checking.catch(() => undefined)
        system.inFlight.push(checking)
      }
      for (let iteration = 0; iteration < schedule.pause; iteration += 1) {
        await nextIteration()
      }
      await notify(system, afterStep, isSettled)
    }
    return { check: () => true, run: (_model, system) => failIfStuck(run(system)), toString: () => label }
  })

/**
 * Drives the real service through the random steps of one seed, and checks the invariants along the way. The seed decides the steps, but
 * not exactly how overlapping work interleaves.
 * @throws Error with the seed, the violated invariant, and the trace of the shortest lifetime that was found to violate it
 */
export const runLifetime = async (options: LifetimeOptions): Promise<void> => {
  const { seed, engine = 'sqlite', maxShrinks = 0, atEnd } = options
  const parameters = { seed, numRuns: 1, plugins: [fc.unbiased()] }
  const anyProfile = fc.record({ groups: fc.subarray(stepGroups, { minLength: 3, maxLength: 8 }), scope: fc.constantFrom('rooms', 'all') })
  const [{ groups, scope }] = await fc.sample(anyProfile, parameters)
  const [drawnTiming] = await fc.sample(anyTiming, parameters)
  const timing = { ...drawnTiming, clockOffsetMs: options.clockOffsetMs ?? drawnTiming.clockOffsetMs }
  const steps: Record<string, Step> = Object.assign(
    { broadcast },
    ...groups,
    options.extraSteps,
    options.hasProxy && { outageInFront, declareGap },
  )
  if (options.withoutRetention) {
    delete steps['passDays']
  }
  const weightedCommands = Object.entries(steps).map(([name, step]) => ({
    weight: step.weight,
    arbitrary: toCommands(name, step, options),
  }))

  const live = async (commands: Iterable<fc.AsyncCommand<Model, System>>, trace: string[]): Promise<void> => {
    await using system = new System(engine, trace, timing)
    trace.push(inspect(timing, { breakLength: Infinity }))
    if ('passDays' in steps) {
      system.enableRetention(scope)
      trace.push(`RETENTION_SCOPE=${scope}`)
    }
    if (options.hasProxy) {
      await system.enableProbe()
    }
    if ('actAsEmployee' in steps || 'leaveAsUser' in steps) {
      await system.enableSignIn()
    }
    if ('moveBackend' in steps || 'strandBacklog' in steps) {
      await system.enableForwarding()
    }
    await system.start()
    await untilFinished(async () => {
      const { body, text } = await system.instances[0].call('PUT', consumerPath, { from: 'start' })
      ensure('finishes', body?.name, text)
    })
    if ('moveWebhook' in steps) {
      await system.enableMovingReceiver()
      await createMovingWebhook(system)
    }
    await fc.asyncModelRun(() => ({ model: system.model, real: system }), commands)
    system.log('end')
    await failIfStuck(checkEnd(system))
    await notify(system, atEnd, true)
  }

  let failure: { readonly error: Violation; readonly trace: readonly string[] } | undefined
  let runCount = 0
  const anyCommands = fc
    .commands([fc.oneof(...weightedCommands)], { maxCommands: stepCount.max, size: 'max' })
    .filter((commands) => failure !== undefined || [...commands].length >= stepCount.min)
  const property = fc.property(anyCommands, async (commands) => {
    runCount += 1
    const trace: string[] = []
    const error = runCount > maxShrinks + 1 ? undefined : await live(commands, trace).catch((thrown: Violation) => thrown)
    // Shrinking must not drift to another failure.
    if (!error || (failure && error.invariant !== failure.error.invariant)) {
      return true
    }
    failure = { error, trace }
    return false
  })
  await fc.assert(property, { ...parameters, noDefaultPlugins: true })
  if (failure) {
    throw new Error(`Seed ${seed} on ${engine}: ${failure.error.message}\n\n${failure.trace.join('\n')}`, { cause: failure.error })
  }
}
