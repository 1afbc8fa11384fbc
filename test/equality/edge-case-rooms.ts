import type { JsonObject } from '#store'
import {
  createdFact,
  destroyedFact,
  createHistoryFact,
  createdFactWithCoarseTime,
  renamedFact,
  observedFact,
} from '../../libs/store/test/projections/history.js'
import type { ProjectionInputEvent } from '../../libs/store/test/projections/projection-runner.js'

/** An edge case that the random generator is unlikely to produce. */
export interface EdgeCaseRoom {
  readonly what: string
  /** Defaults to a generated ID. */
  readonly id?: string
  readonly events: readonly ProjectionInputEvent[]
  /** Repeats every append with the same event IDs and expected revision, like a retry after a lost response. */
  readonly appendedTwice?: boolean
  /**
   * Deletes the stream on the server after `after` events. If `seen` is true, the projection has processed those events by then.
   * Otherwise, it has processed none of them. The embedded store does not support deletion.
   */
  readonly removed?: { readonly after: number; readonly how: 'deleted' | 'tombstoned'; readonly seen: boolean }
}

/** Builds a room life that includes many kinds of facts and the request that created it. */
const createLife = (metadata: JsonObject = {}): ProjectionInputEvent[] => [
  createHistoryFact(
    0,
    'RoomCreationRequested',
    { operationId: 'o1', parameters: {}, requestedBy: { kind: 'apiKey', id: 'k' }, reason: 'why' },
    metadata,
  ),
  createHistoryFact(100, 'RoomCreated', { owner: 'ann', info: { roomName: 'First' } }, { operationId: 'o1', ...metadata }),
  createHistoryFact(200, 'RoomMetadataSet', { entries: { level: '1', theme: 'dark' } }, metadata),
  createHistoryFact(150, 'RoomUpdated', { info: { roomName: 'late', notice: 'n' } }, metadata),
  createHistoryFact(300, 'RoomAdminsChanged', { change: 'add', admins: ['ben', 'carla'] }, metadata),
  createHistoryFact(400, 'OwnerChanged', { from: 'ann', to: 'ben' }, metadata),
  createHistoryFact(500, 'RoomDestroyed', { cause: 'DestroyByUser', lastInfo: { roomName: 'Last' } }, metadata),
  createHistoryFact(600, 'RoomUpdated', { info: { roomName: 'too late' } }, metadata),
]

/** The vendor limits room IDs to 48 bytes. Every character except control characters is accepted. */
const unusualRoomIds: readonly string[] = [
  'a/b/../c',
  'with blanks, and  two',
  ' blank first and last ',
  `"double" 'single' \`back\``,
  'back\\slash\\u0041\\n',
  'Zoë-管理员-комната',
  '😀👩‍👩‍👧‍👦',
  '\u202eright to left',
  'separators\u2028and\u2029',
  'at@sign 3@room-1',
  '-begins-with-dashes--',
  '$begins with a dollar',
  '%2F%00?query&x=1#hash',
  '__proto__',
  'constructor',
  '007',
  '0',
  'a,b;c:d|e{f}[g]<h>',
  'r'.repeat(48),
  '间'.repeat(16),
  '😀'.repeat(12),
]

const createCallbackMetadata = (bodySha256: string): JsonObject => ({
  callback: {
    command: 'Live.CallbackAfterUpdateRoomInfo',
    receivedFrom: '10.0.0.1',
    bodySha256,
    body: `{"CallbackCommand":"${bodySha256}"}`,
  },
})
const repeatedFact = renamedFact(200, 'same')
const callbackFact = createHistoryFact(300, 'RoomUpdated', { info: { notice: 'said twice' } }, createCallbackMetadata('ab'))

