import { randomUUID } from 'node:crypto'
import * as fc from 'fast-check'
import { describeCallback, isGift, mentions, type Callback } from '../model/callback.js'
import { ensure, ensureEqual } from '../model/invariants.js'
import { clock } from '../simulation/clock.js'
import type { Instance } from '../simulation/instance.js'
import type { SentCommand, System } from '../system.js'
import { anyPerson, anyRoom, defineStep, pick, rarely } from './step.js'

const changes = ['handOver', 'handOver', 'seat', 'rename'] as const
type Change = (typeof changes)[number] | 'destroy' | 'reopen'

/** Changes a room at the vendor, and opens the room first if necessary. */
export const changeRoom = ({ vendor }: System, roomId: string, change: Change, account: string): (Callback | undefined)[] => {
  const open = (): Callback => vendor.create(roomId, /^live_(.*)/.exec(roomId)?.[1] ?? account)
  const room = vendor.openRooms.get(roomId)
  if (!room) {
    return change === 'destroy' ? [] : [open()]
  }
  const actions = {
    handOver: () => [vendor.handOver(room, account)],
    seat: () => [vendor.seat(room, room.guest === account ? undefined : account)],
    rename: () => [vendor.rename(room, `duet with ${account}`)],
    destroy: () => [vendor.destroy(room)],
    reopen: () => [vendor.destroy(room), open()],
  }
  return actions[change]()
}

/** A lost callback becomes a late one if `resend` or `importLog` draws it. */
export const report = async (
  system: System,
  instance: Instance,
  callbacks: readonly (Callback | undefined)[],
  isLost = false,
): Promise<void> => {
  for (const callback of callbacks.filter((item) => item !== undefined)) {
    if (isLost) {
      system.model.arrival.isolatedLosses += 1
      system.log(`  ${describeCallback(callback)}: lost`)
    } else {
      const delayMs = pick(system.timing.delaysMs, system.vendor.callbacks.indexOf(callback))
      if (delayMs > 0) {
        await clock.sleep(delayMs)
      }
      await system.deliver(callback, instance)
    }
  }
}

export const broadcast = defineStep({
  weight: 4,
  args: {
    room: anyRoom,
    host: anyPerson,
    events: fc.array(fc.tuple(fc.constantFrom(...changes), anyPerson), { maxLength: 4 }),
    staysOpen: rarely,
  },
  run: async (system, instance, { room, host, events, staysOpen }) => {
    const roomId = system.toRoomId(room)
    const script = [['reopen', host], ...events, ['destroy', host]] as const
    for (const [change, person] of staysOpen ? script.slice(0, -1) : script) {
      await report(system, instance, changeRoom(system, roomId, change, system.people[person]))
    }
  },
})

export const act = defineStep({
  weight: 5,
  args: {
    room: anyRoom,
    change: fc.constantFrom(...changes, 'destroy', 'destroy', 'reopen', 'reopen'),
    person: anyPerson,
    isLost: fc.boolean(),
  },
  run: (system, instance, { room, change, person, isLost }) =>
    report(system, instance, changeRoom(system, system.toRoomId(room), change, system.people[person]), isLost),
})

export const gift = defineStep({
  weight: 2,
  args: {},
  run: (system, instance) => system.deliver(system.vendor.sendGift('hall'), instance),
})

export const listRepeatable = ({ vendor }: System): Callback[] => vendor.callbacks.filter((callback) => !isGift(callback))

export const resend = defineStep({
  weight: 3,
  args: { indexes: fc.array(fc.nat(99), { minLength: 1, maxLength: 4 }) },
  run: (system, instance, { indexes }) =>
    report(
      system,
      instance,
      indexes.map((index) => pick(listRepeatable(system), index)),
    ),
})

export const importLog = defineStep({
  weight: 2,
  args: { includesLost: rarely },
  run: async (system, instance, { includesLost }) => {
    const { model } = system
    const callbacks = listRepeatable(system).filter(({ sentAt }) => includesLost || sentAt.length > 0)
    if (callbacks.length === 0 || instance.mode !== 'serving') {
      return
    }
    // A backfill lists the erased accounts. With or without that list, no old line may bring one of them back. With it, every
    // line is recorded, so that nobody else loses time.
    const erasures = [...model.erasures].filter(({ erasureId }) => erasureId)
    const erased = includesLost ? erasures.map(({ account }) => account) : undefined
    const isWithheld = ({ body, time }: Callback): boolean =>
      !includesLost && erasures.some(({ account, requestedAt }) => mentions(body, account) && time < requestedAt)
    const admissible = callbacks.filter((callback) => !isWithheld(callback))
    admissible.forEach((callback) => model.noteSending(callback, erased))
    const lines = callbacks.map(({ body }) => JSON.stringify(body))
    const { status, body } = await system.call(instance, 'POST', '/v1/callbacks/import', { lines, erased, mentions: erased && 'replace' })
    for (const callback of admissible) {
      model.noteSending(callback, erased)
      if (status === 200 && body.results[callbacks.indexOf(callback)].result !== 'rejected') {
        model.noteAcknowledged(callback, true)
      }
    }
  },
})

