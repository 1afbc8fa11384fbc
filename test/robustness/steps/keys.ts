import { randomUUID } from 'node:crypto'
import { readFileSync, writeFileSync } from 'node:fs'
import * as fc from 'fast-check'
import { buildKeyEntry } from '../../support/service/keys-file.js'
import { ensure, ensureEqual } from '../model/invariants.js'
import { read, readList } from '../reading.js'
import { clock } from '../simulation/clock.js'
import type { Instance } from '../simulation/instance.js'
import type { System } from '../system.js'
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

/** Lets a new key create a webhook, and removes the key. The main key may then take its place. */
export const removeKeyOfWebhook = defineStep({
  weight: 6,
  args: { isResumed: fc.boolean() },
  isBlocking: true,
  run: async (system, instance, { isResumed }) => {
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
    writeKeys(
      system,
      readKeys(system).filter((key) => key.id !== id),
    )
    if (isResumed) {
      await clock.sleep(keyReloadMs)
      await system.call(instance, 'POST', `${path}/resume`)
    }
  },
})

/** A webhook that still depends on a removed key must be paused, and one that another key has taken over must not blame that key. */
export const checkWebhooksOfRemovedKeys = async (instance: Instance): Promise<void> => {
  for (const { name, state, keyRemoved, authorizedBy } of await readList(instance, '/v1/webhooks')) {
    const dependsOnLeaver = authorizedBy.some(({ id }) => id.startsWith('leaver-'))
    ensureEqual('finishes', keyRemoved, dependsOnLeaver, `keyRemoved of the webhook ${name}`)
    ensure('finishes', !dependsOnLeaver || state === 'paused', `The webhook ${name} outlives its key`)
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
