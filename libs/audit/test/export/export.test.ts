import { createHash } from 'node:crypto'
import { describe, expect, it } from 'vitest'
import { ResumePointNotFoundError, writeNdjson } from '../../src/export/index.js'
import { LedgerAlteredError } from '../../src/export/write/select-leaves.js'
import { verifyCheckpoint } from '#audit'
import {
  buildNumberedEvent,
  buildEvents,
  createFakeLedger,
  generateKey,
  origin,
  createSigner,
  trustSigner,
} from './support/export-fixture.js'
import { verifyInclusion } from '../support/verify-proofs.js'
import { withRawView } from '../../../../test/support/fixtures/raw-view.js'

const sha256 = (...parts: (Buffer | string)[]): Buffer => {
  const hasher = createHash('sha256')
  for (const part of parts) {
    hasher.update(part)
  }
  return hasher.digest()
}
/** A literal implementation of RFC 6962 §2.1. */
const computeReferenceRoot = (leaves: readonly Buffer[]): Buffer => {
  if (leaves.length === 0) {
    return sha256('')
  }
  if (leaves.length === 1) {
    return leaves[0]!
  }
  let split = 1
  while (split * 2 < leaves.length) {
    split *= 2
  }
  return sha256(Buffer.from([1]), computeReferenceRoot(leaves.slice(0, split)), computeReferenceRoot(leaves.slice(split)))
}
const parseLines = (text: string) =>
  text
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line))

