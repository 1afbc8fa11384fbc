import { createPrivateKey, createPublicKey, generateKeyPairSync, hash, type KeyObject } from 'node:crypto'
import type { EventStore, JsonObject, RecordedEvent } from '#store'
import {
  formatCheckpoint,
  createIncrementalTree,
  hashLeaf,
  buildInclusionProof,
  toMerkleLeaf,
  computeRoot,
  signNote,
  createNoteVerifier,
  type NoteSigner,
} from '#audit'
import {
  buildReport,
  readExportLines,
  createTrustedKeyLookup,
  verifyExport,
  writeNdjson,
  type ExportFilter,
  type TrustedKeyLookup,
  type ExportVerdict,
  type LedgerStatement,
  type ReportLanguage,
} from '../../../src/export/index.js'
import type { VerifyExportOptions } from '../../../src/export/verify/verify-export.js'
import type { ExportSource } from '../../../src/export/write/select-leaves.js'
import { buildConsistencyProof } from '../../../src/merkle/proofs.js'
import { createMemoryEventIndex } from '../../support/memory-event-index.js'
import { withRawView } from '../../../../../test/support/fixtures/raw-view.js'
import { createMemoryStore } from '../../../../store/test/support/memory-store.js'

export const origin = 'ledger.example/1'

export const generateKey = (): KeyObject =>
  createPrivateKey(generateKeyPairSync('ed25519').privateKey.export({ type: 'pkcs8', format: 'pem' }))
export const createSigner = (privateKey: KeyObject, name = origin): NoteSigner => ({ name, privateKey })
export const getVerifierString = ({ name, privateKey }: NoteSigner): string => createNoteVerifier(name, createPublicKey(privateKey)).vkey

/** Builds an event as the service would write it. Its ID and salt are derived from `n`. */
export const buildNumberedEvent = (n: number, stream: string, revision: number, overrides: Partial<RecordedEvent> = {}): RecordedEvent => {
  const digits = hash('sha256', `event ${n}`, 'hex')
  const at = new Date(1_700_000_000_000 + n * 1000).toISOString()
  return {
    id: `${digits.slice(0, 8)}-${digits.slice(8, 12)}-4${digits.slice(13, 16)}-8${digits.slice(17, 20)}-${digits.slice(20, 32)}`,
    stream,
    revision,
    type: 'OwnerChanged',
    data: { roomId: stream.slice(5), from: `account-${n}`, to: `account-${n + 1}` },
    position: BigInt(n),
    ...overrides,
    metadata: {
      schema: 1,
      occurredAt: at,
      recordedAt: at,
      salt: hash('sha256', `salt ${n}`, 'base64'),
      source: 'callback',
      timeSource: 'eventTime',
      actor: { kind: 'account', id: `account-${n}` },
      ...(overrides.metadata as JsonObject | undefined),
    },
  }
}

/** Builds `count` events, assigned to the rooms in round-robin order. */
export const buildEvents = (count: number, rooms = 3): RecordedEvent[] =>
  Array.from({ length: count }, (_, n) => buildNumberedEvent(n, `room-r${n % rooms}`, Math.floor(n / rooms)))

/** Returns the event as it looks after an erasure. */
export const redactEvent = (event: RecordedEvent, erasureId: string, data: JsonObject = {}): RecordedEvent => {
  const { commitment } = JSON.parse(toMerkleLeaf(event).leaf) as { commitment: string }
  const { salt: _, ...metadata } = event.metadata
  return { ...event, data, metadata: { ...metadata, erasure: { id: erasureId, commitment } } }
}

/**
 * Returns the events as a store would after an erasure, followed by the erasure's records. An event can be erased more than once.
 * @param n The number of the erasure. The account is replaced with the alias `erased:n`.
 * @param at The recording time of the erasure's records.
 */
