import { hash } from 'node:crypto'
import { describe, expect, it } from 'vitest'
import type { JsonObject, RecordedEvent } from '#store'
import { toMerkleLeaf } from '#audit'
import { writeCsv, writeNdjson, type ExportFilter, type ExportRow } from '../../src/export/index.js'
import { createErasedEventIndex } from '../../src/export/verify/erasures.js'
import { ErasedAfterCheckpointError } from '../../src/export/write/select-leaves.js'
import {
  redactEvent,
  buildNumberedEvent,
  buildEvents,
  createFakeLedger,
  generateKey,
  listReportLines,
  origin,
  createSigner,
  withErasure,
  type FakeLedger,
} from './support/export-fixture.js'
import { withRawView } from '../../../../test/support/fixtures/raw-view.js'

const signer = createSigner(generateKey())
const originalEvents = buildEvents(24)
const isInStream = (stream: string) => (event: RecordedEvent) => event.stream === stream
const hasEvenRevision = ({ revision }: RecordedEvent): boolean => revision % 2 === 0
const events = withErasure(originalEvents, hasEvenRevision)
const ledger = createFakeLedger(events, signer)

const readVerdictLines = async (sourceLedger: FakeLedger, filter: ExportFilter = {}): Promise<readonly string[]> => {
  const verdict = await sourceLedger.verify(await sourceLedger.export(filter))
  return listReportLines(verdict)
}
const listEventTypes = (text: string): readonly string[] => parseRows(text).map(({ content }) => content.type)
const parseRows = (text: string): ExportRow[] =>
  text
    .trimEnd()
    .split('\n')
    .slice(1, -1)
    .map((line) => JSON.parse(line) as ExportRow)

