import { randomUUID } from 'node:crypto'
import { readFileSync, writeFileSync } from 'node:fs'
import * as fc from 'fast-check'
import { buildKeyEntry } from '../../support/service/keys-file.js'
import { ensure, ensureEqual } from '../model/invariants.js'
import { read, readList, untilFinished } from '../reading.js'
import { clock } from '../simulation/clock.js'
import type { Instance } from '../simulation/instance.js'
import type { System } from '../system.js'
import { passDays } from './operations.js'
import { defineStep } from './step.js'

/** The service checks the file once a second. */
const keyReloadMs = 1_500

const readKeys = ({ settings }: System) => JSON.parse(readFileSync(settings.API_KEYS_FILE, 'utf8'))
const writeKeys = ({ settings }: System, keys: readonly object[]): void => writeFileSync(settings.API_KEYS_FILE, JSON.stringify(keys))

/** Adds, rotates, and removes a second API key, in that order. */
export const changeKey = (system: System): void => {
  const keys = readKeys(system).filter(({ id }) => id !== 'other')
  const otherKey = readKeys(system).find(({ id }) => id === 'other')
  const scopes = ['rooms:read', 'audit:read']
  const scope = scopes[scopes.indexOf(otherKey?.scopes[0]) + 1]
  system.log(`the second API key ${scope ? `gets ${scope}` : 'is removed'}`)
  writeKeys(system, scope ? [...keys, buildKeyEntry(randomUUID(), [scope], 'other')] : keys)
}

/** Lets a new key create a webhook, and removes or rotates the key. The main key may then take its place. */
export const removeKeyOfWebhook = defineStep({
  weight: 6,
  args: { isResumed: fc.boolean(), isRotated: fc.boolean() },
  isBlocking: true,
  run: async (system, instance, { isResumed, isRotated }) => {
    const [id, secret] = [`leaver-${randomUUID()}`, randomUUID()]
    const path = `/v1/webhooks/${id}`
    writeKeys(system, [...readKeys(system), buildKeyEntry(secret, ['events:read'], id)])
    await clock.sleep(keyReloadMs)
    const { status } = await instance.call(
      'PUT',
      path,
      { url: `${system.vendor.url}/events`, from: 'now' },
      { authorization: `Bearer ${secret}` },
    )
    system.log(`  PUT ${path}: ${status}`)
    const otherKeys = readKeys(system).filter((key) => key.id !== id)
    writeKeys(system, isRotated ? [...otherKeys, buildKeyEntry(randomUUID(), ['events:read'], id)] : otherKeys)
    if (isResumed) {
      await clock.sleep(keyReloadMs)
      await system.call(instance, 'POST', `${path}/resume`)
    }
  },
})

/** Lets an OIDC user create a webhook and never return. It must be announced after 80 days, and paused after 91. */
export const leaveAsUser = defineStep({
  weight: 3,
  isBlocking: true,
  args: { restarts: fc.boolean() },
  run: async (system, instance, { restarts }) => {
    await system.calmDown()
    const sub = `absentee-${randomUUID()}`
    const path = `/v1/webhooks/${sub}`
    const token = await system.issuer!.token({ sub, permissions: 'events:read', exp: clock.now() / 1000 + 3_600 })
    const webhook = { url: `${system.vendor.url}/events`, from: 'now' }
    if ((await system.call(instance, 'PUT', path, webhook, { authorization: `Bearer ${token}` })).status !== 201) {
      return
    }
    await passDays.run(system, instance, { days: 80 })
    const { state, absentUsers } = await untilFinished(() => read(instance, path))
    ensureEqual('admitsDoubt', [state, absentUsers.map(({ id }) => id)], ['active', [sub]], `The webhook ${sub} after 80 days`)
    if (restarts) {
      system.noteFault()
      await instance.stop()
      await instance.start()
    }
    await passDays.run(system, instance, { days: 11 })
  },
})

/** A webhook that still depends on a removed key or an absent user must be paused, and one that another key has taken over must not blame that key. */
export const checkWebhooksOfRemovedKeys = async (instance: Instance): Promise<void> => {
  for (const { name, state, keyRemoved, authorizedBy } of await readList(instance, '/v1/webhooks')) {
    const dependsOnLeaver = authorizedBy.some(({ id }) => id.startsWith('leaver-'))
    ensureEqual('finishes', keyRemoved, dependsOnLeaver, `keyRemoved of the webhook ${name}`)
    ensure('finishes', !dependsOnLeaver || state === 'paused', `The webhook ${name} outlives its key`)
    ensure('finishes', !name.startsWith('absentee-') || state === 'paused', `The webhook ${name} outlives its user`)
  }
}

/** Replays the logged changes, which must lead to the keys in the file. */
export const checkKeyChanges = async (system: System, instance: Instance): Promise<void> => {
  const scopesById = new Map<string, string>()
  for (const { method, filter } of (await read(instance, '/v1/audit/access-log?by=room-ledger&limit=500')).items.toReversed()) {
    const isNew = method === 'FOUND' || method === 'ADDED'
    ensure('viewsAgree', scopesById.delete(filter.name) !== isNew, `The key ${filter.name} is ${method} out of turn`)
    if (method !== 'REMOVED') {
      scopesById.set(filter.name, filter.scopes)
    }
  }
  // The service checks the file once a second, so the last change may still be on its way.
  ensureEqual(
    'finishes',
    [...scopesById].toSorted(),
    readKeys(system)
      .map(({ id, scopes }) => [id, scopes.join()])
      .toSorted(),
    'The keys in the access log',
  )
}