export const withErasure = (
  events: readonly RecordedEvent[],
  isErased: (event: RecordedEvent) => boolean,
  n = 1,
  at = `2026-03-0${n}T12:00:00.000Z`,
): RecordedEvent[] => {
  const erasureId = buildNumberedEvent(-n, '', 0).id
  const redactedEvents = events.map((event, index): RecordedEvent => {
    if (!isErased(event)) {
      return event
    }
    const data = { roomId: event.stream.slice(5), from: `erased:${n}`, to: `erased:${n}` }
    return { ...redactEvent(event, erasureId, data), id: buildNumberedEvent(-1000 * n - index, '', 0).id }
  })
  const allEvents = [...redactedEvents]
  const append = (stream: string, type: string, data: JsonObject, metadata: JsonObject = {}): void => {
    const revision = allEvents.filter((event) => event.stream === stream).length
    allEvents.push(buildNumberedEvent(allEvents.length, stream, revision, { type, data, metadata: { recordedAt: at, ...metadata } }))
  }
  append('erasures', 'ErasureRequested', { erasureId })
  const erasedEventsByStream = Map.groupBy(
    redactedEvents.filter((event, index) => event !== events[index]),
    ({ stream }) => (stream.startsWith('room-') ? stream : 'erasures'),
  )
  for (const [stream, erased] of erasedEventsByStream) {
    append(
      stream,
      'SubjectErased',
      { erasureId },
      { remains: erased.map((event) => hash('sha256', toMerkleLeaf(event).content, 'base64')) },
    )
  }
  return allEvents
}

/** An in-memory ledger whose Merkle tree covers all of its events. */
export interface FakeLedger extends ExportSource {
  readonly signer: NoteSigner
  readonly size: number
  checkpoint(size?: number): string
  /** Returns the export as a string. Pass `sealed: false` to omit the seal. */
  export(
    filter?: ExportFilter,
    options?: {
      readonly size?: number
      readonly sealed?: boolean
      readonly after?: string
      readonly statement?: LedgerStatement
      readonly consistentWith?: number
    },
  ): Promise<string>
  verify(text: string | Buffer, options?: Partial<VerifyExportOptions>): Promise<ExportVerdict>
}

export const createFakeLedger = (events: readonly RecordedEvent[], signer = createSigner(generateKey())): FakeLedger => {
  const nodes: Buffer[] = []
  const readNode = (nodeIndex: number): Buffer => nodes[nodeIndex]!
  const tree = createIncrementalTree()
  const hashes = events.map((event) => hashLeaf(toMerkleLeaf(event).leaf))
  for (const leafHash of hashes) {
    nodes.push(...tree.append(leafHash))
  }
  const indexesById = new Map(events.map(({ id }, index) => [id, index]))
  const store: EventStore = withRawView({
    ...createMemoryStore(),
    readAll: async function* ({ after = -1n } = {}) {
      yield* events.filter(({ position }) => position > after)
    },
    readStream: async function* (stream, { from = 0 } = {}) {
      yield* events.filter((event) => event.stream === stream && event.revision >= from)
    },
  })
  const source: ExportSource = {
    store,
    log: {
      ...createMemoryEventIndex(store, ['room-', 'auditAccess', 'erasures'], events),
      indexOf: (id) => indexesById.get(id),
      leafHash: (index) => hashes[index]!,
      consistency: (from, to) => buildConsistencyProof(from, to, readNode),
      inclusion: (index, size) => buildInclusionProof(index, size, readNode),
    },
  }
  const checkpoint = (size = events.length): string =>
    signNote(formatCheckpoint({ origin: signer.name, size, root: computeRoot(size, readNode) }), signer)
  return {
    ...source,
    signer,
    size: events.length,
    checkpoint,
    export: async (filter = {}, { size = events.length, sealed = true, after, statement, consistentWith } = {}) => {
      const request = {
        filter,
        checkpoint: { size, origin: signer.name, note: checkpoint(size) },
        after,
        statement,
        consistentWith,
        ...(sealed && { signer }),
      }
      return (await Array.fromAsync(writeNdjson(source, request))).join('')
    },
    verify: (text, { trust = trustSigner(signer), ...options } = {}) =>
      verifyExport(readExportLines(toChunks(text)), { trust, ...options }),
  }
}

export const trustSigner = (signer: NoteSigner, statements: readonly string[] = []): TrustedKeyLookup => {
  const lookup = createTrustedKeyLookup(getVerifierString(signer), statements)
  if (!lookup.ok) {
    throw new Error(lookup.why)
  }
  return lookup.trust
}

/** Splits the content into chunks that ignore line boundaries, as a file or network stream would. */
export async function* toChunks(text: string | Buffer, size = 1000): AsyncGenerator<Buffer> {
  const bytes = Buffer.from(text as string)
  for (let from = 0; from < bytes.length; from += size) {
    yield bytes.subarray(from, from + size)
  }
}

/** Returns the sentences of a verdict's report, without its titles and its table. */
export const listReportLines = (verdict: ExportVerdict, language: ReportLanguage = 'en'): readonly string[] => {
  const { headline, sections } = buildReport(verdict, language)
  return [headline, ...sections.flatMap(({ items = [], paragraphs = [] }) => [...items, ...paragraphs])]
}
