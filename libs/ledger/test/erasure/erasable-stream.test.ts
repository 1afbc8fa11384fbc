import { expect, it } from 'vitest'
import { createCallbackReceiver, createRoomLedger } from '#ledger'
import { createCallbackReader } from '#live-engine'
import { isPlausibleTime } from '#room'
import { generateActivity, getHost } from '../../../../test/support/activity/generate-activity.js'
import { createMemoryStore } from '../../../store/test/support/memory-store.js'
import { openErasableStream } from '../../src/erasure/erasable-stream.js'
import { createEraser } from '../../src/erasure/eraser.js'
import { ErasurePlanner } from '../../src/erasure/erasure-plan.js'
import { sortStreamsForErasure, type AccountScan } from '../../src/erasure/find-account.js'

const hosts = 8
const stamp = { sdkAppId: 1, now: () => new Date().toISOString() }

const createRealisticLedger = async () => {
  const store = createMemoryStore()
  const read = createCallbackReader({ ...stamp, adminAccount: 'admin', keep: [], recordOnAir: true, isPlausible: isPlausibleTime })
  const receiver = createCallbackReceiver({ ...stamp, store, ledger: createRoomLedger(store, stamp), read, recordOnAir: true })
  for (const { body } of generateActivity({ hosts, days: 20, until: Date.parse('2026-03-01') })) {
    await receiver.receive({ command: body.CallbackCommand, body: Buffer.from(JSON.stringify(body)), receivedFrom: '::1' })
  }
  return store
}

it("skips the unrelated events of other people's rooms, and changes the same events as a full read", async () => {
  const store = await createRealisticLedger()
  const erase = async (account: string, scan: AccountScan) => {
    const eraser = createEraser({ erasureId: 'e', account, alias: 'erased:1', mentions: 'replace' })
    const result = { examined: 0, changes: [] as unknown[] }
    for (const stream of sortStreamsForErasure(scan.streams)) {
      const erasable = await openErasableStream(store, stream, { eraser, scan, findsBlockers: false })
      for await (const { events, replacements } of erasable.readPages()) {
        result.examined += events.length
        result.changes.push(...replacements.map(({ after }) => [after.stream, after.revision, after.data]))
      }
    }
    return result
  }

  const needlessReads = { selective: 0, full: 0 }
  for (const { account } of Array.from({ length: hosts }, (_, rank) => getHost(rank))) {
    const scan = await new ErasurePlanner({ store }).scan({ account })
    const selective = await erase(account, scan)
    const full = await erase(account, { ...scan, candidateRevisions: new Map() })
    expect(selective.changes).toEqual(full.changes)
    needlessReads.selective += selective.examined - selective.changes.length
    needlessReads.full += full.examined - full.changes.length
  }
  expect(needlessReads.selective).toBeLessThan(needlessReads.full / 10)
})