describe('an export', () => {
  it('has a header, one line per event, and a footer with an independently verifiable root hash', async () => {
    const ledger = createFakeLedger(buildEvents(13))
    const [header, ...rows] = parseLines(await ledger.export())
    const footer = rows.pop()
    expect(header).toMatchObject({ roomLedgerExport: 1, filtered: false, filter: {}, size: 13, origin })
    expect(rows.map(({ content }) => content.id)).toEqual(buildEvents(13).map(({ id }) => id))
    const root = computeReferenceRoot(rows.map(({ leaf }) => sha256(Buffer.from([0]), leaf)))
    expect(footer.checkpoint.split('\n').slice(0, 3)).toEqual([origin, '13', root.toString('base64')])
    expect(footer.events).toBe(13)
    for (const { leaf, salt, content } of rows) {
      expect(content.metadata.salt).toBeUndefined()
      expect(JSON.parse(leaf)).toEqual({ v: 1, recordedAt: content.metadata.recordedAt, commitment: expect.any(String) })
      expect(Buffer.from(salt, 'base64')).toHaveLength(32)
    }
  })

  it('includes an index and inclusion proof for each event when filtered', async () => {
    const ledger = createFakeLedger(buildEvents(20))
    const [header, ...rows] = parseLines(await ledger.export({ roomId: 'r1' }))
    const { checkpoint, events } = rows.pop()
    const verification = verifyCheckpoint(checkpoint, trustSigner(ledger.signer)(origin))
    if (!verification.ok) {
      throw new Error(verification.problem)
    }
    expect(header).toMatchObject({ filtered: true, filter: { roomId: 'r1' } })
    expect(events).toBe(7)
    for (const { leaf, index, proof } of rows) {
      const nodes = proof.map((node: string) => Buffer.from(node, 'base64'))
      const { size, root } = verification.checkpoint
      expect(verifyInclusion({ index, size, root, leafHash: sha256(Buffer.from([0]), leaf), proof: nodes })).toBe(true)
    }
  })

  it.each([
    ['an account as owner', { account: 'ann' }, { data: { owner: 'ann' } }],
    ['an account as the previous owner', { account: 'ann' }, { data: { from: 'ann', to: 'x' } }],
    ['an account as the new owner', { account: 'ann' }, { data: { from: 'x', to: 'ann' } }],
    ['an account as administrator', { account: 'ann' }, { data: { admins: ['x', 'ann'] } }],
    ['an account as actor', { account: 'ann' }, { metadata: { actor: { kind: 'account', id: 'ann' } } }],
    ['an account as the requested owner', { account: 'ann' }, { data: { parameters: { newOwner: 'ann' } } }],
    ['an account as the last known owner', { account: 'ann' }, { data: { lastInfo: { owner: 'ann' } } }],
    ['a type', { types: ['RoomDestroyed'] }, { type: 'RoomDestroyed' }],
    ['a start time', { from: '2030-01-01T00:00:00.000Z' }, { metadata: { occurredAt: '2030-01-01T00:00:00.000Z' } }],
    ['an end time', { to: '2010-01-01T00:00:00.000Z' }, { metadata: { occurredAt: '2009-12-31T23:59:59.999Z' } }],
  ])('contains only the matching event when filtered by %s', async (_, filter, overrides) => {
    const ledger = createFakeLedger([
      ...buildEvents(4),
      buildNumberedEvent(4, 'room-x', 0, overrides as never),
      buildNumberedEvent(5, 'room-y', 0),
    ])
    const text = await ledger.export(filter)
    expect(
      parseLines(text)
        .slice(1, -1)
        .map(({ index }) => index),
    ).toEqual([4])
    expect(await ledger.verify(text)).toMatchObject({ ok: true, events: 1 })
  })

  it('contains only the events that its checkpoint covers', async () => {
    const ledger = createFakeLedger(buildEvents(9))
    expect(parseLines(await ledger.export({}, { size: 5 }))).toHaveLength(7)
    expect(parseLines(await ledger.export({ roomId: 'r0' }, { size: 5 })).slice(1, -1)).toHaveLength(2)
  })

  it('omits events from streams that are not audited', async () => {
    const ledger = createFakeLedger(buildEvents(3))
    const readAll = async function* () {
      for (const event of buildEvents(3)) {
        yield* [buildNumberedEvent(99, 'roomHistory-r0', 0), event, buildNumberedEvent(98, 'auditAccessX', 0)]
      }
    }
    const request = { filter: {}, checkpoint: { size: 3, origin, note: ledger.checkpoint() } }
    const lines = await Array.fromAsync(writeNdjson({ ...ledger, store: withRawView({ ...ledger.store, readAll }) }, request))
    expect(lines.join('')).toBe(await ledger.export({}, { sealed: false }))
  })

  it('contains the remainder of the original file when it is resumed after a given event', async () => {
    const ledger = createFakeLedger(buildEvents(12))
    for (const filter of [{}, { roomId: 'r2' }]) {
      const fullExport = await ledger.export(filter)
      const lines = fullExport.split(/(?<=\n)/)
      const receivedLines = lines.slice(0, 4)
      const after = JSON.parse(receivedLines.at(-1)!).content.id
      expect(receivedLines.join('') + (await ledger.export(filter, { after }))).toBe(fullExport)
    }
    await expect(ledger.export({ roomId: 'r2' }, { after: buildEvents(1)[0]!.id })).rejects.toThrow(ResumePointNotFoundError)
  })

  it('fails before writing the footer if the store does not match the Merkle tree', async () => {
    const ledger = createFakeLedger(buildEvents(6))
    const altered = buildEvents(6).with(3, buildNumberedEvent(3, 'room-r0', 1, { data: { to: 'somebody else' } }))
    const source = { ...ledger, store: createFakeLedger(altered).store }
    const request = { filter: {}, checkpoint: { size: 6, origin, note: ledger.checkpoint() } }
    const lines: string[] = []
    await expect(async () => {
      for await (const line of writeNdjson(source, request)) {
        lines.push(line)
      }
    }).rejects.toThrow(LedgerAlteredError)
    expect(await ledger.verify(lines.join(''))).toMatchObject({ ok: false, findings: [{ kind: 'truncated' }] })
    const shorterSource = { ...ledger, store: createFakeLedger(buildEvents(5)).store }
    await expect(Array.fromAsync(writeNdjson(shorterSource, request))).rejects.toThrow(LedgerAlteredError)
  })

  it('passes verification when events have unusual content', async () => {
    const unusualEvents = [
      buildNumberedEvent(0, 'room-ü 💥', 0, {
        data: { '10': 1, '9': 2, __proto__x: '\u2028\u0000\ud800', deep: [[[{}]]], n: 1e21, m: -1.5e-7 },
      }),
      buildNumberedEvent(1, 'auditAccess', 0, { id: 'no uuid', metadata: { salt: 'not base64', recordedAt: 5 } }),
      buildNumberedEvent(2, 'erasures', 0, { data: JSON.parse('{"__proto__":{"a":1},"":null}') }),
    ]
    const ledger = createFakeLedger(unusualEvents, createSigner(generateKey()))
    expect(await ledger.verify(await ledger.export())).toMatchObject({ ok: true, events: 3, findings: [] })
    const reserializedLines = (await ledger.export({}, { sealed: false }))
      .trimEnd()
      .split('\n')
      .map((line) => JSON.stringify(JSON.parse(line)))
    expect(await ledger.verify(`${reserializedLines.join('\n')}\n`, { allowUnsealed: true })).toMatchObject({ findings: [] })
  })
})
