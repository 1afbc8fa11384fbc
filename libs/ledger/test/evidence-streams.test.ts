import { describe, expect, it } from 'vitest'
import { isStreamCovered } from '#audit'
import { evidenceStreams } from '../src/index.js'

describe('the streams that proofs are made over', () => {
  it.each(['room-r1', 'room-', 'callbackQuarantine-Live.X', 'callbackKept-Live.Y', 'auditAccess', 'erasures'])(
    'given %s, then it is one, and a store that is asked for the names as prefixes gives it',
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
  ])('given %s, then it is not one', (stream) => {
    expect(isStreamCovered(evidenceStreams, stream)).toBe(false)
  })
})
