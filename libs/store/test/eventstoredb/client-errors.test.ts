import { UnavailableError, UnknownError } from '@eventstore/db-client'
import { describe, expect, it } from 'vitest'
import { StoreUnavailableError } from '#store'
import { translateClientError, classifyClientError } from '../../src/eventstoredb/client-errors.js'

const withCode = (code: number | string) => Object.assign(new Error('of the client'), { code })

describe('the handling of EventStoreDB client errors', () => {
  it.each([
    { name: 'a dead server (code 14)', error: withCode(14), fault: 'unavailable' },
    { name: 'an exceeded deadline (code 4)', error: withCode(4), fault: 'unavailable' },
    { name: 'a server shutdown (code 13)', error: withCode(13), fault: 'unavailable' },
    { name: 'an UnavailableError without a code', error: new UnavailableError(), fault: 'unavailable' },
    { name: 'an UnknownError without a code', error: new UnknownError(), fault: 'unavailable' },
    { name: 'a prematurely closed stream', error: withCode('ERR_STREAM_PREMATURE_CLOSE'), fault: 'unavailable' },
    { name: 'a failed discovery', error: new Error('Failed to discover after 10 attempts.'), fault: 'stuck' },
    { name: 'a missing permission', error: withCode(7), fault: 'denied' },
    { name: 'a wrong password', error: withCode(16), fault: 'denied' },
    { name: 'a programming error', error: new TypeError('of ours'), fault: 'other' },
    { name: 'an invalid argument (code 3)', error: withCode(3), fault: 'other' },
  ])('classifies $name as $fault', ({ error, fault }) => {
    expect(classifyClientError(error)).toBe(fault)
  })

  it('translates connection and access errors to StoreUnavailableError, and leaves other errors unchanged', () => {
    const defect = withCode(3)
    expect(translateClientError(withCode(14))).toBeInstanceOf(StoreUnavailableError)
    expect(translateClientError(withCode(16))).toBeInstanceOf(StoreUnavailableError)
    expect(translateClientError(defect)).toBe(defect)
  })
})
