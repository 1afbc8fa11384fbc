import { describe, expect, it } from 'vitest'
import { earliestPlausibleTime, isPlausibleTime, maxVendorClockLeadMs } from '#room'
import { translateToFact, receivedAt, translate } from './support/callback.js'
import { startClient } from './support/client.js'
import * as samples from './support/samples.js'

const { withFields, withInfoFields } = samples
const receiptTimeFallback = { occurredAt: receivedAt, timeSource: 'received' }
const now = Date.parse(receivedAt)
const toIso = (ms: number): string => new Date(ms).toISOString()
/** Serializes a body and replaces the `"@"` placeholder with raw JSON that `JSON.stringify` could not produce. */
const withRawJson = (body: object, json: string): string => JSON.stringify(body).replace('"@"', json)
const readTimes = (body: string | object, at = receivedAt) => {
  const { occurredAt, timeSource, claimedAt, ignored } = translateToFact(body, { receivedAt: at })
  return { occurredAt, timeSource, ...(claimedAt !== undefined && { claimedAt }), ignored }
}
const allSamples = [
  samples.created,
  samples.updated,
  samples.ownerChanged,
  samples.destroyedInProduction,
  samples.metadataSet,
  samples.metadataDeleted,
  samples.adminsChanged,
]
const noCreateTime = JSON.stringify(withInfoFields(samples.created, { CreateTime: undefined }))

describe('parsing EventTime', () => {
  it.each([
    ['1756986061775', '2025-09-04T11:41:01.775Z'],
    ['"1756986061775"', '2025-09-04T11:41:01.775Z'],
    ['1756986061', '2025-09-04T11:41:01.000Z'],
    ['"1756986061"', '2025-09-04T11:41:01.000Z'],
    ['1.756986061775e12', '2025-09-04T11:41:01.775Z'],
    ['1.756986061775E+12', '2025-09-04T11:41:01.775Z'],
    ['"1.756986061775E+12"', '2025-09-04T11:41:01.775Z'],
    ['1756986061775.0', '2025-09-04T11:41:01.775Z'],
    ['"1756986061775.0"', '2025-09-04T11:41:01.775Z'],
    ['1756986061.775', '2025-09-04T11:41:01.775Z'],
    ['"1756986061.31"', '2025-09-04T11:41:01.310Z'],
    ['1756986061775999', '2025-09-04T11:41:01.775Z'],
    ['"1756986061775999"', '2025-09-04T11:41:01.775Z'],
    ['1756986061775999123', '2025-09-04T11:41:01.775Z'],
    ['"2025-09-04T11:41:01.775Z"', '2025-09-04T11:41:01.775Z'],
    ['"2025-09-04t11:41:01.775999z"', '2025-09-04T11:41:01.775Z'],
    ['"2025-09-04T19:41:01.775+08:00"', '2025-09-04T11:41:01.775Z'],
    ['"2025-09-04T19:41:01+0800"', '2025-09-04T11:41:01.000Z'],
    ['"2025-09-04 11:41:01.775"', '2025-09-04T11:41:01.775Z'],
    ['"2025-09-04 11:41:01,7"', '2025-09-04T11:41:01.700Z'],
    ['"2025-09-04 19:41:01 +08"', '2025-09-04T11:41:01.000Z'],
    ['" 2025-09-04 11:41 UTC\\n"', '2025-09-04T11:41:00.000Z'],
    ['"Thu, 04 Sep 2025 11:41:01 GMT"', '2025-09-04T11:41:01.000Z'],
    ['"04/Sep/2025:19:41:01 +0800"', '2025-09-04T11:41:01.000Z'],
  ])('parses %s for every callback type', (json, occurredAt) => {
    for (const sample of allSamples) {
      expect(readTimes(withRawJson(withFields(sample, { EventTime: '@' }), json))).toEqual({
        occurredAt,
        timeSource: 'eventTime',
        ignored: [],
      })
    }
    const bodyWithNestedTime = withRawJson(
      withFields(JSON.stringify(withInfoFields(samples.created, { EventTime: '@' })), { EventTime: undefined }),
      json,
    )
    expect(readTimes(bodyWithNestedTime)).toEqual({ occurredAt, timeSource: 'eventTime', ignored: [] })
  })

  it.each([
    '0',
    '-1',
    '"-1756986061775"',
    '""',
    '"0"',
    '"soon"',
    '1.5',
    '"1.5"',
    'true',
    '{}',
    '[1756986061775]',
    '1e400',
    '"2025-09-04"',
    '"11:41:01"',
    '"2025-02-30T11:41:01Z"',
    '"2025-09-04T25:41:01Z"',
    '"04/09/2025 11:41:01"',
  ])('ignores %s and falls back to CreateTime or the receipt time', (json) => {
    for (const sample of allSamples.slice(1)) {
      expect(readTimes(withRawJson(withFields(sample, { EventTime: '@' }), json))).toEqual({
        ...receiptTimeFallback,
        ignored: ['EventTime'],
      })
    }
    const created = { occurredAt: '2023-12-26T11:25:22.000Z', timeSource: 'createTime' }
    expect(readTimes(withRawJson(withFields(samples.created, { EventTime: '@' }), json))).toEqual({ ...created, ignored: ['EventTime'] })
    expect(readTimes(withRawJson(withFields(noCreateTime, { EventTime: '@' }), json))).toEqual({
      ...receiptTimeFallback,
      ignored: ['EventTime'],
    })
    const bodyWithNestedTime = withFields(JSON.stringify(withInfoFields(samples.created, { EventTime: '@' })), { EventTime: undefined })
    expect(readTimes(withRawJson(bodyWithNestedTime, json))).toEqual({ ...created, ignored: ['RoomInfo.EventTime'] })
  })

  it('uses the value in RoomInfo if the top-level value is invalid', () => {
    const body = withFields(JSON.stringify(withInfoFields(samples.created, { EventTime: 1703589922999 })), { EventTime: 0 })
    expect(readTimes(body)).toEqual({ occurredAt: '2023-12-26T11:25:22.999Z', timeSource: 'eventTime', ignored: ['EventTime'] })
  })
})

