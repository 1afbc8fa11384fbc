// Writes and compares exports of the whole record, without a store.
import { createHash } from 'node:crypto'
import { createIncrementalTree, formatCheckpoint, hashLeaf, signNote, toMerkleLeaf } from '#audit'
import { createLeafHashPrefixCollector, formatSealBody } from '../../../src/export/format.js'
import { compareExports, formatExportRow, readExportLines } from '../../../src/export/index.js'
import { createSigner, generateKey, toChunks, trustSigner } from './export-fixture.js'

export const defaultSigner = createSigner(generateKey())

/** Yields the lines of a sealed export, and keeps no event in memory. */
export function* writeWholeExport(events, size = events.length, signer = defaultSigner) {
  const [tree, hints, hasher] = [createIncrementalTree(), createLeafHashPrefixCollector(), createHash('sha256')]
  const toLine = (text: string): string => {
    hasher.update(`${text}\n`)
    return `${text}\n`
  }
  const [origin, notes] = [signer.name, ['Coverage recorded since: 2020-01-01T00:00:00.000Z']]
  yield toLine(JSON.stringify({ roomLedgerExport: 2, filtered: false, filter: {}, size, origin, sealed: true, notes }))
  for (const event of events) {
    const leaf = toMerkleLeaf(event)
    const leafHash = hashLeaf(leaf.leaf)
    tree.append(leafHash)
    hints.add(leafHash)
    yield toLine(formatExportRow(leaf))
  }
  const checkpoint = signNote(formatCheckpoint({ origin, size, root: tree.root() }), signer)
  const seal = signNote(formatSealBody({ origin, size }, size, hasher.digest(), hints.bytes()), signer)
  yield `${JSON.stringify({ checkpoint, events: size, leaves: Buffer.from(hints.bytes()).toString('base64'), seal })}\n`
}

export const toExport = (events, signer = defaultSigner): string => [...writeWholeExport(events, events.length, signer)].join('')

/** Returns the events of an export as they are stored. */
export const toEvents = (text: string) =>
  text
    .trim()
    .split('\n')
    .slice(1, -1)
    .map((line) => JSON.parse(line))
    .map(({ content, salt }) => (salt ? { ...content, metadata: { ...content.metadata, salt } } : content))

export const compareTexts = (earlier: string, current: string, trust = trustSigner(defaultSigner)) =>
  compareExports(readExportLines(toChunks(current, 65_536)), readExportLines(toChunks(earlier, 65_536)), { trust })

export const compareEvents = (earlier, current) => compareTexts(toExport(earlier), toExport(current))