/**
 * Sends a command, and checks that its key causes at most one write. The caller holds the room's mutex: the vendor does not see the key,
 * so each write must belong to the only command in flight.
 * @param instances Each receives the same request at the same time.
 */
export const attemptCommand = async (system: System, instances: readonly Instance[], sent: SentCommand) => {
  const [method, path, body] = sent.request
  const writes: (Callback | undefined)[] = []
  const onWrite = (roomId: string, callback?: Callback) => roomId === sent.roomId && writes.push(callback)
  system.vendor.on('write', onWrite)
  const headers = { 'Idempotency-Key': sent.key, ...sent.headers }
  const responses = await Promise.all(instances.map((instance) => system.call(instance, method, path, body, headers)))
  system.vendor.off('write', onWrite)
  ensure('oneWritePerKey', writes.length <= (sent.hasReachedVendor ? 0 : 1), `${method} ${path} reached the vendor again`)
  if (!sent.hasReachedVendor) {
    system.model.noteRequest(sent.request)
  }
  sent.hasReachedVendor ||= writes.length > 0
  for (const { status, body: result } of responses) {
    // A throttled attempt gives way to the next one. An attempt that is still in flight may be throttled yet.
    const mayBeThrottled = status === 429 || (result?.status === 'requested' && !sent.hasReachedVendor)
    if (result?.operationId && !mayBeThrottled) {
      sent.operationId ??= result.operationId
      ensureEqual('oneWritePerKey', result.operationId, sent.operationId, `The operation of ${sent.key}`)
    }
  }
  return { responses, writes }
}

const sendCommand = (system: System, instance: Instance, sent: SentCommand, isLost: boolean): Promise<void> =>
  system.mutex.runExclusive(sent.roomId, async () => {
    const { writes } = await attemptCommand(system, [instance], sent)
    await report(system, instance, writes, isLost)
  })

/** Builds a command with a new key, which `retryCommands` repeats later. */
export const addCommand = (system: System, roomId: string, newOwner: string | undefined, headers = {}): SentCommand => {
  let request: SentCommand['request'] = ['POST', '/v1/rooms', { roomId, owner: newOwner, seatTemplate: 'VideoDynamicGrid9Seats' }]
  if (newOwner === undefined) {
    request = ['DELETE', `/v1/rooms/${roomId}`]
  } else if (system.vendor.openRooms.has(roomId)) {
    request = ['PUT', `/v1/rooms/${roomId}/owner`, { newOwner }]
  }
  const sent = { key: randomUUID(), roomId, request, headers, hasReachedVendor: false }
  system.commands.push(sent)
  return sent
}

export const command = defineStep({
  weight: 3,
  args: { room: anyRoom, destroys: fc.boolean(), person: anyPerson, isLost: rarely },
  run: (system, instance, { room, destroys, person, isLost }) =>
    sendCommand(system, instance, addCommand(system, system.toRoomId(room), destroys ? undefined : system.people[person]), isLost),
})

export const retryCommands = defineStep({
  weight: 2,
  args: {},
  run: async (system, instance) => {
    await Promise.all(system.commands.map((sent) => sendCommand(system, instance, sent, false)))
  },
})

export const reconcile = defineStep({
  weight: 2,
  args: {},
  run: async (system, instance) => {
    const { model, vendor } = system
    for (const roomId of ['hall', 'own', 'stage'].map((room) => system.toRoomId(room))) {
      const endedCreates = model
        .listRoomCallbacks(roomId)
        .filter(({ type, life, status }) => type === 'RoomCreated' && life.endedAt < Infinity && status === 'recorded')
      const changeCount = vendor.callbacks.length
      const { status } = await system.call(instance, 'POST', `/v1/rooms/${roomId}/reconcile`)
      const { body } = await instance.call('GET', `/v1/rooms/${roomId}`)
      if (status === 200 && body?.status === 'active' && vendor.callbacks.length === changeCount) {
        const isStale = endedCreates.some(({ time }) => time === Date.parse(body.createdAt))
        ensure('figuresAreTrue', !isStale, `A broadcast in ${roomId} that has ended is still open after a reconciliation check`)
      }
    }
  },
})
