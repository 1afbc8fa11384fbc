import { describe, expect, it } from 'vitest'
import {
  byteLength,
  classifyErrorCode,
  fitsByteLimit,
  vendorLimits,
  getProblemTypeForVendorCode,
  getRemedyForVendorCode,
} from '#live-engine'
import { problemTypes, type ProblemType } from '#platform'

describe('the table of vendor error codes', () => {
  // The rows of the vendor's table of Live engine codes (https://trtc.io/document/60027, and https://trtc.io/document/63401 for 100026).
  it('classifies every documented Live engine code', () => {
    const table =
      '100001-100013 100015-100020 100026 100102 100200-100206 100210 100211 100251 100300-100302 100400-100405 100411-100421 100500-100504'
    const codes = table.split(' ').flatMap((range) => {
      const [first, last = first] = range.split('-').map(Number)
      return Array.from({ length: last! - first! + 1 }, (_, n) => first! + n)
    })
    expect(codes.filter((code) => classifyErrorCode(code) === 'unlisted')).toEqual([])
  })

  it.each([
    ['ok', [0]],
    ['retry', [100001, 60008, 60013, 60014, 70169, 70500]],
    ['throttled', [60007, 60011, 60018, 60019, 100012, 100405, 100413, 70050]],
    ['resign', [70001]],
    ['configuration', [60006, 60010, 60020, 60026, 70003, 70009, 70013, 70014, 70051, 100007, 100013]],
    ['refused', [60009, 70107, 70402, 100002, 100003, 100004, 100006, 100010, 100011, 100016, 100020, 100026, 100500]],
    ['refused', [100005, 100008, 100009, 100015, 100102, 100206, 100251, 100302, 100404, 100421, 100504]],
    ['ambiguous', [60004, 60005]],
    ['unlisted', [-1, 1, 10010, 60999, 70999, 100014, 100999, 109999, 123456]],
  ])('assigns the expected error codes to the "%s" category', (expected, codes) => {
    for (const code of codes) {
      expect([code, classifyErrorCode(code)]).toEqual([code, expected])
    }
  })

  it.each([
    [[100002, 70402, 70107, 100009, 100015, 100026], 'vendor-refused-parameters', 422],
    [[100003, 100010, 100011], 'room-id-taken', 409],
    [[100004], 'room-not-at-vendor', 404],
    [[100006], 'vendor-not-permitted', 409],
    [[60007, 60011, 100012, 70050], 'vendor-throttled', 429],
    [[60006, 60009, 60010, 60026, 70001, 70009, 60004, 100007, 100013], 'vendor-configuration', 502],
    [[100008, 100016], 'vendor-refused', 409],
    [[100001, 60008, 70500], 'vendor-unclear', 502],
    [[12345, 10010, -1, 100999], 'vendor-refused-unknown', 502],
  ])('maps %j to the problem type %s', (codes, type, status) => {
    for (const code of codes) {
      expect(getProblemTypeForVendorCode(code).type).toBe(type)
    }
    expect(problemTypes[type as ProblemType].status).toBe(status)
  })

  it('provides instructions for fixing every configuration error', () => {
    const allCodes = [...Array(11_000).keys()].map((n) => 60_000 + n).concat([...Array(1000).keys()].map((n) => 100_000 + n))
    const configurationCodes = allCodes.filter((code) => getProblemTypeForVendorCode(code).type === 'vendor-configuration')
    expect(configurationCodes.length).toBeGreaterThan(20)
    for (const code of configurationCodes) {
      expect([code, getRemedyForVendorCode(code)]).toEqual([code, expect.any(String)])
    }
    expect(getRemedyForVendorCode(100004)).toBeUndefined()
    expect(getRemedyForVendorCode(60026)).toContain('LIVE_BASE_URL')
    expect(getRemedyForVendorCode(60010)).toContain('LIVE_ADMIN_ACCOUNT')
    expect(getRemedyForVendorCode(70009)).toContain('LIVE_SECRET_KEY')
  })

  it('gives a retry delay for throttling errors', () => {
    expect(getProblemTypeForVendorCode(60007).retryAfter).toBe(1)
    expect(getProblemTypeForVendorCode(70050).retryAfter).toBe(60)
  })
})

describe("the check for the vendor's length limits", () => {
  it('counts bytes, not characters', () => {
    expect(byteLength('é')).toBe(2)
    expect(fitsByteLimit('a'.repeat(48), vendorLimits.roomIdBytes)).toBe(true)
    expect(fitsByteLimit(`${'a'.repeat(47)}é`, vendorLimits.roomIdBytes)).toBe(false)
  })
})