export const edgeCaseRooms: readonly EdgeCaseRoom[] = [
  {
    what: 'more lives than the state retains, each with a late fact',
    events: Array.from({ length: 12 }, (_, n) => [
      createdFact(n * 100, { roomName: `life ${n}` }),
      destroyedFact(n * 100 + 50),
      renamedFact(n * 100 + 20, 'late'),
    ]).flat(),
  },
  {
    what: 'lives whose destroy was lost',
    events: Array.from({ length: 12 }, (_, n) => createdFact(n * 100, { roomName: `superseded ${n}` })),
  },
  {
    what: 'more pending requests than the state retains',
    events: [
      ...Array.from({ length: 80 }, (_, n) =>
        createHistoryFact(n, 'OwnerChangeRequested', { operationId: `o${n}`, parameters: {}, requestedBy: { kind: 'oidc', id: 'x' } }),
      ),
      ...Array.from({ length: 80 }, (_, n) =>
        createHistoryFact(100 + n, 'OwnerChanged', { from: 'a', to: `p${n}` }, { operationId: `o${n}` }),
      ),
    ],
  },
  {
    what: 'more metadata keys than the state retains',
    events: Array.from({ length: 20 }, (_, n) =>
      createHistoryFact(n, 'RoomMetadataSet', {
        entries: Object.fromEntries(Array.from({ length: 30 }, (_x, k) => [`k${n}-${k}`, `${k}`])),
      }),
    ),
  },
  {
    what: 'deleting keys that never existed',
    events: Array.from({ length: 20 }, (_, n) =>
      createHistoryFact(n, 'RoomMetadataDeleted', { keys: Array.from({ length: 10 }, (_x, k) => `k${n}-${k}`) }),
    ),
  },
  {
    what: 'a room ID reused within a second',
    events: [
      createdFact(0),
      createdFactWithCoarseTime(1_000),
      destroyedFact(1_400),
      createdFactWithCoarseTime(1_000, { roomName: 'again' }),
      destroyedFact(1_900),
      observedFact(1_950, 'ben'),
    ],
  },
  ...unusualRoomIds.map((id) => ({ what: `the room ID ${JSON.stringify(id)}`, id, events: createLife() })),
  {
    what: 'a fact repeated with a different ID',
    events: [createdFact(0), repeatedFact, repeatedFact, renamedFact(250, 'other'), repeatedFact, destroyedFact(300), destroyedFact(300)],
  },
  { what: 'a whole life repeated with different IDs', events: [...createLife(), ...createLife()] },
  {
    what: 'a callback repeated with a different ID',
    events: [createdFact(0), callbackFact, callbackFact, renamedFact(400, 'next'), callbackFact],
  },
  {
    what: 'a callback redelivered with the same ID',
    events: [createdFact(0), callbackFact, renamedFact(400, 'next')],
    appendedTwice: true,
  },
  {
    what: 'correlation and causation',
    events: createLife({ $correlationId: '7b0c6c1e-5b0e-4c52-9d7c-0f3c0f6f0001', $causationId: '7b0c6c1e-5b0e-4c52-9d7c-0f3c0f6f0002' }),
  },
  { what: 'a correlation ID that is not a UUID', events: createLife({ $correlationId: 'operation "1"\\ 管理员', $causationId: '' }) },
  { what: 'a causation ID without a correlation ID', events: createLife({ $causationId: 'o1' }) },
  { what: 'a stream deleted after it was processed', events: createLife(), removed: { after: 8, how: 'deleted', seen: true } },
  {
    what: 'a stream deleted after it was processed, then appended to',
    events: [...createLife(), ...createLife()],
    removed: { after: 8, how: 'deleted', seen: true },
  },
  { what: 'a stream tombstoned after it was processed', events: createLife(), removed: { after: 8, how: 'tombstoned', seen: true } },
  { what: 'a stream deleted before it was processed', events: createLife(), removed: { after: 8, how: 'deleted', seen: false } },
  {
    what: 'a stream deleted before it was processed, then appended to',
    events: [...createLife(), ...createLife()],
    removed: { after: 8, how: 'deleted', seen: false },
  },
  { what: 'a stream tombstoned before it was processed', events: createLife(), removed: { after: 8, how: 'tombstoned', seen: false } },
]
