import { createHash } from 'node:crypto'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { translateToFact } from './support/callback.js'
import * as samples from './support/samples.js'

const { withFields } = samples
const { id, callback } = translateToFact(samples.ownerChanged)
/** Reverses the key order at every depth. */
const reverseKeys = (value: unknown): unknown =>
  Array.isArray(value)
    ? value.map(reverseKeys)
    : typeof value === 'object' && value !== null
      ? Object.fromEntries(
          Object.entries(value)
            .toReversed()
            .map(([key, inner]) => [key, reverseKeys(inner)]),
        )
      : value
const escapeLetters = (text: string): string => text.replace(/[a-zé/]/g, (char) => `\\u${char.charCodeAt(0).toString(16).padStart(4, '0')}`)

describe('the event ID of a callback', () => {
  it('is the same fixed value for every delivery of a callback', () => {
    expect(
      translateToFact(samples.ownerChanged, { receivedAt: '2030-01-01T00:00:00Z', receivedFrom: '203.0.113.9', clientIp: '::1' }).id,
    ).toBe(id)
    expect(translateToFact(samples.ownerChanged, { body: Buffer.from(samples.ownerChanged) }).id).toBe(id)
    expect(id).toBe('92baf148-a318-5ef9-9794-265dd8228f10')
    expect(callback.contentSha256).toBe('ae5b77176c99b25c0747abe6251201271596905d8f5c622403d99a6a5c86fc16')
  })

  it.each([
    ['keys in another order', JSON.stringify(reverseKeys(JSON.parse(samples.ownerChanged)))],
    ['indentation', JSON.stringify(JSON.parse(samples.ownerChanged), null, 2)],
    ['a trailing line break', `${samples.ownerChanged}\n`],
    ['a byte order mark', `\uFEFF${samples.ownerChanged}`],
    ['escapes', samples.ownerChanged.replaceAll('user', String.raw`\u0075ser`).replace('"RoomId"', String.raw`"\u0052oomId"`)],
    ['an exponent', samples.ownerChanged.replace('1703589922780', '1.70358992278e12')],
  ])('is unchanged if the body is reserialized with %s', (_description, body) => {
    const reserialized = translateToFact(body)
    expect(reserialized.callback.bodySha256).not.toBe(callback.bodySha256)
    expect(reserialized.id).toBe(id)
    expect(reserialized.callback.contentSha256).toBe(callback.contentSha256)
  })

  it('is the same for escaped and unescaped characters, including in a __proto__ key', () => {
    const body = withFields(samples.metadataSet, { Metadata: [{ Key: 'é/', Value: 'é' }] })
    const text = JSON.stringify(body).replace('"EventTime"', '"__proto__":{"b":[1,{"d":2,"c":3}],"a":1},"EventTime"')
    const escapedText = text
      .replace(/é/g, String.raw`\u00e9`)
      .replace('{"d":2,"c":3}', '{"c":3,"d":2}')
      .replace('__proto__', String.raw`\u005f_proto__`)
    expect(escapedText).not.toBe(text)
    expect(translateToFact(escapedText).id).toBe(translateToFact(text).id)
    expect(translateToFact(text.replace('"c":3', '"c":4')).id).not.toBe(translateToFact(text).id)
    expect(translateToFact(text.replace('"__proto__":', '"__proto_":')).id).not.toBe(translateToFact(text).id)
  })

  it('differs for another application or different content', () => {
    expect(translateToFact(samples.ownerChanged, { sdkAppId: 1400000001 }).id).not.toBe(id)
    expect(translateToFact(withFields(samples.ownerChanged, {})).id).toBe(id)
    expect(translateToFact(withFields(samples.ownerChanged, { Extra: 1 })).id).not.toBe(id)
    expect(translateToFact(withFields(samples.ownerChanged, { Extra: 1 })).id).not.toBe(
      translateToFact(withFields(samples.ownerChanged, { Extra: '1' })).id,
    )
    expect(translateToFact(withFields(samples.ownerChanged, { Extra: [1, 2] })).id).not.toBe(
      translateToFact(withFields(samples.ownerChanged, { Extra: [2, 1] })).id,
    )
    expect(translateToFact(withFields(samples.ownerChanged, { Extra: null })).id).not.toBe(id)
    expect(translateToFact(withFields(samples.ownerChanged, { EventTime: 1703589922781 })).id).not.toBe(id)
    expect(translateToFact(samples.created.replace('1703589922780', '1e400')).id).not.toBe(
      translateToFact(samples.created.replace('1703589922780', 'null')).id,
    )
  })

  it('does not depend on whether the EventTime is plausible', () => {
    const early = translateToFact(samples.ownerChanged, { receivedAt: '2023-12-26T10:25:22.780Z' })
    expect(early).toMatchObject({ id, timeSource: 'received', occurredAt: '2023-12-26T10:25:22.780Z' })
  })

  it('does not depend on key order or indentation', async () => {
    const anyObject = fc.dictionary(fc.string({ unit: 'grapheme' }), fc.jsonValue({ maxDepth: 4 }))
    await fc.assert(
      fc.property(anyObject, fc.constantFrom(undefined, 1, '\t'), (extra, indent) => {
        const body = withFields(samples.ownerChanged, { Extra: extra })
        const reserializedBody = JSON.stringify(reverseKeys(body), null, indent)
        expect(translateToFact(reserializedBody).id).toBe(translateToFact(body).id)
      }),
      { numRuns: 500 },
    )
  })

  it('is unchanged by Unicode escapes in a value', () => {
    const body = JSON.stringify(withFields(samples.updated, { Extra: 'écrit/ici' }))
    expect(translateToFact(body.replace('écrit/ici', escapeLetters('écrit/ici'))).id).toBe(translateToFact(body).id)
  })
})