describe('parsing CreateTime', () => {
  const withoutEventTime = (json: string): string =>
    withRawJson(withFields(JSON.stringify(withInfoFields(samples.created, { CreateTime: '@' })), { EventTime: undefined }), json)

  it.each([
    ['1703589922', '2023-12-26T11:25:22.000Z'],
    ['"1703589922"', '2023-12-26T11:25:22.000Z'],
    ['1703589922780', '2023-12-26T11:25:22.780Z'],
    ['"1703589922780"', '2023-12-26T11:25:22.780Z'],
  ])('uses the value when a room creation callback has no EventTime (CreateTime: %s)', (json, occurredAt) => {
    expect(readTimes(withoutEventTime(json))).toEqual({ occurredAt, timeSource: 'createTime', ignored: [] })
  })

  it.each(['0', '"0"', '-5', '""', '"then"', '[]', '1.5'])('ignores %s and falls back to the receipt time', (json) => {
    expect(readTimes(withoutEventTime(json))).toEqual({ ...receiptTimeFallback, ignored: ['RoomInfo.CreateTime'] })
  })

  it.each(['0', '"1703589922"', '1703589922780', '"then"'])('ignores the value when EventTime is valid (CreateTime: %s)', (json) => {
    const body = withRawJson(withInfoFields(samples.created, { CreateTime: '@' }), json)
    expect(readTimes(body)).toMatchObject({ occurredAt: '2023-12-26T11:25:22.780Z', timeSource: 'eventTime' })
  })

  it.each([
    ['1703589922', '2023-12-26T11:25:22.000Z'],
    ['"1703589922"', '2023-12-26T11:25:22.000Z'],
    ['1703589922780', '2023-12-26T11:25:22.780Z'],
    ['0', undefined],
    ['"then"', undefined],
  ])('reads %s in a get_room_info response as %s', async (json, createdAt) => {
    const { live } = await startClient([
      (response) => response.end(`{"ActionStatus":"OK","ErrorCode":0,"Response":{"RoomInfo":{"RoomId":"r","CreateTime":${json}}}}`),
    ])
    const result = await live.getRoomInfo({ roomId: 'r' })
    expect(result.outcome === 'ok' && result.room.createdAt).toBe(createdAt)
  })
})

