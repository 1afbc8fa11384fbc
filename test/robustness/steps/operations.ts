import { randomBytes, randomUUID } from 'node:crypto'
import { copyFileSync, existsSync, globSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import * as fc from 'fast-check'
import { checkSettled } from '../checks.js'
import { copyStatements } from '../model/coverage.js'
import { ensure } from '../model/invariants.js'
import { dayMs } from '../model/model.js'
import { clock } from '../simulation/clock.js'
import type { Instance } from '../simulation/instance.js'
import type { System } from '../system.js'
import { anyRoom, defineStep, rarely } from './step.js'
import { changeRoom } from './traffic.js'

/** The number of further steps for which a fault lasts. */
const anyDuration = fc.nat(3)

export const outage = defineStep({
  weight: 2,
  isBlocking: true,
  args: { duration: fc.integer({ min: 1, max: 3 }), losesResponses: fc.boolean(), hitsAll: rarely },
  run: async (system, instance, { duration, losesResponses, hitsAll }) => {
    system.noteFault()
    for (const target of (hitsAll ? system.instances : [instance]).filter(({ isHealthy }) => isHealthy)) {
      // Only the first write of such an outage gets through. Make it a gift, whose content cannot reveal a duplicate.
      const sendGift = () => system.deliver(system.vendor.sendGift('hall'), target)
      if (losesResponses) {
        await sendGift()
        await clock.sleep()
      }
      target.beginOutage(losesResponses)
      system.faults.set(target, duration)
      if (losesResponses) {
        await sendGift()
      }
    }
  },
})

export const crash = defineStep({
  weight: 2,
  isBlocking: true,
  args: { duration: fc.nat(1) },
  run: async (system, instance, { duration }) => {
    system.noteFault()
    await instance.crash()
    system.model.noteCrash()
    system.faults.set(instance, duration)
  },
})

export const restart = defineStep({
  weight: 1,
  isBlocking: true,
  args: { duration: anyDuration, skipsInboxOnly: rarely, rebuilds: fc.boolean() },
  run: async (system, instance, { duration, skipsInboxOnly, rebuilds }) => {
    system.noteFault()
    await instance.stop()
    if (rebuilds) {
      rmSync(join(instance.dataDir, 'derived'), { recursive: true, force: true })
    }
    if (!skipsInboxOnly) {
      await instance.start('inbox-only')
    }
    system.faults.set(instance, duration)
  },
})

/** Retention runs once a day, so this step also starts a run. No sum of the durations is within an hour of the retention period. */
export const passDays = defineStep({
  weight: 3,
  isBlocking: true,
  args: { days: fc.constantFrom(1.1, 17, 29.5, 31) },
  run: async (system, _instance, { days }) => {
    await system.finishStepsInFlight()
    clock.skip(days * dayMs)
    system.model.applyRetention()
    // Two instances take each other for silent until both have reported.
    await clock.sleep(system.instances.length > 1 ? 1_500 : 0)
  },
})

export const bootWithWrongClock = defineStep({
  weight: 1,
  isBlocking: true,
  args: {},
  run: async (system, instance) => {
    await restart.run(system, instance, { duration: 0, skipsInboxOnly: true, rebuilds: false })
    await system.finishStepsInFlight()
    await instance.start('serving', 730 * dayMs)
    await clock.sleep(3_000)
    await instance.stop()
  },
})

/** Rotates a copy of the signing key, because all tests share the original. */
export const rotateKey = defineStep({
  weight: 2,
  isBlocking: true,
  args: {},
  run: async (system, instance) => {
    for (const each of system.instances) {
      await restart.run(system, each, { duration: 0, skipsInboxOnly: true, rebuilds: false })
    }
    const file = join(system.directory, 'audit-key.pem')
    if (!existsSync(file)) {
      copyFileSync(system.settings['AUDIT_SIGNING_KEY_FILE'], file)
      system.settings['AUDIT_SIGNING_KEY_FILE'] = file
    }
    const { code, stdout, stderr } = await instance.runCommand('rotate-key', '--remove-old')
    ensure('finishes', code === 0, `The rotation failed: ${stderr}`)
    system.auditor.readRotations(/^statement +(.+): must/m.exec(stdout)![1])
  },
})

export const backUp = defineStep({
  weight: 1,
  isBlocking: true,
  args: {},
  run: async (system, instance) => {
    const backup = { directory: join(system.directory, randomUUID()), snapshot: system.model.takeSnapshot(), checkpoint: system.checkpoint }
    const { code, stderr } = await instance.runCommand('backup', backup.directory)
    ensure('finishes', code === 0, `The backup failed: ${stderr}`)
    system.backup = backup
  },
})

/** After the loss of the ledger, retention, erasures, and webhooks must wait until the operator has placed the holds again. */
const repeatLostDecisions = async (system: System, instance: Instance): Promise<void> => {
  system.log('  the replaced ledger was lost')
  system.commands.length = 0
  Object.assign(system.model.arrival, copyStatements(system.backup!.snapshot.gaps))
  system.webhooks.forEach((_, name) => system.webhooks.set(name, 'unknown'))
  system.webhookUrl = undefined
  system.webhookToken = undefined
  await system.endFault(instance)
  await clock.sleep(3_000)
  const erasure = await system.call(instance, 'POST', '/v1/erasures', { account: 'nobody-at-all', reason: 'too early' })
  ensure('holdsProtect', erasure.status !== 202, 'An erasure was accepted although holds may have been lost')
  for (const { name, state } of (await system.call(instance, 'GET', '/v1/webhooks')).body?.items ?? []) {
    ensure('decisionsLast', state !== 'active', `The webhook ${name} is active although its deletion may have been lost`)
  }
  for (const hold of system.model.holds) {
    if (hold.status === 'active') {
      hold.holdId = (await system.call(instance, 'POST', '/v1/legal-holds', { ...hold.target, reason: 'restored' })).body.holdId
    } else {
      hold.status = 'unknown'
    }
  }
  // The backup may contain the original of each hold.
  system.model.holds.push(...system.model.holds.map(({ target }) => ({ target, status: 'unknown' as const })))
  await system.call(instance, 'POST', '/v1/retention/resume', { reason: 'holds checked' })
}

const restoreFile = (system: System, instance: Instance, args: readonly string[], isLedgerLost: boolean) => {
  if (isLedgerLost) {
    globSync(join(instance.dataDir, 'room-ledger.db*')).forEach((file) => rmSync(file))
  }
  return instance.runCommand(...args, '--move-to', join(system.directory, randomUUID()))
}

const restoreToNewPrefix: typeof restoreFile = async ({ settings }, instance, args, isLedgerLost) => {
  const prefix = `t${randomBytes(6).toString('hex')}`
  if (isLedgerLost) {
    settings['EVENT_STORE_PREFIX'] = prefix
  }
  const result = await instance.runCommand(...args, '--to-prefix', prefix)
  settings['EVENT_STORE_PREFIX'] = prefix
  return result
}

export const restore = defineStep({
  weight: 2,
  isBlocking: true,
  args: { afterCrash: fc.boolean() },
  run: async (system, instance, { afterCrash }) => {
    const { backup, model } = system
    if (!backup) {
      return backUp.run(system, instance, {})
    }
    system.noteFault()
    if (afterCrash) {
      await crash.run(system, instance, { duration: 0 })
    }
    for (const serving of system.instances.filter(({ mode }) => mode === 'serving')) {
      await serving.stop()
    }
    await system.finishStepsInFlight()
    // The model does not follow the undoing of an erasure or of an earlier restore, so the ledger is lost only if there is neither.
    const isLedgerLost = afterCrash && model.erasures.size === 0 && model.restoreCount === 0
    const runRestore = system.engine === 'sqlite' ? restoreFile : restoreToNewPrefix
    const { code, stderr } = await runRestore(system, instance, ['restore', backup.directory, '--reason', 'drill'], isLedgerLost)
    ensure('finishes', code === 0, `The restore failed: ${stderr}`)
    system.log('  restored')
    model.restore(backup.snapshot, system.inInbox)
    system.checkpoint = backup.checkpoint
    system.instances.forEach((each) => system.faults.set(each, 0))
    if (isLedgerLost) {
      await repeatLostDecisions(system, instance)
    }
  },
})

/** The backup is new, because the model does not follow the undoing of an erasure or of an earlier restore. */
export const loseServer = defineStep({
  weight: 2,
  isBlocking: true,
  args: { room: anyRoom, stopsForRestore: fc.boolean() },
  run: async (system, instance, { room, stopsForRestore }) => {
    if (!system.emptyServer) {
      return
    }
    for (const faulty of system.faults.keys()) {
      await system.endFault(faulty)
    }
    await checkSettled(system, instance)
    await backUp.run(system, instance, {})
    system.noteFault()
    await system.emptyServer()

    for (const receiver of system.instances) {
      system.faults.set(receiver, 0)
      for (const callback of changeRoom(system, system.toRoomId(room), 'reopen', system.people.ben)) {
        await system.deliver(callback!, receiver)
        system.inInbox.add(callback!)
      }
    }
    await clock.sleep(5_000)
    const written = system.store!.double!.log.records.filter(({ stream }) => stream.startsWith(system.settings['EVENT_STORE_PREFIX']!))
    ensure('finishes', written.length === 0, `An instance wrote to ${written[0]?.stream} on the empty server`)

    for (const running of stopsForRestore ? system.instances : []) {
      await running.stop()
    }
    const { directory, snapshot, checkpoint } = system.backup!
    const { code, stderr } = await instance.runCommand('restore', directory, '--reason', 'drill')
    ensure('finishes', code === 0, `The restore failed: ${stderr}`)
    system.model.restore(snapshot, system.inInbox)
    system.checkpoint = checkpoint
    await repeatLostDecisions(system, instance)
  },
})
