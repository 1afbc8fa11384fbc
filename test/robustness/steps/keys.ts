import { randomUUID } from 'node:crypto'
import { readFileSync, writeFileSync } from 'node:fs'
import { buildKeyEntry } from '../../support/service/keys-file.js'
import { ensure, ensureEqual } from '../model/invariants.js'
import { read } from '../reading.js'
import type { Instance } from '../simulation/instance.js'
import type { System } from '../system.js'

const readKeys = ({ settings }: System) => JSON.parse(readFileSync(settings.API_KEYS_FILE, 'utf8'))

/** Adds, rotates, and removes a second API key, in that order. */
export const changeKey = (system: System): void => {
  const [mainKey, otherKey] = readKeys(system)
  const scopes = ['rooms:read', 'audit:read']
  const scope = scopes[scopes.indexOf(otherKey?.scopes[0]) + 1]
  system.log(`the second API key ${scope ? `gets ${scope}` : 'is removed'}`)
  writeFileSync(system.settings.API_KEYS_FILE, JSON.stringify(scope ? [mainKey, buildKeyEntry(randomUUID(), [scope], 'other')] : [mainKey]))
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
    [...scopesById],
    readKeys(system).map(({ id, scopes }) => [id, scopes.join()]),
    'The keys in the access log',
  )
}
