import { describe, expect, it } from 'vitest'
import { isStreamCovered } from '#audit'
import { evidenceStreams } from '../src/index.js'

describe('the streams that the Merkle tree covers', () => {
  it.each(['room-r1', 'room-', 'callbackQuarantine-Live.X', 'callbackKept-Live.Y', 'auditAccess', 'erasures'])(
    'include %s, also when they are read as prefixes',
    (stream) => {
      expect(isStreamCovered(evidenceStreams, stream)).toBe(true)
      expect(evidenceStreams.some((name) => stream.startsWith(name))).toBe(true)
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
  ])('do not include %s', (stream) => {
    expect(isStreamCovered(evidenceStreams, stream)).toBe(false)
  })
})
