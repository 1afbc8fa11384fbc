import { UnavailableError, UnknownError } from '@eventstore/db-client'
import { describe, expect, it } from 'vitest'
import { StoreUnavailableError } from '#store'
import { translateClientError, classifyClientError } from '../../../src/eventstoredb/client/client-errors.js'

const createErrorWithCode = (code: number | string) => Object.assign(new Error('of the client'), { code })

describe('the handling of EventStoreDB client errors', () => {
  it.each([
    { name: 'a dead server (code 14)', error: createErrorWithCode(14), fault: 'unavailable' },
    { name: 'an exceeded deadline (code 4)', error: createErrorWithCode(4), fault: 'unavailable' },
    { name: 'a server shutdown (code 13)', error: createErrorWithCode(13), fault: 'unavailable' },
    { name: 'an UnavailableError without a code', error: new UnavailableError(), fault: 'unavailable' },
    { name: 'an UnknownError without a code', error: new UnknownError(), fault: 'unavailable' },
    { name: 'a prematurely closed stream', error: createErrorWithCode('ERR_STREAM_PREMATURE_CLOSE'), fault: 'unavailable' },
    { name: 'a failed discovery', error: new Error('Failed to discover after 10 attempts.'), fault: 'stuck' },
    { name: 'a missing permission', error: createErrorWithCode(7), fault: 'denied' },
    { name: 'a wrong password', error: createErrorWithCode(16), fault: 'denied' },
    { name: 'a programming error', error: new TypeError('of ours'), fault: 'other' },
    { name: 'an invalid argument (code 3)', error: createErrorWithCode(3), fault: 'other' },
  ])('classifies $name as $fault', ({ error, fault }) => {
    expect(classifyClientError(error)).toBe(fault)
  })

  it('translates connection and access errors to StoreUnavailableError, and leaves other errors unchanged', () => {
    const invalidArgument = createErrorWithCode(3)
    expect(translateClientError(createErrorWithCode(14))).toBeInstanceOf(StoreUnavailableError)
    expect(translateClientError(createErrorWithCode(16))).toBeInstanceOf(StoreUnavailableError)
    expect(translateClientError(invalidArgument)).toBe(invalidArgument)
  })
})
