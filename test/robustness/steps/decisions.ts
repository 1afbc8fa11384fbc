import * as fc from 'fast-check'
import { isOwed, mentions } from '../model/callback.js'
import { ensure } from '../model/invariants.js'
import type { Hold } from '../model/model.js'
import { changeKey } from './keys.js'
import { anyPerson, anyRoom, defineStep, pick } from './step.js'

const reason = 'requested by counsel'

export const erase = defineStep({
  weight: 4,
  args: { person: anyPerson, isAsync: fc.boolean() },
  run: async (system, instance, { person, isAsync }) => {
    if (instance.mode !== 'serving') {
      return
    }
    const { model } = system
    const account = system.people[person]
    const named = model.callbacks.filter((callback) => isOwed(callback) && mentions(callback.body, account))
    const holds = model.mayBeErased(account)
      ? []
      : named.filter(({ status }) => status === 'recorded').flatMap((callback) => model.findHolds(callback))
    const mayBeInInbox = named.some(({ status }) => status === 'acknowledged')
    const erasure = model.beginErasure(account)
    const send = (mentions?: string) =>
      system.call(instance, 'POST', '/v1/erasures', { account, reason, mentions }, isAsync ? { Prefer: 'respond-async' } : {})
    const first = await send()
    const { status, body } = first.body?.type === '/problems/mentions-undecided' ? await send('replace') : first
    if (status === 409) {
      model.erasures.delete(erasure)
    }
    if (status !== 202) {
      return
    }
    ensure('holdsProtect', !holds.some((hold) => hold.status === 'active'), `${account} was erased despite ${JSON.stringify(holds)}`)
    erasure.erasureId = body.erasureId
    erasure.mayBeNamed ||= mayBeInInbox && body.remaining.some((step: string) => /instance.*repeat/is.test(step))
    system.people[person] = account.replace(/\d+/, (number) => String(Number(number) + 1).padStart(2, '0'))
  },
})

export const placeHold = defineStep({
  weight: 2,
  args: { kind: fc.constantFrom('room', 'account', 'broadcasts'), room: anyRoom, person: anyPerson },
  run: async (system, instance, { kind, room, person }) => {
    if (instance.mode !== 'serving') {
      return
    }
    const account = system.people[person]
    const targets = { room: { roomId: system.toRoomId(room) }, account: { account }, broadcasts: { account, scope: 'broadcasts' } } as const
    const hold: Hold = { target: targets[kind], status: 'unknown' }
    system.model.holds.push(hold)
    const { status, body } = await system.call(instance, 'POST', '/v1/legal-holds', { ...hold.target, reason })
    system.model.noteRequest(hold.target)
    if (status === 201) {
      hold.status = 'active'
      hold.holdId = body.holdId
    }
  },
})

export const releaseHold = defineStep({
  weight: 1,
  args: { index: fc.nat(9) },
  run: async (system, instance, { index }) => {
    const hold = pick(
      system.model.holds.filter(({ status }) => status === 'active'),
      index,
    )
    if (!hold || instance.mode !== 'serving') {
      return
    }
    hold.status = 'unknown'
    system.model.applyRetention()
    if ((await system.call(instance, 'POST', `/v1/legal-holds/${hold.holdId}/release`, { reason })).status === 200) {
      hold.status = 'released'
    }
  },
})

export const toggleWebhook = defineStep({
  weight: 2,
  args: {},
  run: async (system, instance) => {
    // Both chores share a step, because a new step would change the lifetimes of the fixed seeds.
    changeKey(system)
    const { webhooks, vendor } = system
    const activeName = webhooks.keys().find((name) => webhooks.get(name) === 'active')
    const name = activeName ?? `hook-${webhooks.size}`
    webhooks.set(name, 'unknown')
    // The vendor's server accepts any request, so it doubles as the receiver.
    const { status } = await (activeName
      ? system.call(instance, 'DELETE', `/v1/webhooks/${name}`)
      : system.call(instance, 'PUT', `/v1/webhooks/${name}`, { url: `${vendor.url}/events`, from: 'now' }))
    if (status >= 200 && status < 300) {
      webhooks.set(name, activeName ? 'removed' : 'active')
    }
  },
})
