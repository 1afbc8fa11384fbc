import * as fc from 'fast-check'
import { allScopes } from '../../support/service/keys-file.js'
import { ensureEqual } from '../model/invariants.js'
import { clock } from '../simulation/clock.js'
import { anyPerson, defineStep } from './step.js'

export const toCredentialId = (name: string): string => name.replace('employee', 'subject')

/** Records the employee's name in a room, in the access log, and in a consumer, which a restore carries over. */
export const actAsEmployee = defineStep({
  weight: 5,
  isBlocking: true,
  args: {},
  run: async (system, instance) => {
    if (!instance.isHealthy) {
      return
    }
    const name = system.employee
    const sub = toCredentialId(name)
    const token = await system.issuer!.token({ sub, name, permissions: allScopes.join(' '), exp: clock.now() / 1000 + 3_600 })
    const headers = { authorization: `Bearer ${token}` }
    // The vendor has no such room, so the request is recorded and causes no callback.
    await system.call(instance, 'DELETE', '/v1/rooms/office', undefined, headers)
    await system.call(instance, 'GET', `/v1/audit/activity?person=${name}`, undefined, headers)
    const { status, body } = await system.call(instance, 'PUT', `/v1/consumers/${sub}`, { from: 'start' }, headers)
    if (status !== 503) {
      ensureEqual('figuresAreTrue', body.createdBy?.name, name, 'The name of the requester')
    }
  },
})

/** The vendor has no such room, so the request only records text that mentions the person. */
export const mentionPerson = defineStep({
  weight: 3,
  isBlocking: true,
  args: { person: anyPerson },
  run: async (system, instance, { person }) => {
    const account = system.people[person]
    if (instance.isHealthy && !system.model.mayBeErased(account)) {
      system.model.mentionsInText.push({ account, time: clock.now() })
      await system.call(instance, 'PATCH', '/v1/rooms/office', {
        roomName: `With ${account}`,
        coverUrl: `https://${account}.cdn.test/a.png`,
      })
    }
  },
})

export const eraseEmployee = defineStep({
  weight: 3,
  args: { byId: fc.boolean() },
  run: async (system, instance, { byId }) => {
    if (instance.mode !== 'serving') {
      return
    }
    const name = system.employee
    system.employee = name.replace(/\d+/, (number) => String(Number(number) + 1))
    // An erasure by credential ID also removes only the name, so the model always checks that the name is gone.
    const erasure = system.model.beginErasure(name)
    const request = { account: byId ? toCredentialId(name) : name, reason: 'left the company' }
    const { status, body } = await system.call(instance, 'POST', '/v1/erasures', request, { Prefer: 'respond-async' })
    if (status === 202) {
      erasure.erasureId = body.erasureId
    }
  },
})
