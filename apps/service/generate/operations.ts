import type { ProblemType } from '#platform'
import type { OperationKind } from '#room'
import { exampleCheckpoint, examplePem, exampleVerifierKey } from './examples.js'

type HeaderName = keyof typeof responseHeaders
interface Details {
  /** Of the operation that a command records. */
  readonly kind?: OperationKind
  /** Status → headers. Default: the one that Nest answers with, and no headers. */
  readonly answers?: { readonly [status: number]: readonly HeaderName[] }
  /** Beside those that many have. */
  readonly problems?: readonly ProblemType[]
  readonly mediaType?: string
  /** What is sent as text: media type → example. */
  readonly texts?: { readonly [mediaType: string]: string }
  /** Headers that Nest does not find in the code. */
  readonly takes?: readonly (keyof typeof requestHeaders)[]
}

const text = { type: 'string' }
export const responseHeaders = {
  ETag: {
    description: "The revision of the room's newest fact, with a suffix while operations are open; of a list, a hash of it.",
    schema: text,
    example: '"4"',
  },
  Location: {
    required: true,
    description: 'Where it is found.',
    schema: text,
    example: '/v1/operations/5b0c2b5e-9f0e-5c56-8f5c-0d8f3a1f7a11',
  },
  'Ledger-Position': { description: 'For `minPosition` of a later read.', schema: text, example: 'cm9vbS1saXZlLTQyQDQ' },
  'Preference-Applied': { description: 'What of `Prefer` was honoured.', schema: text, example: 'wait=10' },
  'Retry-After': { required: true, description: 'Seconds.', schema: { type: 'integer' }, example: 1 },
  'Set-Cookie': {
    required: true,
    description: 'The session, for the browser to keep.',
    schema: text,
    example: 'room-ledger-session=k3J…; Path=/; Max-Age=43200; HttpOnly; SameSite=Strict',
  },
  'WWW-Authenticate': { required: true, description: 'RFC 6750.', schema: text, example: 'Bearer' },
}

export const requestHeaders = {
  'On-Behalf-Of': {
    description:
      'The person behind the credential, which must be allowed to name one. UTF-8, percent-encoded where it is not ASCII; 128 bytes.',
    example: 'nadia@example.org',
  },
  'If-None-Match': { description: 'An `ETag`, or several: 304 when the answer would be the same.', example: '"4"' },
  'Last-Event-ID': {
    description: 'The `id` of the last event that was read. It goes before `lastEventId` and `after`.',
    example: 'AAAAAAAAAAQ',
  },
}

export const tagDescriptions = {
  commands: 'Change rooms. Each command becomes an operation, is sent to the vendor, and answers with that operation.',
  queries: 'What the ledger knows of rooms, their owners and operations: today, at a time, or as it was known at a time.',
  feed: 'Events for other programs, as CloudEvents.',
  webhooks: 'Events that are sent to other programs, instead of their fetching them.',
  audit: 'What proves the record, and shows what in it needs an explanation. Each call is itself recorded.',
  operating: 'For those who run the service.',
  console: 'How a browser signs in.',
  definitions: 'What the addresses in problems and events lead to.',
}

const command: Details = {
  answers: { 200: ['Location', 'Ledger-Position', 'Preference-Applied'], 202: ['Location', 'Ledger-Position', 'Preference-Applied'] },
  problems: [
    'room-not-at-vendor',
    'room-id-taken',
    'room-record-deleted',
    'vendor-not-permitted',
    'vendor-refused',
    'not-as-requested',
    'precondition-failed',
    'idempotency-key-reused',
    'vendor-refused-parameters',
    'vendor-throttled',
    'vendor-configuration',
    'vendor-refused-unknown',
    'vendor-unclear',
    'accepted-but-not-done',
    'vendor-away',
  ],
}
/** A look at the vendor that changes nothing there. */
const look: readonly ProblemType[] = [
  'vendor-refused-parameters',
  'vendor-throttled',
  'vendor-configuration',
  'vendor-refused-unknown',
  'vendor-unclear',
  'vendor-away',
]
const notFound: Details = { problems: ['not-found'] }
const asOf: Details = { problems: ['not-found', 'room-not-known-at'] }
const place: readonly ProblemType[] = ['cursor-of-another-ledger', 'cursor-not-in-ledger']
/** Open, unless METRICS_SCOPE or DOCS_SCOPE closes it. */
const closable: readonly ProblemType[] = ['unauthorized', 'forbidden', 'too-many-requests']
const tree: readonly ProblemType[] = ['ledger-inconsistent', 'not-caught-up']

