// Builds ledgers whose past has changed since an audit.
import { hash } from 'node:crypto'
import { toMerkleLeaf } from '#audit'
import { buildReport } from '../../../src/export/index.js'
import { buildNumberedEvent, createFakeLedger, createSigner, generateKey, redactEvent } from './export-fixture.js'

const signer = createSigner(generateKey())

/** The time of the event at this index. A fraction lies between two events. */
export const timeAt = (index: number): string => new Date(1_700_000_000_000 + index * 1000).toISOString()

export const append = (events, stream, type, data, metadata = {}) => {
  const revision = events.filter((event) => event.stream === stream).length
  return [...events, buildNumberedEvent(events.length, stream, revision, { type, data, metadata })]
}

export const appendChange = (events, roomId, from, to, metadata = {}) =>
  append(events, `room-${roomId}`, 'OwnerChanged', { roomId, from, to }, metadata)

export const appendRequest = (events, roomId, operationId, reason) =>
  append(events, `room-${roomId}`, 'OwnerChangeRequested', {
    roomId,
    operationId,
    reason,
    parameters: {},
    requestedBy: { kind: 'apiKey', id: 'desk' },
  })

/** Appends six events: anna's create, changes to ben and to cleo, a request, its change to dana, and the destroy. */
export const appendBroadcast = (earlier, roomId) => {
  const operationId = `operation-${earlier.length}`
  let events = append(earlier, `room-${roomId}`, 'RoomCreated', { roomId, owner: 'anna', info: {} })
  events = appendChange(appendChange(events, roomId, 'anna', 'ben'), roomId, 'ben', 'cleo')
  events = appendChange(appendRequest(events, roomId, operationId, 'Ticket 7'), roomId, 'cleo', 'dana', { operationId })
  return append(events, `room-${roomId}`, 'RoomDestroyed', { roomId, cause: null })
}

export const hashContent = (event): string => hash('sha256', toMerkleLeaf(event).content, 'base64')

/** Merges `changes` into an event, and keeps its leaf as an erasure does. */
export const disguise = (event, { data = {}, metadata = {}, ...fields }) => {
  const erased = redactEvent(event, 'erasure-1', { ...event.data, ...data })
  return { ...erased, ...fields, metadata: { ...erased.metadata, ...metadata } }
}

/** Changes an event, and appends a record of its new content. The record claims to be older than every other event. */
export const rewrite = (events, index, changes, recordType = 'SubjectErased') => {
  const event = disguise(events[index], changes)
  const metadata = { remains: [hashContent(event)], recordedAt: timeAt(-1), occurredAt: timeAt(-1) }
  const stream = event.stream.startsWith('room-') ? event.stream : 'erasures'
  return append(events.with(index, event), stream, recordType, { erasureId: 'erasure-1' }, metadata)
}

/** Verifies an export of `events` against the checkpoint of `audited`. */
export const verifySince = async (audited, events, filter = {}, statement?) => {
  const ledger = createFakeLedger(events, signer)
  const text = await ledger.export(filter, { consistentWith: audited.length, statement })
  return ledger.verify(text, { old: createFakeLedger(audited, signer).checkpoint() })
}

/** Returns the lines of the report's first section, its owners, and its owner changes. */
export const readReport = (verdict) => {
  const { sections } = buildReport(verdict, 'en')
  return {
    summary: sections[0]!.items!,
    owners: sections.find(({ kind }) => kind === 'owners')?.items ?? [],
    changes: sections.find(({ kind }) => kind === 'changes')?.table?.rows.map((row) => row.join('|')) ?? [],
  }
}
