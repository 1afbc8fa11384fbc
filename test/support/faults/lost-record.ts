import { randomUUID } from 'node:crypto'
import type { EventStore } from '#store'
import { createErasureMetadata } from '../../../libs/ledger/src/rewrite/erasure-recorder.js'
import { RewriteJournal } from '../../../libs/ledger/src/rewrite/rewrite-journal.js'

/**
 * Leaves a stopped ledger as retention could in 0.14.0: with an emptied seat event whose record is gone.
 * @param isRetention If false, the event names no batch of retention.
 */
export const emptyFirstSeatEvent = async (store: EventStore, now: () => string, roomId: string, isRetention = true): Promise<void> => {
  const journal = new RewriteJournal(store, now)
  const [before] = await Array.fromAsync(store.readStream(`onAir-${roomId}`))
  const batch = await journal.beginBatch(randomUUID(), 'EventsEmptied', new Date(Date.parse(before.metadata.occurredAt) + 1).toISOString())
  const erasure = createErasureMetadata(isRetention ? batch.erasureId : randomUUID(), before)
  const metadata = { schema: 1, recordedAt: before.metadata.recordedAt, erasure }
  await store.rewrite([{ before, after: { ...before, id: randomUUID(), type: 'Emptied', data: {}, metadata } }])
  await journal.endBatch(batch)
}
