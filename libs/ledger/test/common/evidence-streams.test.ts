import { describe, expect, it } from 'vitest'
import { isAuditedStream } from '#audit'
import { merkleTreeStreams } from '../../src/index.js'

describe('Merkle tree coverage', () => {
  it.each(['room-r1', 'room-', 'callbackQuarantine-Live.X', 'callbackKept-Live.Y', 'auditAccess', 'erasures'])(
    'includes the stream %s, which also matches one of the audited stream name prefixes',
    (stream) => {
      expect(isAuditedStream(merkleTreeStreams, stream)).toBe(true)
      expect(merkleTreeStreams.some((name) => stream.startsWith(name))).toBe(true)
    },
  )

  it.each([
    'roomHistory-r1',
    'ownerTrail-r1',
    'auditAccess-x',
    'auditCheckpoints',
    'auditKeys',
    'erasures2',
    'Room-r1',
    'consumer-a',
    '$ce-room',
  ])('excludes the stream %s', (stream) => {
    expect(isAuditedStream(merkleTreeStreams, stream)).toBe(false)
  })
})
