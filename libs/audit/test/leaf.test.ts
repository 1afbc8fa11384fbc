import { createHash, randomUUID } from 'node:crypto'
import { describe, expect, it } from 'vitest'
import type { RecordedEvent } from '#store'
import { hashLeaf, toMerkleLeaf } from '../src/index.js'

const salt = Buffer.from(Array.from({ length: 32 }, (_, n) => n)).toString('base64')
const erasureId = 'f0a5c1de-7b8f-4c57-9c5e-0f6a4c1b2d3e'
const metadata = { schema: 1, recordedAt: '2026-03-26T17:29:16.123Z', salt, actor: { kind: 'account', id: 'alice' } }
const event: RecordedEvent = {
  id: '6f8f57c4-6ad2-5b21-8f0a-1d1d3f2b9d11',
  stream: 'room-r1',
  revision: 3,
  position: 4711n,
  type: 'OwnerChanged',
  data: { to: 'bob', roomId: 'r1', from: 'alice' },
  metadata,
}
const sha256 = (...parts: readonly (string | Uint8Array)[]): Buffer => {
  const hash = createHash('sha256')
  for (const part of parts) {
    hash.update(part)
  }
  return hash.digest()
}

describe("an event's Merkle leaf", () => {
  it('is canonical JSON that contains the format version, the recording time, and a salted content hash', () => {
    const canonical =
      '{"data":{"from":"alice","roomId":"r1","to":"bob"},"id":"6f8f57c4-6ad2-5b21-8f0a-1d1d3f2b9d11",' +
      '"metadata":{"actor":{"id":"alice","kind":"account"},"recordedAt":"2026-03-26T17:29:16.123Z","schema":1},' +
      '"revision":3,"stream":"room-r1","type":"OwnerChanged"}'
    const commitment = sha256(Buffer.from(salt, 'base64'), canonical).toString('base64')
    const { leaf } = toMerkleLeaf(event)
    expect(leaf).toBe(`{"commitment":"${commitment}","recordedAt":"2026-03-26T17:29:16.123Z","v":1}`)
    expect(hashLeaf(leaf)).toEqual(sha256(Buffer.of(0), leaf))
    expect(hashLeaf(Buffer.from(leaf))).toEqual(hashLeaf(leaf))
  })

  it('matches a known value', () => {
    expect(toMerkleLeaf(event).leaf).toBe(
      '{"commitment":"rdF8G1kj7W95ji1N1v8q1CMswculXkIFwhjHk03IL6I=","recordedAt":"2026-03-26T17:29:16.123Z","v":1}',
    )
  })

  it("hashes the event's content, excluding its salt and store position", () => {
    const { leaf, salt, content } = toMerkleLeaf(event)
    const { position: _, ...rest } = event
    const { metadata, ...others } = JSON.parse(content)
    expect({ ...others, metadata: { ...metadata, salt } }).toEqual(rest)
    expect(metadata).not.toHaveProperty('salt')
    expect(leaf).toContain(`"${sha256(Buffer.from(salt, 'base64'), content).toString('base64')}"`)
  })

  it('does not depend on key order or store position', () => {
    const reversed = Object.fromEntries(Object.entries(metadata).toReversed())
    const movedEvent: RecordedEvent = { ...event, position: 9n, metadata: reversed }
    expect(toMerkleLeaf(movedEvent)).toEqual(toMerkleLeaf(event))
  })

  it.each([
    ['id', { id: '6f8f57c4-6ad2-5b21-8f0a-1d1d3f2b9d12' }],
    ['stream', { stream: 'room-r2' }],
    ['revision', { revision: 4 }],
    ['type', { type: 'OwnerChange' }],
    ['data', { data: { ...event.data, to: 'eve' } }],
    ['metadata', { metadata: { ...metadata, schema: 2 } }],
    ['recording time', { metadata: { ...metadata, recordedAt: '2026-03-26T17:29:16.124Z' } }],
    ['salt', { metadata: { ...metadata, salt: Buffer.alloc(32).toString('base64') } }],
  ])('changes when the %s changes', (_, change) => {
    expect(toMerkleLeaf({ ...event, ...change }).leaf).not.toBe(toMerkleLeaf(event).leaf)
  })

  it.each([
    ['missing', {}],
    ['a number', { salt: 7 }],
    ['not base64', { salt: 'not base64!' }],
    ['base64 with stray bits', { salt: `${salt.slice(0, -2)}9=` }],
    ['base64url', { salt: '-_-_' }],
  ])('uses an empty salt, and hashes all of the metadata, if the salt field is %s', (_, unsaltedMetadata) => {
    const { leaf, salt, content } = toMerkleLeaf({ ...event, metadata: unsaltedMetadata })
    expect(salt).toBe('')
    expect(JSON.parse(content).metadata).toEqual(unsaltedMetadata)
    expect(JSON.parse(leaf)).toEqual({
      v: 1,
      recordedAt: null,
      commitment: sha256(buildCanonicalContent(unsaltedMetadata)).toString('base64'),
    })
  })

  it.each([[1_774_545_356_123], [null], [{}]])('has a null recording time if recordedAt is %s', (recordedAt) => {
    const { leaf, content } = toMerkleLeaf({ ...event, metadata: { salt, recordedAt } })
    expect(JSON.parse(leaf)).toMatchObject({ recordedAt: null })
    expect(JSON.parse(content).metadata).toEqual({ recordedAt })
  })

  it('is canonical JSON for any recordedAt string', () => {
    const recordedAt = '"\\\u0007é\ud800'
    expect(toMerkleLeaf({ ...event, metadata: { salt, recordedAt } }).leaf).toContain(String.raw`"recordedAt":"\"\\\u0007é\ud800","v":1}`)
  })

  it('stays the same after the event is erased', () => {
    const { commitment } = JSON.parse(toMerkleLeaf(event).leaf)
    const { salt: _, actor: __, ...remainingMetadata } = metadata
    const erasedMetadata = { ...remainingMetadata, erasure: { id: erasureId, commitment } }
    const erased: RecordedEvent = { ...event, id: randomUUID(), data: { from: 'erased:7' }, metadata: erasedMetadata }
    const { leaf, salt, content, erasure } = toMerkleLeaf(erased)
    expect({ leaf, salt, erasure }).toEqual({ leaf: toMerkleLeaf(event).leaf, salt: '', erasure: erasureId })
    expect(JSON.parse(content)).toMatchObject({ id: erased.id, data: { from: 'erased:7' }, metadata: erasedMetadata })
  })

  it.each([
    ['a salt', { salt }, salt],
    ['a null salt', { salt: null }, ''],
    ['no erasure ID', { erasure: { commitment: salt } }, ''],
    ['no commitment', { erasure: { id: erasureId } }, ''],
    ['a commitment of the wrong length', { erasure: { id: erasureId, commitment: 'AAAA' } }, ''],
    ['a null erasure field', { erasure: null }, ''],
  ])('ignores the erasure marker if the event has %s', (_, overrides, expected) => {
    const result = toMerkleLeaf({ ...event, metadata: { erasure: { id: erasureId, commitment: salt }, ...overrides } })
    expect(result).toMatchObject({ salt: expected })
    expect(result).not.toHaveProperty('erasure')
    const commitment = sha256(Buffer.from(expected, 'base64'), result.content).toString('base64')
    expect(JSON.parse(result.leaf)).toMatchObject({ commitment })
  })

  it('can be built when data and metadata are not objects', () => {
    for (const nonObject of [null, 7, 'text', ['salt']]) {
      const { salt, content } = toMerkleLeaf({ ...event, data: nonObject, metadata: nonObject } as unknown as RecordedEvent)
      expect([salt, JSON.parse(content).metadata]).toEqual(['', nonObject])
    }
  })
})

const buildCanonicalContent = (metadata: object): string =>
  '{"data":{"from":"alice","roomId":"r1","to":"bob"},"id":"6f8f57c4-6ad2-5b21-8f0a-1d1d3f2b9d11",' +
  `"metadata":${JSON.stringify(metadata)},"revision":3,"stream":"room-r1","type":"OwnerChanged"}`