/** What the code does not say by its types, by operation. The end-to-end tests hold every answer against it. */
export const operationDetails: { readonly [operationId: string]: Details } = {
  createRoom: { ...command, kind: 'create-room' },
  updateRoom: { ...command, kind: 'update-room' },
  changeOwner: { ...command, kind: 'change-owner' },
  destroyRoom: { ...command, kind: 'destroy-room' },
  listRooms: { answers: { 200: ['ETag'], 304: ['ETag'] }, takes: ['If-None-Match'] },
  getRoom: { ...asOf, answers: { 200: ['ETag', 'Ledger-Position'], 304: ['ETag', 'Ledger-Position'] }, takes: ['If-None-Match'] },
  getRoomHistory: asOf,
  getRoomOwners: asOf,
  getOperation: { ...notFound, answers: { 200: ['Ledger-Position'] } },
  listEvents: { problems: place },
  streamEvents: {
    problems: place,
    takes: ['Last-Event-ID'],
    texts: {
      'text/event-stream':
        'id: AAAAAAAAAAQ\nevent: room-ledger.OwnerChanged\ndata: {"specversion":"1.0","type":"room-ledger.OwnerChanged"}\n\n',
    },
  },
  registerConsumer: { answers: { 200: [], 201: ['Location'] }, problems: ['consumer-exists', 'too-many-consumers', ...place] },
  readConsumerEvents: { problems: place },
  acknowledgeEvents: { problems: ['ack-backwards', 'ack-beyond-delivery', ...place] },
  seekConsumer: { problems: place },
  setWebhook: {
    answers: { 200: [], 201: ['Location'] },
    problems: ['webhook-exists', 'address-not-allowed', 'too-many-consumers', 'not-caught-up', ...place],
  },
  seekWebhook: { problems: place },
  skipEvent: { problems: place },
  listAnomalies: notFound,
  reviewAnomaly: { problems: ['not-found', 'not-caught-up'] },
  reviewAnomalies: { problems: ['not-found', 'not-caught-up'] },
  listBroadcasts: { texts: { 'text/csv': 'roomId,life,roomName,status\r\nmorning-show,3,Morning show,ended\r\n' } },
  listAccesses: { texts: { 'text/csv': 'at,by,byKind\r\n2026-03-26T17:29:16.000Z,dashboard,apiKey\r\n' } },
  getRecordedEvent: { problems: ['not-found', 'not-caught-up'] },
  getLatestCheckpoint: { problems: tree, texts: { 'text/plain': exampleCheckpoint } },
  proveInclusion: { problems: ['not-found', ...tree] },
  proveConsistency: { problems: tree },
  getPublicKey: {
    texts: {
      'application/x-pem-file': examplePem,
      'text/plain': `${exampleVerifierKey}\n`,
    },
  },
  exportEvents: {
    problems: ['not-found', ...tree],
    texts: {
      'application/x-ndjson': '{"roomLedgerExport":1,"filtered":false,"filter":{}}\n',
      'text/csv': 'recordedAt,occurredAt,type,roomId\r\n',
    },
  },
  getVerifyProgram: { texts: { 'text/javascript': "import { createHash } from 'node:crypto'\n" } },
  getVerifyPage: { texts: { 'text/html': '<!doctype html><html lang="en">…</html>' } },
  getReport: { problems: ['not-found', 'room-not-known-at', ...tree], texts: { 'text/html': '<!doctype html><html lang="en">…</html>' } },
  replayCallback: { problems: ['not-found', 'still-not-recognised'] },
  eraseAccount: { answers: { 200: [], 202: [] }, problems: ['account-in-use', 'not-caught-up'] },
  getErasure: notFound,
  decideDrift: { problems: ['drift-not-held'] },
  listVendorRooms: { problems: look },
  reconcileRoom: {
    answers: { 200: ['ETag', 'Ledger-Position'] },
    problems: ['not-found', 'room-not-at-vendor', 'vendor-not-permitted', ...look],
  },
  receiveCallback: {
    answers: { 200: ['Ledger-Position'] },
    problems: [
      'unauthorized',
      'forbidden',
      'payload-too-large',
      'unsupported-media-type',
      'too-many-requests',
      'store-unavailable',
      'forward-target-unreachable',
      'forward-target-timeout',
    ],
  },
  signIn: { answers: { 200: ['Set-Cookie'] }, problems: ['unauthorized', 'forbidden', 'too-many-requests', 'issuer-unavailable'] },
  signOut: { answers: { 204: ['Set-Cookie'] }, problems: ['forbidden'] },
  getReadiness: { problems: ['not-ready'] },
  getMetrics: {
    problems: closable,
    texts: { 'text/plain': '# TYPE http_requests_total counter\nhttp_requests_total{method="GET",route="/v1/rooms",status="200"} 1\n' },
  },
  getFeedDescription: { problems: closable, texts: { 'application/yaml': 'asyncapi: 3.0.0\n' } },
  listSchemas: { problems: closable },
  getSchema: { problems: ['not-found', ...closable], mediaType: 'application/schema+json' },
  getProblemType: { ...notFound, texts: { 'text/html': '<!doctype html><html lang="en">…</html>' } },
}