describe('an export of a ledger with erased events', () => {
  it('verifies against earlier checkpoints, and reports how many events were erased and when', async () => {
    const old = createFakeLedger(originalEvents, signer).checkpoint()
    const text = await ledger.export()
    expect(text).toMatch(/^\{"roomLedgerExport":2,/)
    expect(await ledger.verify(text, { old })).toMatchObject({ ok: true, findings: [] })
    expect(await readVerdictLines(ledger)).toContain('12 events were erased on 2026-03-01.')
    const { salt, erasure, content, leaf } = parseRows(text)[0]!
    expect([salt, erasure, JSON.parse(leaf).commitment]).toEqual([
      undefined,
      (content.metadata['erasure'] as JsonObject)['id'],
      JSON.parse(toMerkleLeaf(originalEvents[0]!).leaf).commitment,
    ])
  })

  it('is not affected by a later erasure of unrelated events', async () => {
    const size = originalEvents.length
    const unaffectedLedger = createFakeLedger(
      withErasure(originalEvents, () => false),
      signer,
    )
    expect(await unaffectedLedger.export({}, { size })).toBe(await createFakeLedger(originalEvents, signer).export())
  })

  it.each<[string, ExportFilter]>([
    ['type', { types: ['OwnerChanged'] }],
    ['account', { account: 'erased:1' }],
    ['time', { to: '2024-01-01T00:00:00.000Z' }],
    ['room and type', { roomId: 'r1', types: ['OwnerChanged'] }],
  ])('includes the records that document the erasure when filtered by %s', async (_, filter) => {
    const text = await ledger.export(filter)
    expect(listEventTypes(text)).toContain('SubjectErased')
    expect(await ledger.verify(text)).toMatchObject({ ok: true, findings: [] })
    expect((await readVerdictLines(ledger, filter)).join()).toMatch(/\d+ events were erased on 2026-03-01/)
  })

  it('omits the records that document the erasure if no erased event matches the filter', async () => {
    const filter = { account: 'account-4' }
    expect(listEventTypes(await ledger.export(filter))).not.toContain('SubjectErased')
    expect((await readVerdictLines(ledger, filter)).join()).not.toMatch('erased')
  })

  it('reports both erasures when the same events are erased twice', async () => {
    const eventsErasedTwice = withErasure(events, isInStream('room-r1'), 2)
    expect(eventsErasedTwice.some(({ type, metadata }) => type === 'SubjectErased' && metadata['salt'] === undefined)).toBe(true)
    const notes = await readVerdictLines(createFakeLedger(eventsErasedTwice, signer))
    expect(notes).toContain('8 events were erased on 2026-03-01.')
    expect(notes).toContain('9 events were erased on 2026-03-02.')
    const narrowFilter = { roomId: 'r1', types: ['OwnerChanged'] }
    expect((await readVerdictLines(createFakeLedger(eventsErasedTwice, signer), narrowFilter))[0]).toMatch(/^Verified/)
  })

  it('reports the number of erased events per day, limited to the ten most recent days with erasures', async () => {
    let erasedEvents: readonly RecordedEvent[] = buildEvents(36)
    for (let n = 1; n <= 12; n += 1) {
      erasedEvents = withErasure(
        erasedEvents,
        ({ position }) => Number(position) % 12 === n - 1 && position < 36n,
        n,
        new Date(Date.UTC(2026, 0, n)).toISOString(),
      )
    }
    const notes = (await readVerdictLines(createFakeLedger(erasedEvents))).filter((note) => note.includes('erased'))
    expect([notes.length, notes[0], notes[1]]).toEqual([
      11,
      '6 events were erased before 2026-01-03.',
      '3 events were erased on 2026-01-03.',
    ])
  })

  it('reports the line number of a redacted event if no erasure was recorded for it', async () => {
    const forgedLedger = createFakeLedger(events.with(3, redactEvent(events[3]!, buildNumberedEvent(-1, '', 0).id)), signer)
    for (const filter of [{}, { roomId: 'r0' }, { types: ['OwnerChanged'] }]) {
      const { findings } = await forgedLedger.verify(await forgedLedger.export(filter))
      expect(findings).toMatchObject([
        { kind: 'altered', message: expect.stringContaining('content was removed without a recorded erasure') },
      ])
      expect(parseRows(await forgedLedger.export(filter))[findings[0]!.line! - 2]!.content.id).toBe(events[3]!.id)
    }
  })

  it('fails if the events were erased after the checkpoint was signed', async () => {
    for (const filter of [{}, { roomId: 'r1' }, { types: ['OwnerChanged'] }]) {
      await expect(ledger.export(filter, { size: originalEvents.length })).rejects.toThrow(ErasedAfterCheckpointError)
    }
  })

  it('throws ErasedAfterCheckpointError while an erasure is in progress', async () => {
    const erasureId = buildNumberedEvent(-3, '', 0).id
    const partlyErasedLedger = createFakeLedger(events.with(3, redactEvent(events[3]!, erasureId)), signer)
    const readStream: FakeLedger['store']['readStream'] = (stream, options) =>
      stream === 'erasing' ? readPendingErasure() : partlyErasedLedger.store.readStream(stream, options)
    const readPendingErasure = async function* () {
      yield buildNumberedEvent(99, 'erasing', 0, { data: { erasureId } })
    }
    const request = { filter: {}, checkpoint: { size: events.length, origin, note: '' } }
    const source = { ...partlyErasedLedger, store: withRawView({ ...partlyErasedLedger.store, readStream }) }
    await expect(Array.fromAsync(writeNdjson(source, request))).rejects.toThrow(ErasedAfterCheckpointError)
  })

  it('throws ErasedAfterCheckpointError if an erased event is not yet indexed in the Merkle tree', async () => {
    const source = {
      ...ledger,
      log: { ...ledger.log, indexOf: (id: string) => (id === events[7]!.id ? undefined : ledger.log.indexOf(id)) },
    }
    const request = { filter: { roomId: 'r1' }, checkpoint: { size: events.length, origin, note: '' } }
    for (const write of [writeCsv, writeNdjson]) {
      await expect(Array.fromAsync(write(source, request))).rejects.toThrow(ErasedAfterCheckpointError)
    }
  })

  it('reports erased events that have no erasure record, sorted by line number, in a large export', () => {
    const erasedEventIndex = createErasedEventIndex()
    const hashes = Array.from({ length: 5_000 }, (_, n) => hash('sha256', String(n), 'buffer'))
    for (const [n, hash] of hashes.entries()) {
      erasedEventIndex.add(hash, n + 2)
    }
    const resolvedHashes = hashes.filter((hash, n) => n % 5 !== 0 && erasedEventIndex.settle(hash))
    expect([
      resolvedHashes.length,
      hashes.filter(erasedEventIndex.settle).length,
      erasedEventIndex.settle(hash('sha256', 'none', 'buffer')),
    ]).toEqual([4_000, 1_000, false])
    expect(erasedEventIndex.unsettled()).toHaveLength(0)
    erasedEventIndex.add(
      hashes[0]!.map((byte) => byte ^ 1),
      9,
    )
    erasedEventIndex.add(
      hashes[1]!.map((byte) => byte ^ 1),
      8,
    )
    expect([...erasedEventIndex.unsettled()]).toEqual([8, 9])
  })

  it('includes only matching events in CSV, with a note on each erased event', async () => {
    const request = { filter: { types: ['OwnerChanged'] }, checkpoint: { size: events.length, origin, note: '' } }
    const lines = (await Array.fromAsync(writeCsv(ledger, request))).join('').trimEnd().split('\r\n')
    expect(lines).toHaveLength(1 + originalEvents.length)
    expect(lines.filter((line) => line.includes(`Personal data was removed by erasure ${buildNumberedEvent(-1, '', 0).id}.`))).toHaveLength(
      12,
    )
  })
})
