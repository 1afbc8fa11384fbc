import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import type { EventStore } from '#store'
import { withWriteFault } from '../../../../test/support/faults/faulty-store.js'
import { createMemoryStore } from '../../../store/test/support/memory-store.js'
import { createAccessLog } from '../../src/index.js'
import { KeyChangeLog } from '../../src/auditing/key-change-log.js'

const stamp = { sdkAppId: 1, now: () => new Date().toISOString() }
const key = (id: string, fingerprint = 'first', scopes = ['admin']) => ({ id, fingerprint, scopes, mayActFor: false })
const versions = [[key('a')], [key('a'), key('b')], [key('a', 'second')], [key('a'), key('b')], [key('b', 'first', [])], []]
const changes = ['FOUND a', 'ADDED b', 'CHANGED a', 'REMOVED b', 'CHANGED a', 'ADDED b', 'REMOVED a', 'CHANGED b', 'REMOVED b']

const listChanges = async (store: EventStore) =>
  (await Array.fromAsync(createAccessLog(store, stamp).listAll({}), ({ method, query }) => `${method} ${query['name']}`)).toReversed()

it('logs each change once, however far the instances lag behind each other', async () =>
  await fc.assert(
    fc.property(fc.array(fc.subarray([0, 1, 2])), fc.boolean(), async (rounds, alwaysDeduplicates) => {
      const store = { ...createMemoryStore(), alwaysDeduplicates }
      const instances = [0, 1, 2].map(() => ({ log: new KeyChangeLog(store, stamp), unseen: [...versions] }))
      for (const round of [[0, 1, 2], ...rounds, ...versions.map(() => [0, 1, 2])]) {
        await Promise.all(round.map((index) => instances[index]!).map(({ log, unseen }) => log.record(unseen.shift() ?? [])))
      }
      expect(await listChanges(store)).toEqual(changes)
    }),
  ))

it('logs each change once after a failed write or a crash at any point', async () =>
  await fc.assert(
    fc.property(fc.integer({ min: 1, max: 21 }), fc.constantFrom('before', 'after'), fc.boolean(), async (write, when, isCrash) => {
      const { faultyStore } = withWriteFault({ ...createMemoryStore(), alwaysDeduplicates: false }, { write, when })
      let log = new KeyChangeLog(faultyStore, stamp)
      for (const keys of versions) {
        await log.record(keys).catch(() => {
          log = isCrash ? new KeyChangeLog(faultyStore, stamp) : log
          return log.record(keys)
        })
      }
      expect(await listChanges(faultyStore)).toEqual(changes)
    }),
  ))

it('logs that an instance started with an outdated file, because a removed key works again', async () => {
  const store = createMemoryStore()
  for (const keys of [[key('a')], [], [key('a')]]) {
    await new KeyChangeLog(store, stamp).record(keys)
  }
  expect(await listChanges(store)).toEqual(['FOUND a', 'REMOVED a', 'ADDED a'])
})
