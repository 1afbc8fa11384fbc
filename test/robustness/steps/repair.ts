import { rmSync } from 'node:fs'
import { join } from 'node:path'
import * as fc from 'fast-check'
import { signCallback } from '#live-engine/wire'
import type { EventStore } from '#store'
import { emptyFirstSeatEvent } from '../../support/faults/lost-record.js'
import { token } from '../../support/service/test-settings.js'
import { buildSeatsCallback } from '../../support/steps/on-air-steps.js'
import { buildSignedQuery } from '../../support/vendors/signed-query.js'
import { clock } from '../simulation/clock.js'
import { defineStep } from './step.js'

/**
 * Stops the service, and damages the ledger as retention could in 0.14.0. Later steps meet that ledger before a start has repaired it, and
 * every export must verify afterward. The model never sees the seat event before it is emptied.
 */
export const loseRetentionRecord = defineStep({
  weight: 6,
  isBlocking: true,
  args: { duration: fc.nat(2) },
  run: async (system, instance, { duration }) => {
    await system.calmDown()
    const { vendor, model } = system
    const useStore = async <Result>(work: (store: EventStore) => Promise<Result>): Promise<Result> => {
      const store = await system.openStore(instance)
      return work(store).finally(() => store.close())
    }
    system.noteFault()
    for (const each of system.instances) {
      await each.stop()
    }
    const markers = await useStore((store) => Array.fromAsync(store.readStream('resumedErasures')))
    const wasSearched = markers.some(({ data }) => data['erasureId'] === 'lost-records')
    system.instances.forEach((each) => system.faults.set(each, 0))
    // The search runs once, at the first start after a retention batch, because no later release loses a record.
    if (wasSearched || model.retentionScope) {
      return
    }
    const roomId = `attic-${model.lostRecordCount}`
    const body = buildSeatsCallback(roomId, { 0: 'somebody' }, vendor.now())
    const RequestTime = String(Math.floor(vendor.now() / 1000))
    const query = buildSignedQuery({ CallbackCommand: body.CallbackCommand, RequestTime, Sign: signCallback(token, RequestTime) })
    await instance.start()
    await system.call(instance, 'POST', `/callbacks/live?${query}`, body)
    await instance.stop()

    await useStore((store) => emptyFirstSeatEvent(store, () => new Date(clock.now()).toISOString(), roomId))
    model.lostRecordCount += 1
    for (const each of system.instances) {
      rmSync(join(each.dataDir, 'derived'), { recursive: true })
      system.faults.set(each, duration)
    }
  },
})
