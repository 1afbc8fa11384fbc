import type { JsonObject } from '#store'
import { createdFact, destroyedFact, createHistoryFact, createdFactWithCoarseTime, renamedFact, observedFact } from './history.js'
import type { ProjectionInputEvent } from './projection-runner.js'

/** The events of one room, with malicious content that a remote user could supply. */
export interface HostileCase {
  readonly what: string
  readonly events: readonly ProjectionInputEvent[]
}

const controlCharacters = Array.from({ length: 32 }, (_, code) => String.fromCharCode(code)).join('')
/** Literal backslashes followed by letters, which look like JSON escape sequences but are not. */
const lookalikes = '\\n \\u000a \\\\u0000 \\\\\\n \\" \\\\" \\u2028 %0A %25 \\'
const markerCharacters = '\uffff \uffffn \uffffu000a \uffffffff \uffffx \ufffe \ufffd'
export const problematicCharacters: Readonly<Record<string, string>> = {
  'a line feed': '\n',
  'a NUL': '\0',
  'all control characters': `a${controlCharacters}b\u007f\u0085`,
  'line and paragraph separators': 'a\u2028b\u2029c',
  'strings that look like escape sequences': lookalikes,
  'real escape sequences next to lookalikes': `\n\\n\0\\u0000\\\n\\\\\0"\n"\t\\`,
  'the internal marker character U+FFFF': markerCharacters,
  'all problematic characters together': `${controlCharacters}${lookalikes}\u2028${markerCharacters}\n${lookalikes}${markerCharacters}\0`,
  'half surrogate pairs': 'a\ud83d b\ude00 \ude00\ud83d',
  'emoji and characters outside the BMP': '😀👩‍👩‍👧‍👦𝒳\u{10ffff}\ue000\u202e\u200d\ufeff',
  'an empty string': '',
  'only whitespace': ' \u00a0\u3000',
}

/** Names that have a special meaning to JavaScript or to the projections' own encoding of field names. */
const reservedNames = [
  '__proto__',
  'constructor',
  'toString',
  'hasOwnProperty',
  'prototype',
  'valueOf',
  'toJSON',
  'length',
  '',
  '0',
  '7',
  '-1',
  '1e3',
  '4294967295',
  'admin.x',
  'metadata.x',
  'admins',
  '$init',
  'u0000',
]
const toJsonObject = (pairs: readonly (readonly [string, string])[]): JsonObject => Object.fromEntries(pairs)
const createEvidence = (body: string): JsonObject => ({ callback: { command: 'c', body } })

/** Builds a room's events so that `text` appears repeatedly in every name and value that a remote user controls. */
const createLifeWithText = (text: string): ProjectionInputEvent[] => {
  const actor = { actor: { kind: 'account', id: text }, ...createEvidence(JSON.stringify({ [text]: text }, null, 2)) }
  const requestFields = { requestedBy: { kind: 'apiKey', id: 'k', onBehalfOf: text }, reason: text }
  return [
    createHistoryFact(1, 'RoomCreationRequested', { operationId: 'op-1', parameters: {}, ...requestFields }),
    createHistoryFact(2, 'OwnerChangeRequested', { operationId: 'op-2', parameters: { newOwner: text }, ...requestFields }),
    createHistoryFact(10, 'RoomCreated', { owner: text, info: { roomName: text, notice: text } }, { operationId: 'op-1', ...actor }),
    createHistoryFact(20, 'RoomMetadataSet', { entries: { [text]: text, plain: text, [`${text}!`]: 'x' } }, actor),
    createHistoryFact(21, 'RoomMetadataSet', { entries: { [text]: 'after', plain: 'after' } }),
    createHistoryFact(22, 'RoomMetadataSet', { entries: { [text]: text } }, actor),
    createHistoryFact(30, 'RoomMetadataDeleted', { keys: [text, `${text}!`, 'never'] }),
    createHistoryFact(40, 'RoomAdminsChanged', { change: 'add', admins: [text, `${text}2`, 'bob'] }, actor),
    createHistoryFact(41, 'RoomAdminsChanged', { change: 'delete', admins: [text] }),
    createHistoryFact(50, 'OwnerChanged', { from: text, to: `${text}3` }, { operationId: 'op-2', ...actor }),
    createHistoryFact(35, 'RoomMetadataSet', { entries: { [text]: `${text}late` } }),
    createdFactWithCoarseTime(45, { roomName: `${text}4` }),
    observedFact(60, text, { roomName: text, notice: `${text}5` }),
    destroyedFact(70, text, { roomName: `${text}6`, owner: text, viewCount: 1 }),
    createHistoryFact(80, 'RoomMetadataSet', { entries: { [text]: text } }),
    createdFact(75, { notice: text }, text),
    createHistoryFact(90, 'RoomUpdated', { info: { roomName: 'end' } }),
  ]
}