const bodyWithNestedTime = withFields(JSON.stringify(samples.withInfoFields(samples.created, { EventTime: 1703589922999 })), {
  EventTime: undefined,
})

describe('the legacy event ID of a callback', () => {
  const getLegacyId = (body: string | object) => translateToFact(body).formerId?.()

  it('depends on the exact bytes of the body', () => {
    expect(getLegacyId(samples.ownerChanged)).toBe('e718f19a-d68b-5784-be43-0fce05080490')
    expect(getLegacyId(`${samples.ownerChanged}\n`)).not.toBe('e718f19a-d68b-5784-be43-0fce05080490')
  })

  // A legacy ID depends on the exact bytes, so these bodies must not be reformatted.
  it.each([
    ['at top level', samples.created, '87c7178d-a843-5c3b-8020-40690d9c8a9e'],
    ['inside RoomInfo', bodyWithNestedTime, '278bdc47-27cf-50d6-b041-7aacecfcc890'],
    ['in both places', samples.withInfoFields(samples.created, { EventTime: 1703589922999 }), '0dff8dfa-a2b0-5102-a0af-41228bda0680'],
    ['omitted', withFields(samples.created, { EventTime: undefined }), 'c729b3eb-215f-503d-aad1-f011915d6aec'],
    ['set to null', withFields(samples.created, { EventTime: null }), 'd8f6f684-bd24-5807-aaea-92365958d255'],
    ['in seconds', withFields(samples.ownerChanged, { EventTime: 1795906202 }), '93649b9c-2148-5608-9d9a-276ec818ed78'],
    ['next to a number beyond 2^53', samples.destroyed, '79d20b11-e2a0-5cfb-ab51-bf8b22b38934'],
  ])('matches the known value for a callback with EventTime %s', (_description, body, expectedId) => {
    expect(getLegacyId(body)).toBe(expectedId)
  })
})

it("computes a callback's content hash from its canonical JSON", () => {
  const body = '{"b":1,"CallbackCommand":"Live.CallbackAfterChangeOwner","RoomId":"r","CurrentOwner_Account":"é"}'
  const canonical = '{"CallbackCommand":"Live.CallbackAfterChangeOwner","CurrentOwner_Account":"é","RoomId":"r","b":1}'
  expect(translateToFact(body).callback.contentSha256).toBe(createHash('sha256').update(canonical).digest('hex'))
})
