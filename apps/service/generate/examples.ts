import type { JsonSchema } from './response-schemas.js'

const time = '2026-03-26T17:29:16.000Z'
const earlierTime = '2026-03-26T17:00:00.000Z'
const sha256 = '8d1f2f1f0a3c5bb0…'
const hash = 'PZ2K8c1mH0f0sJ9yY3oQ1S8cKqkqk0m0m0xk5m8m2hQ='
const origin = 'room-ledger.local/1400000001'
export const exampleCheckpoint = `${origin}\n5\n${hash}\n\n— ${origin} 7pR0…\n`
export const examplePem = '-----BEGIN PUBLIC KEY-----\nMCowBQYDK2VwAyEA…\n-----END PUBLIC KEY-----\n'
export const exampleVerifierKey = `${origin}+ee947434+AQ…`
const eventId = '0d1f0f7e-2f0c-5a0b-9c0e-6a6f2a0b7c55'

/**
 * Example values by field name or by `Type.field`. The first value that fits the schema is used. Together they tell one story, in which
 * room `live-42` is transferred from alice to bob.
 */
const values: Readonly<Record<string, readonly unknown[]>> = {
  'Access.call': ['GET /v1/audit/anomalies'],
  'Access.status': [null],
  'Actor.id': ['alice'],
  'CallbackEvidence.body': ['{"CallbackCommand":"Live.CallbackAfterNews","RoomId":"live-42"}'],
  'Change.after': ['bob'],
  'Change.before': ['alice'],
  'Change.field': ['owner'],
  'CloudEvent.data': [{ roomId: 'live-42', from: 'alice', to: 'bob' }],
  'CloudEvent.id': [eventId],
  'CloudEvent.type': ['room-ledger.OwnerChanged'],
  'Consumer.from': ['start'],
  'ConsumerBody.from': ['start'],
  'CoverageGap.from': [earlierTime],
  'CoverageGap.to': [time],
  'DeclareCoverageGapBody.from': [earlierTime],
  'DeclareCoverageGapBody.reason': ['The vendor reported a callback incident'],
  'DeclareCoverageGapBody.to': [time],
  'DeclaredGap.from': [earlierTime],
  'DeclaredGap.to': [time],
  'DriftReport.decision': [null],
  'DriftReport.hold': [null],
  'ResolveCoverageGapsBody.from': [earlierTime],
  'ResolveCoverageGapsBody.reason': ["The backend's log was imported"],
  'ResolveCoverageGapsBody.to': [time],
  'Operation.parameters': [{ newOwner: 'bob' }],
  'Operation.vendor': [{ requestId: 'Id-7a1f', errorCode: 0, errorInfo: '' }],
  'SeekBody.to': ['start'],
  callback: ['7@room-live-42'],
  next: [null],
  'SetWebhookAnswer.from': ['start'],
  'SetWebhookAnswer.why': [null],
  'Webhook.from': ['start'],
  'Webhook.why': [null],
  'WebhookBody.from': ['start'],
  'WebhookHeadersBody.headers': [{ Authorization: 'Bearer TOKEN' }],
  'ServiceStatus.version': ['1.0.0'],
  'ServiceStatus.nodeVersion': ['v26.15.1'],
  'ServiceStatus.checklist': [[{ id: 'reason-required', ok: true }]],
  'ProblemTypesItem.status': [404],
  'ProblemTypesItem.type': ['/problems/not-found'],
  'getProblemType.status': [404],
  'getProblemType.type': ['/problems/not-found'],
  'CheckpointsPage.path': ['/verify.mjs'],
  'SchemasItem.id': ['https://ledger.example.org/schemas/OwnerChanged/1'],
  'SchemasItem.version': ['1'],
  'SessionState.version': ['1.0.0'],
  account: ['bob'],
  address: ['https://ledger.example.org/callbacks/live'],
  admins: [['carol']],
  adoptedAt: ['2026-03-01T00:00:00.000Z'],
  afterDestroy: [false],
  answer: ['204'],
  authid: ['alice'],
  authtype: ['app_user'],
  bodySha256: [sha256],
  category: [[7]],
  cause: [null],
  checkpoint: [exampleCheckpoint],
  command: ['Live.CallbackAfterChangeOwner'],
  cursor: ['AAAAAAAAAAQ'],
  cut: [false],
  headerNames: [['authorization']],
  keyRemoved: [false],
  removedKeys: [[]],
  absentUsers: [[]],
  dataschema: ['https://ledger.example.org/schemas/OwnerChanged/1'],
  delivered: ['AAAAAAAAAAQ'],
  destroyCause: [null],
  destroyedAt: [null],
  eventId: [eventId],
  eventIds: [[eventId]],
  expected: ['alice'],
  found: ['dora'],
  from: ['alice', 4],
  fromRoot: [hash],
  leafHash: [hash],
  proof: [[hash]],
  root: [hash],
  toRoot: [hash],
  gaps: [[]],
  head: ['1042'],
  id: ['dashboard'],
  keyId: ['ee947434'],
  kind: ['change-owner', 'apiKey'],
  lag: [0],
  late: [false],
  lines: [['{"body":{"CallbackCommand":"Live.CallbackAfterChangeOwner"}}']],
  meaning: ['The requested resource or path does not exist.'],
  method: ['GET'],
  name: ['warehouse'],
  neverReceived: [[]],
  newOwner: ['bob'],
  nextCursor: [null],
  note: [exampleCheckpoint],
  oldestWaiting: [null],
  operationId: ['5b0c2b5e-9f0e-5c56-8f5c-0d8f3a1f7a11'],
  origin: ['created', 'callback'],
  owner: ['bob'],
  partitionkey: ['live-42'],
  path: ['/v1/audit/anomalies'],
  pem: [examplePem],
  pendingOperations: [[]],
  publicUrl: ['https://ledger.example.org'],
  position: ['cm9vbS1saXZlLTQyQDQ'],
  reason: ['Handed over for the evening'],
  receivedFrom: ['203.0.113.7'],
  refusals: [[]],
  requestId: ['req-1'],
  'CallbackReport.results': [{ recorded: 1042, duplicate: 3 }],
  revision: [4],
  roomId: ['live-42'],
  roomName: ['Evening show'],
  route: ['/v1/audit/anomalies'],
  scopes: [['rooms:read', 'rooms:command']],
  seatTemplate: ['VideoDynamicGrid9Seats'],
  sha256: [sha256],
  sender: ['203.0.113.7'],
  size: [5],
  source: ['/sdk-apps/1400000001', 'callback'],
  state: ['running'],
  stateReason: [''],
  statement: [null],
  statistics: [null],
  statisticsSource: [null],
  status: ['ok', 'confirmed', 'active', 200],
  subject: ['live-42'],
  title: ['Not found'],
  to: ['bob', 5],
  type: ['OwnerChanged'],
  types: [['OwnerChanged']],
  until: [null],
  url: ['https://example.com/events'],
  vkey: [exampleVerifierKey],
  waiting: [[]],
  waitingRooms: [[]],
  why: ['the command is not known'],
}