describe('the plausibility check for timestamps', () => {
  it.each([
    ['just over a minute after receipt', String(now + maxVendorClockLeadMs + 1), toIso(now + maxVendorClockLeadMs + 1)],
    ['an hour after receipt', String(now + 3_600_000), toIso(now + 3_600_000)],
    ['a millisecond before 2015', String(Date.parse(earliestPlausibleTime) - 1), '2014-12-31T23:59:59.999Z'],
    ['of 1', '1', '1970-01-01T00:00:01.000Z'],
    ['that is the smallest value read as milliseconds', '100000000000', '1973-03-03T09:46:40.000Z'],
    ['that is the largest value read as seconds', '99999999999', '5138-11-16T09:46:39.000Z'],
    ['that is the largest value read as milliseconds', '99999999999999', '5138-11-16T09:46:39.999Z'],
    ['that is the smallest value read as microseconds', '100000000000000', '1973-03-03T09:46:40.000Z'],
    ['in 2255, as microseconds beyond 2^53', '9007199254740993', '2255-06-05T23:47:34.740Z'],
    ['in 2255, sent as a string', '"9007199254740993"', '2255-06-05T23:47:34.740Z'],
    ['at the end of the year 9999', '"9999-12-31T23:59:59.999Z"', '9999-12-31T23:59:59.999Z'],
    ['whose offset puts it after the year 9999', '"9999-12-31T23:59:59.999-01:00"', '9999-12-31T23:59:59.999Z'],
    ['that overflows to Infinity', `"${'9'.repeat(400)}"`, '9999-12-31T23:59:59.999Z'],
    ['beyond 2^53, with an exponent', '1e20', '9999-12-31T23:59:59.999Z'],
  ])('falls back to the receipt time for a timestamp %s, and keeps the reported time in claimedAt', (_description, json, claimedAt) => {
    for (const sample of allSamples) {
      expect(readTimes(withRawJson(withFields(sample, { EventTime: '@' }), json))).toEqual({
        ...receiptTimeFallback,
        claimedAt,
        ignored: [],
      })
    }
    const created = withFields(JSON.stringify(withInfoFields(samples.created, { CreateTime: '@' })), { EventTime: undefined })
    expect(readTimes(withRawJson(created, json))).toEqual({ ...receiptTimeFallback, claimedAt, ignored: [] })
  })

  it.each([
    ['a minute after receipt', now + maxVendorClockLeadMs],
    ['at the beginning of 2015', Date.parse(earliestPlausibleTime)],
    ['at receipt', now],
  ])('treats an EventTime %s as plausible', (_description, EventTime) => {
    expect(readTimes(withFields(samples.ownerChanged, { EventTime }))).toEqual({
      occurredAt: toIso(EventTime),
      timeSource: 'eventTime',
      ignored: [],
    })
  })

  it('compares the timestamp with the time at which the callback was received', () => {
    const body = withFields(samples.ownerChanged, { EventTime: now })
    expect(readTimes(body, toIso(now - maxVendorClockLeadMs))).toMatchObject({ timeSource: 'eventTime' })
    expect(readTimes(body, toIso(now - maxVendorClockLeadMs - 1))).toMatchObject({ timeSource: 'received', claimedAt: receivedAt })
    expect(readTimes(body, '2026-03-26T17:00:00+01:00')).toMatchObject({ occurredAt: '2026-03-26T16:00:00.000Z', claimedAt: receivedAt })
  })

  it('does not fall back to CreateTime when EventTime is implausible', () => {
    const body = withFields(samples.created, { EventTime: 1 })
    expect(readTimes(body)).toEqual({ ...receiptTimeFallback, claimedAt: '1970-01-01T00:00:01.000Z', ignored: [] })
  })
})

describe('an imported callback without a receipt time', () => {
  const translateImport = (body: object) => translate(body, { receivedFrom: 'import' })

  it('uses the time in its body', () => {
    expect(translateImport(withFields(samples.ownerChanged, { EventTime: now }))).toMatchObject({ fact: { occurredAt: receivedAt } })
    expect(translateImport(withFields(samples.created, { EventTime: 'soon' }))).toMatchObject({ fact: { timeSource: 'createTime' } })
  })

  it.each([undefined, 'soon', 0, 1, now + maxVendorClockLeadMs + 1])('is rejected if its EventTime is %s', (EventTime) => {
    for (const sample of allSamples.slice(1)) {
      expect(translateImport(withFields(sample, { EventTime }))).toEqual({ kind: 'refused', why: expect.stringMatching(/^without a time/) })
    }
  })
})

describe('isPlausibleTime', () => {
  it('accepts timestamps between the start of 2015 and one minute after the callback was received', () => {
    expect(isPlausibleTime(earliestPlausibleTime, receivedAt)).toBe(true)
    expect(isPlausibleTime('2014-12-31T23:59:59.999Z', receivedAt)).toBe(false)
    expect(isPlausibleTime(toIso(now + maxVendorClockLeadMs), receivedAt)).toBe(true)
    expect(isPlausibleTime(toIso(now + maxVendorClockLeadMs + 1), receivedAt)).toBe(false)
    expect(isPlausibleTime('9999-12-31T23:59:59.999Z', receivedAt)).toBe(false)
  })
})
