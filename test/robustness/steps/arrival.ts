import * as fc from 'fast-check'
import { describeCallback } from '../model/callback.js'
import { ensure } from '../model/invariants.js'
import { readList, untilFinished } from '../reading.js'
import { clock } from '../simulation/clock.js'
import { crash, restart } from './operations.js'
import { anyPerson, anyRoom, defineStep } from './step.js'
import { changeRoom, report } from './traffic.js'

const configFaults = {
  url: { Url: 'https://another-backend.test/hook' },
  token: { Token: 'another-token' },
  commands: { CallbackCommandList: [] },
}
/** Long enough for a probe to succeed, for the service to read the configuration, and for the vendor to apply it. */
const calmSeconds = 200

/** Faster than sleeping, and in steps that no timeout notices. */
const passSeconds = async (seconds: number): Promise<void> => {
  for (const end = clock.now() + seconds * 1000; clock.now() < end;) {
    clock.skip(500)
    await clock.sleep()
  }
}

/** The service runs, but no callback reaches it, for long enough that the outage can be detected. */
export const outageInFront = defineStep({
  weight: 3,
  isBlocking: true,
  args: {
    fault: fc.constantFrom('proxy', 'flapping proxy', 'url', 'token', 'commands'),
    interruption: fc.constantFrom('none', 'restart', 'crash'),
    room: anyRoom,
    person: anyPerson,
  },
  run: async (system, instance, { fault, interruption, room, person }) => {
    const { vendor, proxy, model } = system
    const isProbed = fault.endsWith('proxy')
    const loseChange = (change: 'reopen' | 'handOver'): void => {
      for (const callback of changeRoom(system, system.toRoomId(room), change, system.people[person]).filter(Boolean)) {
        callback!.sentAt.push(clock.now())
        system.log(`  ${describeCallback(callback!)}: does not arrive`)
      }
    }
    await system.calmDown()
    await passSeconds(calmSeconds)

    system.noteFault()
    const from = clock.now()
    const correctConfig = vendor.config
    vendor.config = { ...correctConfig, ...configFaults[fault] }
    proxy!.setBlocked(isProbed)
    loseChange('handOver')
    await passSeconds(50)
    if (interruption !== 'none') {
      await { crash, restart }[interruption].run(system, instance, { duration: 0, skipsInboxOnly: true, rebuilds: false })
      await system.endFault(instance)
    }
    await passSeconds(70)
    if (fault === 'flapping proxy') {
      // Wait until even a restarted service has found the outage. One callback then gets through, which must not erase or silence it.
      await passSeconds(60)
      await report(system, instance, changeRoom(system, system.toRoomId(room), 'rename', system.people[person]))
      await passSeconds(120)
    }
    loseChange('reopen')
    vendor.config = correctConfig
    proxy!.setBlocked(false)
    model.arrival.outages.push({ from, to: clock.now(), isProbed })
    await passSeconds(calmSeconds)
  },
})

export const declareGap = defineStep({
  weight: 1,
  isBlocking: true,
  args: {},
  run: async (system, instance) => {
    if (!instance.isHealthy) {
      return
    }
    system.noteFault()
    const [from, to] = [clock.now() - 20_000, clock.now() - 10_000]
    const body = { from: new Date(from).toISOString(), to: new Date(to).toISOString(), reason: 'An outage at the vendor' }
    const { arrival } = system.model
    arrival.resolvedGaps = arrival.resolvedGaps.filter((gap) => gap.to < from || gap.from > to)
    if ((await system.call(instance, 'POST', '/v1/coverage', body)).status === 201) {
      arrival.declaredGaps.push({ from, to })
      arrival.unresolvedGaps.push({ from, to })
    }
  },
})

/** Resolves every gap that has ended. The reason names a person, whom a later erasure must remove from it. */
export const resolveGaps = defineStep({
  weight: 4,
  isBlocking: true,
  args: { person: anyPerson },
  run: async (system, instance, { person }) => {
    await declareGap.run(system, instance, {})
    if (!instance.isHealthy) {
      return
    }
    const { model, people } = system
    const reason = model.mayBeErased(people[person]) ? 'The log was imported' : `Checked with ${people[person]}`
    const period = { from: new Date(0).toISOString(), to: new Date(clock.now()).toISOString() }
    model.arrival.unresolvedGaps = []
    const { status, body } = await system.call(instance, 'POST', '/v1/coverage/resolutions', { ...period, reason })
    const declaredGaps = status === 201 ? body.items.filter(({ cause }) => cause === 'declared') : []
    model.resolutionCount += Number(declaredGaps.length > 0)
    model.arrival.resolvedGaps.push(...declaredGaps.map(({ from, to }) => ({ from: Date.parse(from), to: Date.parse(to) })))
  },
})

/** Resolves a gap in which a transfer was lost. Once a check has found that transfer, the gap must count again, and go on counting. */
export const resolveGapTooEarly = defineStep({
  weight: 4,
  isBlocking: true,
  args: { room: anyRoom },
  run: async (system, instance, { room }) => {
    const { model, people, vendor } = system
    const roomId = system.toRoomId(room)
    const check = async () => (await system.call(instance, 'POST', `/v1/rooms/${roomId}/reconcile`)).body?.reconciliation?.outcome
    await system.calmDown()
    await report(system, instance, changeRoom(system, roomId, 'reopen', people.ann))
    await passSeconds(5)
    await check()

    system.noteFault()
    const from = clock.now()
    await passSeconds(5)
    const newOwner = vendor.openRooms.get(roomId)!.owner === people.ben ? people.cy : people.ben
    await report(system, instance, changeRoom(system, roomId, 'handOver', newOwner), true)
    const gap = { from, to: clock.now() }
    const period = { from: new Date(gap.from).toISOString(), to: new Date(gap.to).toISOString(), reason: 'An outage at the vendor' }
    const isDeclared = (await system.call(instance, 'POST', '/v1/coverage', period)).status === 201
    const isResolved = isDeclared && (await system.call(instance, 'POST', '/v1/coverage/resolutions', period)).status === 201
    await passSeconds(5)

    // The drift scan may have found the transfer before the resolution.
    if (isResolved && (await check()) === 'changed') {
      await untilFinished(async () => {
        const listed = (await readList(instance, '/v1/coverage')).find((item) => item.cause === 'declared' && item.to === period.to)
        ensure('finishes', listed && !listed.resolution, `A found loss has not reopened ${JSON.stringify(listed)}`)
      })
      model.reopeningCount += 1
      model.arrival.declaredGaps.push(gap)
      model.arrival.unresolvedGaps.push(gap)
    }
  },
})
