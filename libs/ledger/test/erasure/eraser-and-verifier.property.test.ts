// The verifier has its own rule for what an erasure may do. These tests keep the eraser within it.
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { encryptCursor } from '#store'
import { scaleCaseCount, testSeed } from '../../../../test/support/runner/random-cases.js'
import { append, hashContent } from '../../../audit/test/export/support/changed-past.js'
import { compareEvents } from '../../../audit/test/export/support/whole-export.js'
import { createEraser } from '../../src/erasure/eraser.js'

const expectNoAlarm = async (earlier, accounts: readonly string[], options = {}) => {
  let events = earlier
  for (const [index, account] of accounts.entries()) {
    const erasureId = `erasure-${index}`
    const eraser = createEraser({ erasureId, account, alias: `erased:${index + 1}`, mentions: 'replace', ...options })
    const replacements = new Map()
    for (const stream of Map.groupBy(events, (event) => event.stream).values()) {
      for (const { before, after } of await eraser.eraseIn(stream)) {
        replacements.set(before, after)
      }
    }
    const remains = [...replacements.values()].map(hashContent)
    const rewritten = events.map((event) => replacements.get(event) ?? event)
    events = append(rewritten, 'erasures', 'SubjectErased', { erasureId }, { remains })
  }
  const verdict = await compareEvents(earlier, events)
  expect(verdict.findings.map(({ message }) => message)).toEqual([])
  return verdict.earlier.erasures
}

const accounts = ['ann', 'ann_b', 'bob', '1', '10086', 'a b', 'siti@example.org', '+62812', '张三', 'o"neil', 'erased', '50%']
const escapeAll = (text: string): string => text.replace(/./g, (each) => `\\u${each.charCodeAt(0).toString(16).padStart(4, '0')}`)
const spellings = [String, String, encodeURIComponent, (text) => encodeURIComponent(encodeURIComponent(text)), escapeAll]
const wrappers = [
  String,
  (text) => `https://cdn.test/${text}?q=${text.replaceAll(' ', '+')}`,
  (text) => `https://${text}/a.png`,
  (text) => JSON.stringify({ [text]: [text, 10086, -1.5, JSON.stringify({ id: 1, text })] }).replaceAll('/', '\\/'),
]
const anyText = (people) => {
  const mention = fc.tuple(fc.constantFrom(...people), fc.constantFrom(...spellings)).map(([account, spell]) => spell(account))
  const filler = fc.constantFrom(' ', '_', '.', '/', ':', '-', '%20', '\\n', '\\', '%', 'x', '的', '10.1.0.2', 'erased:9 ')
  const parts = fc.array(fc.oneof(mention, filler), { maxLength: 8 })
  return fc.tuple(parts, fc.constantFrom(...wrappers)).map(([words, wrap]) => wrap(words.join('')))
}

it('accepts every spelling of a replaced mention', { timeout: 300_000 }, async () => {
  const anyCase = fc.shuffledSubarray(accounts, { minLength: 1, maxLength: 3 }).chain((people) =>
    fc.record({
      people: fc.constant(people),
      admins: fc.subarray(people),
      texts: fc.array(anyText(people), { minLength: 1, maxLength: 3 }),
    }),
  )
  const property = fc.property(anyCase, async ({ people, admins, texts }) => {
    const entries = Object.fromEntries(people.map((account, index) => [`${account}=score`, String(index + 2)]))
    const events = [
      ['RoomMetadataSet', { entries }],
      ...texts.map((notice) => ['RoomUpdated', { info: { notice } }]),
      ['RoomAdminsChanged', { change: 'add', admins }],
    ].reduce((all, [type, data]) => append(all, 'room-r', type, { roomId: 'r', ...data }), [])
    await expectNoAlarm(events, people)
  })
  await fc.assert(property, { numRuns: scaleCaseCount(2_000), seed: testSeed })
})

