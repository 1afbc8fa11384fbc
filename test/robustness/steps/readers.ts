import { describeCallback, groupByCallback, isFact, isOwed, mentions } from '../model/callback.js'
import { ensure } from '../model/invariants.js'
import { readExport, verifyExportText } from '../reading.js'
import { clock } from '../simulation/clock.js'
import { anyRoom, defineStep } from './step.js'

export const exportRoom = defineStep({
  weight: 2,
  args: { room: anyRoom },
  run: async (system, instance, { room }) => {
    const { model } = system
    const roomId = system.toRoomId(room)
    const wasErased = model.mayBeErased(roomId)
    const expected = model.listRoomCallbacks(roomId).filter((callback) => isFact(callback) && callback.status === 'recorded')
    const file = await readExport(instance, `?roomId=${roomId}`)
    model.noteRequest(roomId)
    if (!file) {
      return
    }
    await verifyExportText(file.text, system.auditor.trust)
    const exported = groupByCallback(file.events)
    const missing = expected.filter((callback) => isOwed(callback) && !exported.has(callback.time))
    const wasRenamed = model.mayBeErased(roomId) && (wasErased || missing.length === expected.filter(isOwed).length)
    ensure('admitsDoubt', missing.length === 0 || wasRenamed, `A sealed export lacks ${missing.map(describeCallback).join()}`)
  },
})

export const consumerPath = '/v1/consumers/warehouse'
const toCopyKey = (cursor: string): string => cursor.slice(0, 24)

/** A subscriber that follows the manual: it deletes its copies of erased events, and starts over after a restore. */
export const consume = defineStep({
  weight: 2,
  isBlocking: true,
  args: {},
  run: async (system, instance) => {
    const { subscriber, model } = system
    const erasures = (await instance.call('GET', '/v1/erasures')).body?.items ?? []
    for (;;) {
      const { status, body } = await system.call(instance, 'GET', `${consumerPath}/events?limit=20`)
      if (status !== 200 || !instance.isHealthy) {
        return
      }
      const wasRestored = subscriber.restoreCount < model.restoreCount
      ensure('admitsDoubt', !wasRestored || body.restoredAt, 'The consumer is not told about the restore')
      // The notice of an erasure expires too, so a subscriber that was away for the whole retention period starts over.
      if (wasRestored || subscriber.readAt < model.cutoff) {
        if ((await system.call(instance, 'POST', `${consumerPath}/seek`, { to: 'start' })).status !== 200) {
          return
        }
        Object.assign(subscriber, { copies: new Map(), restoreCount: model.restoreCount, readAt: clock.now() })
        continue
      }
      if (body.events.length === 0) {
        break
      }
      for (const event of body.events) {
        subscriber.copies.set(toCopyKey(event.cursor), event)
        event.data.cursors?.forEach((cursor: string) => subscriber.copies.delete(toCopyKey(cursor)))
      }
      await system.call(instance, 'POST', `${consumerPath}/ack`, { cursor: body.cursor })
    }
    subscriber.readAt = clock.now()
    for (const { account, erasureId, followsExpiry } of model.finalErasures) {
      const { status, remaining } = erasures.find((item) => item.erasureId === erasureId) ?? {}
      const copy = subscriber.copies.values().find((event) => mentions(event, account))
      const isOperatorWarned = followsExpiry && /expired/.test(remaining)
      ensure('staysErased', status !== 'done' || !copy || isOperatorWarned, `The subscriber keeps ${account}: ${JSON.stringify(copy)}`)
    }
  },
})
