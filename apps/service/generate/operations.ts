import type { ProblemType } from '#platform'
import type { OperationKind } from '#room'
import { exampleCheckpoint, examplePem, exampleVerifierKey } from './examples.js'

type HeaderName = keyof typeof responseHeaders
interface OperationDetails {
  /** The kind of operation that the command records. */
  readonly kind?: OperationKind
  /** The response headers by success status. Default: the status that Nest responds with, and no headers. */
  readonly responses?: { readonly [status: number]: readonly HeaderName[] }
  /** The named schema of each status whose body is more specific than the handler's type. */
  readonly schemaNames?: { readonly [status: number]: string }
  /** Additional problem types that this endpoint can return, besides the common ones. */
  readonly problems?: readonly ProblemType[]
  readonly mediaType?: string
  /** Examples of non-JSON responses, by media type. */
  readonly textExamples?: { readonly [mediaType: string]: string }
  /** Request headers that Nest cannot infer from the code. */
  readonly extraHeaders?: readonly (keyof typeof requestHeaders)[]
}

const text = { type: 'string' }
export const responseHeaders = {
  ETag: {
    description: 'For a room, the revision of its latest fact, with a suffix while operations are open. For a list, a hash of its content.',
    schema: text,
    example: '"4"',
  },
  Location: {
    required: true,
    description: 'The URL of the resource.',
    schema: text,
    example: '/v1/operations/5b0c2b5e-9f0e-5c56-8f5c-0d8f3a1f7a11',
  },
  'Ledger-Position': {
    description: 'Pass this value as `minPosition` to a later read, so that the read includes this write.',
    schema: text,
    example: 'cm9vbS1saXZlLTQyQDQ',
  },
  'Ledger-Expired-Before': {
    description: 'Present if the request covers time that retention has emptied. Data from before this time may be missing.',
    schema: text,
    example: '2025-12-26T17:29:16.000Z',
  },
  'Ledger-Coverage-Gaps': {
    description: 'The number of coverage gaps in the requested period, if there are any. Callbacks may have been missed during them.',
    schema: { type: 'integer' },
    example: 1,
  },
  'Ledger-Brief-Restarts': {
    description: 'How many of the coverage gaps are brief restarts that do not contain `at`.',
    schema: { type: 'integer' },
    example: 1,
  },
  'Ledger-Resolved-Gaps': {
    description: 'The number of coverage gaps in the requested period that an administrator has resolved, if there are any.',
    schema: { type: 'integer' },
    example: 1,
  },
  'Ledger-Coverage-Period': {
    description:
      'The period whose gaps were counted, as `from/to`. Pass both to `GET /v1/coverage`, except for `..`, which is an open end.',
    schema: { type: 'string' },
  },
  'Ledger-Covered-Since': {
    description: 'When coverage was first recorded, if `from` or `at` is earlier.',
    schema: text,
    example: '2025-12-26T17:29:16.000Z',
  },
  'Preference-Applied': { description: 'The preferences in `Prefer` that were honored.', schema: text, example: 'wait=10' },
  'Retry-After': { required: true, description: 'The number of seconds to wait before retrying.', schema: { type: 'integer' }, example: 1 },
  'Set-Cookie': {
    required: true,
    description: 'The session cookie.',
    schema: text,
    example: 'room-ledger-session=k3J…; Path=/; Max-Age=43200; HttpOnly; SameSite=Strict',
  },
  'WWW-Authenticate': { required: true, description: 'A Bearer challenge (RFC 6750).', schema: text, example: 'Bearer' },
}

/** These headers are optional, so they have no examples. Swagger UI would send an example as if the user had entered it. */
export const requestHeaders = {
  'On-Behalf-Of': {
    description:
      'The person on whose behalf the request is made. The credential must be allowed to act for others. At most 128 bytes of UTF-8, with `%` and non-ASCII characters percent-encoded.',
  },
  'If-None-Match': { description: 'One or more ETags. The response is 304 if one of them is still current.' },
  'Last-Event-ID': { description: 'The `id` of the last event received. Takes precedence over `lastEventId` and `after`.' },
}

export const tagDescriptions = {
  commands:
    'Create, change, and destroy rooms. Each command is recorded as an operation and sent to the vendor. The response is that operation.',
  queries: 'Read rooms, their owners, and operations: now, at a past time, or as they were known at a past time.',
  feed: 'Read events from your own services, as CloudEvents.',
  webhooks: 'Have events pushed to your own services instead of polling for them.',
  audit: 'Verify the record and review anomalies. These requests are themselves recorded in the access log.',
  operating: 'Monitor and administer the service.',
  console: 'Sign in to the console from a browser.',
  definitions: 'The problem types and event schemas that responses link to.',
}