const createNames = (count: number, prefix: string): string[] => Array.from({ length: count }, (_, i) => `${prefix}${i}`)
const createNestedJson = (depth: number): JsonObject => JSON.parse(`${'{"a":['.repeat(depth)}1${']}'.repeat(depth)}`) as JsonObject

export const hostileCases: readonly HostileCase[] = [
  ...Object.entries(problematicCharacters).map(([what, text]) => ({ what, events: createLifeWithText(text) })),
  ...reservedNames.map((name) => ({ what: `the name ${JSON.stringify(name)}`, events: createLifeWithText(name) })),
  {
    what: 'reserved names all together',
    events: [
      createdFact(1),
      createHistoryFact(2, 'RoomMetadataSet', { entries: toJsonObject(reservedNames.map((name) => [name, name])) }),
      createHistoryFact(3, 'RoomAdminsChanged', { change: 'add', admins: reservedNames.filter((name) => name !== '') }),
      createHistoryFact(4, 'RoomMetadataSet', { entries: toJsonObject(reservedNames.toReversed().map((name) => [name, 'again'])) }),
      createHistoryFact(5, 'RoomMetadataDeleted', { keys: reservedNames }),
    ],
  },
  {
    what: 'unusual numbers',
    events: [0, -0, Infinity, 1e308, 5e-324, 1e21, 1e-7, 2 ** 53 + 1, 0.1 + 0.2, -1.5].flatMap((number, i) => [
      createHistoryFact(i * 2, 'RoomUpdated', { info: { maxMemberCount: Number.isFinite(number) ? number : null, category: [number, i] } }),
      createHistoryFact(i * 2 + 1, 'RoomUpdated', { info: { maxMemberCount: 1 } }),
    ]),
  },
  {
    what: 'deeply nested JSON in unknown fields',
    events: [
      createHistoryFact(1, 'RoomCreated', { owner: 'ann', info: {}, unknown: createNestedJson(30) }, { unknown: createNestedJson(30) }),
      createHistoryFact(2, 'RoomUpdated', { info: { roomName: 'B' } }, createEvidence(JSON.stringify(createNestedJson(1000)))),
    ],
  },
  {
    what: 'very long values',
    events: [
      createdFact(1, { notice: 'n'.repeat(250_000) }),
      createHistoryFact(
        2,
        'RoomUpdated',
        { info: { notice: '\\"\n\0\u2028'.repeat(8_000) } },
        createEvidence('{\n"a":"\\n"\n}'.repeat(20_000)),
      ),
      createHistoryFact(3, 'RoomMetadataSet', { entries: { [`k${'\n'.repeat(20_000)}`]: 'v' } }),
      createHistoryFact(4, 'RoomMetadataSet', { entries: { [`k${'\n'.repeat(20_000)}`]: '\0'.repeat(20_000) } }),
      renamedFact(5, 'end'),
    ],
  },
  {
    what: '10,000 keys in one callback',
    events: [
      createdFact(1, { roomName: 'A' }),
      createHistoryFact(2, 'RoomMetadataSet', { entries: toJsonObject(createNames(10_000, 'k').map((key) => [key, 'v'])) }),
      createHistoryFact(3, 'RoomMetadataSet', { entries: toJsonObject(createNames(10_000, 'k').map((key) => [key, 'w'])) }),
      createHistoryFact(4, 'RoomMetadataDeleted', { keys: createNames(10_000, 'k') }),
      createHistoryFact(1, 'RoomMetadataDeleted', { keys: createNames(10_000, 'k') }),
      createHistoryFact(5, 'RoomUpdated', { info: { roomName: 'B' } }),
    ],
  },
  {
    what: '10,000 keys with control characters in one callback',
    events: [
      createdFact(1, { roomName: 'A' }),
      createHistoryFact(2, 'RoomMetadataSet', { entries: toJsonObject(createNames(10_000, '\n').map((key) => [key, '\0'])) }),
      createHistoryFact(3, 'RoomMetadataSet', { entries: toJsonObject(createNames(10_000, '\n').map((key) => [key, '\t'])) }),
      renamedFact(5, 'B'),
    ],
  },
  {
    what: '10,000 admins in one callback',
    events: [
      createdFact(1, { roomName: 'A' }),
      createHistoryFact(5, 'RoomAdminsChanged', { change: 'add', admins: createNames(10_000, 'a') }),
      createHistoryFact(3, 'RoomAdminsChanged', { change: 'delete', admins: createNames(10_000, 'a') }),
      createHistoryFact(7, 'RoomAdminsChanged', { change: 'delete', admins: createNames(10_000, 'a') }),
      renamedFact(8, 'B'),
    ],
  },
]