it.each([1, 2, 3])('accepts the erasure of a mention that is encoded %i times', async (layers) => {
  const mention = Array.from({ length: layers }).reduce((text) => encodeURIComponent(text), 'siti@example.org')
  const events = append([], 'room-r', 'RoomUpdated', { roomId: 'r', info: { notice: `https://cdn.test/?next=${mention}` } })
  expect(await expectNoAlarm(events, ['siti@example.org'])).toMatchObject([{ people: ['siti@example.org'] }])
})

it.each(['%\\u00311', '%%320', '\\u002520', '\\u005cn', '%ff%\\u00320', '%E7%9A%\\u00384'])(
  'accepts the erasure of a mention after %j, a separator whose escape is partly escaped again',
  async (separator) => {
    const events = append([], 'room-r', 'RoomUpdated', { roomId: 'r', info: { notice: `${separator}+62812` } })
    expect(await expectNoAlarm(events, ['+62812'])).toMatchObject([{ people: ['+62812'] }])
  },
)

it('accepts a long text that repeats two accounts', async () => {
  const events = append([], 'room-r', 'RoomUpdated', { roomId: 'r', info: { notice: 'ann bob '.repeat(500) } })
  expect(await expectNoAlarm(events, ['ann', 'bob'])).toMatchObject([{ people: ['ann'] }, { people: ['bob'] }])
})

it("accepts changes to holds, cursors, responses, and another program's events", async () => {
  const requestedBy = { kind: 'apiKey', id: 'desk' }
  const callback = { command: 'Gift', body: '{"RoomId":"live_ann","EventTime":17}', bodySha256: '', request: { query: '', headers: {} } }
  const cursor = encryptCursor('7@live_ann')
  const events = [
    ['room-other', 'Invoice', { customer: 'ann' }],
    ['legalHolds', 'LegalHoldReleased', { account: 'ann', reason: 'Withdrawn', requestedBy }],
    ['room-live_ann', 'SubjectErased', { erasureId: 'earlier', cursors: [cursor] }],
    ['callbackKept-Gift', 'CallbackKept', { command: 'Gift', response: { status: 200, body: 'ann' } }, { callback }],
    ['auditAccess', 'AuditAccessed', { route: '/v1/rooms/{roomId}', path: '/v1/rooms/live_ann', query: { cursor, ann: '' }, requestedBy }],
  ].reduce((all, event) => append(all, ...event), [])
  const erasures = await expectNoAlarm(events.with(0, { ...events[0], foreign: 'the event type is unknown' }), ['ann'])
  expect(erasures).toMatchObject([{ placeholder: 'erased:1', people: ['ann'], events: 5 }])
})

it('lists one erasure for a person who signed in, and was searched for by name and by ID', async () => {
  const events = [
    [{ person: 'Lee' }, { kind: 'apiKey', id: 'desk' }],
    [{ person: 'staff-7' }, { kind: 'apiKey', id: 'desk' }],
    [{}, { kind: 'oidc', id: 'staff-7', name: 'Lee' }],
  ].reduce((all, [query, requestedBy]) => append(all, 'auditAccess', 'AuditAccessed', { route: '/', path: '/', query, requestedBy }), [])
  expect(await expectNoAlarm(events, ['staff-7'], { requesterNames: new Set(['Lee']) })).toMatchObject([
    { people: ['Lee', 'staff-7'], events: 3 },
  ])
})

it('lists an erasure once if a later one changed every event that has its placeholder', async () => {
  const callback = { command: 'Gift', body: '{"Operator_Account":"ann"}', bodySha256: '', receivedFrom: '::1' }
  const gifts = append([], 'callbackKept-Gift', 'CallbackKept', { command: 'Gift' }, { callback })
  const events = append(gifts, 'room-r', 'OwnerChanged', { roomId: 'r', from: 'ann', to: 'bob' })
  expect(await expectNoAlarm(events, ['ann', 'bob'])).toMatchObject([
    { people: ['ann'], events: 2 },
    { people: ['bob'], events: 1 },
  ])
})