/** These optional fields appear only on request, so most responses never have them. */
const omittedFields = ['Operation.owner', 'Operation.roomName']

/** Builds an example that is valid for the schema. An optional property is included only if it has an example value. */
export const buildExample = (schema: JsonSchema, named: Readonly<Record<string, JsonSchema>>, name = '', owner = ''): unknown => {
  const example = [...(values[`${owner}.${name}`] ?? []), ...(values[name] ?? [])].find((value) => fits(value, schema))
  if (example !== undefined) {
    return example
  }
  const { $ref, type, items, properties = {}, required = [], enum: enumValues, format } = schema
  if (typeof $ref === 'string') {
    const target = $ref.split('/').at(-1)!
    return buildExample(named[target]!, named, name, target)
  }
  const variants = getVariants(schema)
  if (variants) {
    return buildExample(
      variants.find((variant) => variant['type'] !== 'null')!,
      named,
      name,
      owner,
    )
  }
  if (Array.isArray(enumValues)) {
    return enumValues[0]
  }
  switch ([type].flat()[0]) {
    case 'object':
      return Object.fromEntries(
        Object.entries(properties as Record<string, JsonSchema>)
          .filter(([key]) => (required as string[]).includes(key) || (key in values && !omittedFields.includes(`${owner}.${key}`)))
          .map(([key, property]) => [key, buildExample(property, named, key, owner)]),
      )
    case 'array':
      return Object.keys(items as object).length === 0 ? [] : [buildExample(items as JsonSchema, named, name, owner)]
    case 'integer':
    case 'number':
      return 1
    case 'boolean':
      return true
    case 'string':
      return format === 'date-time' ? time : name
    default:
      return null
  }
}

const getVariants = ({ anyOf, oneOf }: JsonSchema) => (anyOf ?? oneOf) as readonly JsonSchema[] | undefined

const fits = (value: unknown, schema: JsonSchema): boolean => {
  const { type, enum: enumValues, $ref } = schema
  const variants = getVariants(schema)
  if (variants) {
    return variants.some((variant) => fits(value, variant))
  }
  if (Array.isArray(enumValues)) {
    return enumValues.includes(value)
  }
  const kind = value === null ? 'null' : Array.isArray(value) ? 'array' : typeof value === 'number' ? 'integer' : typeof value
  return $ref === undefined ? [type].flat().includes(kind) : kind === 'object'
}
