import { randomUUID } from 'node:crypto'
import { expect, it } from 'vitest'
import { createMemoryStore } from '../../../store/test/support/memory-store.js'
import { initializeLedger, merkleTreeStreams, readLedgerIdentity } from '../../src/index.js'

const now = () => '2026-03-26T17:29:16.000Z'
const sandbox = { sdkAppId: 1, isSandbox: true }
const production = { sdkAppId: 1, isSandbox: false }

it("stores a new ledger's identity only once, in a stream that the Merkle tree does not cover", async () => {
  const store = createMemoryStore()
  expect(await readLedgerIdentity(store)).toBeUndefined()
  expect(await initializeLedger(store, sandbox, now)).toEqual(sandbox)
  expect(await initializeLedger(store, production, now)).toEqual(sandbox)
  expect(await readLedgerIdentity(store)).toEqual(sandbox)
  const [event, ...others] = await Array.fromAsync(store.readAll())
  expect(others).toEqual([])
  expect(event).toMatchObject({ stream: 'ledger', type: 'LedgerBegun', data: sandbox })
  expect(merkleTreeStreams.some((name) => event!.stream.startsWith(name))).toBe(false)
})

it('returns the same identity to instances that initialize a ledger concurrently', async () => {
  const store = createMemoryStore()
  const identities = await Promise.all([
    initializeLedger(store, production, now),
    initializeLedger(store, sandbox, now),
    initializeLedger(store, production, now),
  ])
  expect(new Set(identities.map(({ isSandbox }) => isSandbox)).size).toBe(1)
})

it("infers a legacy ledger's application ID from its events, and stores the ID if it matches the configured one", async () => {
  const store = createMemoryStore()
  await store.append('room-a', [{ id: randomUUID(), type: 'RoomCreated', data: {}, metadata: { sdkAppId: 1 } }], 'noStream')
  expect(await initializeLedger(store, { sdkAppId: 2, isSandbox: false }, now)).toEqual({ sdkAppId: 1, isSandbox: undefined })
  expect(await initializeLedger(store, production, now)).toEqual(production)
  expect(await readLedgerIdentity(store)).toEqual(production)
})