const command: OperationDetails = {
  responses: { 200: ['Location', 'Ledger-Position', 'Preference-Applied'], 202: ['Location', 'Ledger-Position', 'Preference-Applied'] },
  problems: [
    'room-not-at-vendor',
    'room-id-taken',
    'room-record-deleted',
    'vendor-not-permitted',
    'vendor-refused',
    'not-as-requested',
    'operation-removed',
    'retry-outdated',
    'precondition-failed',
    'not-caught-up',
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
/** The problem types that can result from a read-only call to the vendor API. */
const vendorReadProblems: readonly ProblemType[] = [
  'vendor-refused-parameters',
  'vendor-throttled',
  'vendor-configuration',
  'vendor-refused-unknown',
  'vendor-unclear',
  'vendor-away',
]
const notFound: OperationDetails = { problems: ['not-found'] }
const asOf: OperationDetails = { problems: ['not-found', 'room-not-known-at'] }
const ownerChanges: OperationDetails = {
  textExamples: { 'text/csv': 'at,roomId,roomName,life,from,to\r\n2026-03-26T17:29:16.000Z,live-42,Evening show,1,alice,bob\r\n' },
}
const broadcastList = { textExamples: { 'text/csv': 'roomId,life,roomName,status\r\nmorning-show,3,Morning show,ended\r\n' } }
const operationList: OperationDetails = {
  textExamples: {
    'text/csv': 'requestedAt,roomId,roomName,owner,kind\r\n2026-03-26T17:29:16.000Z,live-42,Evening show,alice,destroy-room\r\n',
  },
}
const cursorProblems: readonly ProblemType[] = ['cursor-of-another-ledger', 'cursor-not-in-ledger']
/** These endpoints are public unless METRICS_SCOPE or DOCS_SCOPE restricts them. */
const optionalAuthProblems: readonly ProblemType[] = ['unauthorized', 'forbidden', 'too-many-requests']
const merkleTreeProblems: readonly ProblemType[] = ['ledger-inconsistent']

/** The details that cannot be derived from types, by operation ID. The end-to-end tests validate every response against the result. */
export const operationDetails: { readonly [operationId: string]: OperationDetails } = {
  createRoom: { ...command, kind: 'create-room' },
  updateRoom: { ...command, kind: 'update-room' },
  changeOwner: { ...command, kind: 'change-owner' },
  destroyRoom: { ...command, kind: 'destroy-room' },
  listRooms: { responses: { 200: ['ETag'], 304: ['ETag'] }, extraHeaders: ['If-None-Match'] },
  getRoom: { ...asOf, responses: { 200: ['ETag', 'Ledger-Position'], 304: ['ETag', 'Ledger-Position'] }, extraHeaders: ['If-None-Match'] },
  getRoomHistory: asOf,
  getRoomOwners: asOf,
  listOnAir: asOf,
  listOperations: operationList,
  listRoomOperations: operationList,
  listAuditOperations: operationList,
  getOperation: { ...notFound, responses: { 200: ['Ledger-Position'] } },
  listEvents: { problems: cursorProblems },
  getFeedStatus: { problems: ['not-caught-up'] },
  streamEvents: {
    problems: cursorProblems,
    extraHeaders: ['Last-Event-ID'],
    textExamples: {
      'text/event-stream':
        'id: AAAAAAAAAAQ\nevent: room-ledger.OwnerChanged\ndata: {"specversion":"1.0","type":"room-ledger.OwnerChanged"}\n\n',
    },
  },
  registerConsumer: { responses: { 200: [], 201: ['Location'] }, problems: ['consumer-exists', 'too-many-consumers', ...cursorProblems] },
  readConsumerEvents: { problems: cursorProblems },
  acknowledgeEvents: { problems: ['ack-backwards', 'ack-beyond-delivery', ...cursorProblems] },
  seekConsumer: { problems: cursorProblems },
  setWebhook: {
    responses: { 200: [], 201: ['Location'] },
    problems: ['webhook-exists', 'address-not-allowed', 'too-many-consumers', ...cursorProblems],
  },
  moveWebhook: { problems: ['address-not-allowed'] },
  seekWebhook: { problems: cursorProblems },
  skipEvent: { problems: cursorProblems },
  listAnomalies: { ...notFound, textExamples: { 'text/csv': 'knownAt,kind,roomId\r\n2026-03-26T17:29:16.000Z,owner-gap,live-42\r\n' } },
  reviewAnomaly: notFound,
  reviewAnomalies: notFound,
  listBroadcasts: broadcastList,
  listAuditBroadcasts: broadcastList,
  sumBroadcasts: { textExamples: { 'text/csv': 'key,broadcasts,seconds\r\nmaya,3,22800\r\n' } },
  listAccesses: { textExamples: { 'text/csv': 'at,by,byKind\r\n2026-03-26T17:29:16.000Z,dashboard,apiKey\r\n' } },
  listOwnerChanges: ownerChanges,
  listAuditOwnerChanges: ownerChanges,
  listActivity: { textExamples: { 'text/csv': 'at,roomId,type\r\n2026-03-26T17:29:16.000Z,live-42,OwnerChangeRequested\r\n' } },
  getEvidence: { problems: ['not-found', ...merkleTreeProblems], textExamples: { 'application/zip': 'PK…' } },
  getRecordedEvent: notFound,
  getLatestCheckpoint: { problems: merkleTreeProblems, textExamples: { 'text/plain': exampleCheckpoint } },
  acknowledgeRestore: { problems: ['nothing-to-acknowledge', ...merkleTreeProblems] },
  proveInclusion: { problems: ['not-found', ...merkleTreeProblems] },
  proveConsistency: { problems: merkleTreeProblems },
  getPublicKey: {
    textExamples: {
      'application/x-pem-file': examplePem,
      'text/plain': `${exampleVerifierKey}\n`,
    },
  },
  exportEvents: {
    problems: ['not-found', ...merkleTreeProblems],
    textExamples: {
      'application/x-ndjson': '{"roomLedgerExport":1,"filtered":false,"filter":{}}\n',
      'text/csv': 'recordedAt,occurredAt,type,roomId\r\n',
    },
  },
  getVerifyProgram: { textExamples: { 'text/javascript': "import { createHash } from 'node:crypto'\n" } },
  getVerifyPage: { textExamples: { 'text/html': '<!doctype html><html lang="en">…</html>' } },
  getReport: {
    problems: ['not-found', 'room-not-known-at', ...merkleTreeProblems],
    textExamples: { 'text/html': '<!doctype html><html lang="en">…</html>' },
  },
  replayCallback: { problems: ['not-found', 'still-not-recognised'] },
  eraseAccount: {
    responses: { 200: [], 202: ['Location', 'Preference-Applied'] },
    problems: ['account-in-use', 'mentions-undecided', 'legal-hold', 'decisions-unconfirmed'],
  },
  eraseAccounts: { textExamples: { 'application/x-ndjson': '{"done":0}\n{"done":1,"results":[{"refused":"admin-account"}]}\n' } },
  placeLegalHold: { responses: { 200: [], 201: [] }, schemaNames: { 201: 'LegalHold' }, problems: ['erasure-running'] },
  releaseLegalHold: notFound,
  getErasure: notFound,
  resolveCoverageGaps: { problems: ['no-gap-to-resolve'] },
  declareInstanceGone: { problems: ['not-found', 'instance-reporting'] },
  decideDrift: { problems: ['drift-not-held'] },
  listVendorRooms: { problems: vendorReadProblems },
  reconcileRoom: {
    responses: { 200: ['ETag', 'Ledger-Position'] },
    problems: ['not-found', 'room-not-at-vendor', 'vendor-not-permitted', ...vendorReadProblems],
  },
  receiveCallback: {
    responses: { 200: ['Ledger-Position'] },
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
  signIn: { responses: { 200: ['Set-Cookie'] }, problems: ['unauthorized', 'forbidden', 'too-many-requests', 'issuer-unavailable'] },
  signOut: { responses: { 204: ['Set-Cookie'] }, problems: ['forbidden', 'store-unavailable'] },
  getCallbackHealth: { problems: ['not-ready'] },
  getReadiness: { problems: ['not-ready'] },
  getMetrics: {
    problems: optionalAuthProblems,
    textExamples: {
      'text/plain': '# TYPE http_requests_total counter\nhttp_requests_total{method="GET",route="/v1/rooms",status="200"} 1\n',
    },
  },
  getFeedDescription: { problems: optionalAuthProblems, textExamples: { 'application/yaml': 'asyncapi: 3.0.0\n' } },
  listSchemas: { problems: optionalAuthProblems },
  getSchema: { problems: ['not-found', ...optionalAuthProblems], mediaType: 'application/schema+json' },
  getProblemType: { ...notFound, textExamples: { 'text/html': '<!doctype html><html lang="en">…</html>' } },
}
