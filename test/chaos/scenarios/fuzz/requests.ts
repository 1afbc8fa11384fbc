import { readFileSync } from 'node:fs'
import { mutate, corruptJson, type RandomChooser } from './junk.js'
import type { RawRequest } from './raw-http.js'

type Route = readonly [method: string, path: string, body?: (choose: RandomChooser, roomId: string) => object, query?: readonly string[]]

const generateRoomInfo = ({ below }: RandomChooser): object => ({
  roomName: `Name ${below(50)}`,
  maxMemberCount: 10,
  category: [1],
  isPublicVisible: true,
})

const pageQueries = [
  'limit=2',
  'limit=0',
  'limit=501',
  'limit=1e3',
  'cursor=abc',
  'cursor=W10',
  'cursor=WyIxIl0',
  'minPosition=AAAA',
  'minPosition=',
]
const listQueries = [
  'status=active',
  'owner=anna',
  'category=1',
  'category=-0',
  'activityStatus=99999999999',
  'isPublicVisible=maybe',
  'updatedSince=2026-02-30T00:00:00Z',
  'updatedSince=9999-12-31T23:59:60Z',
  'since=-271821-04-20T00:00:00Z',
  'q=%25_%27%22',
  'q=%F0%9F%92%A9',
  'sort=-updatedAt',
  'sort=constructor',
]
const timeQueries = ['at=2026-01-01T00:00:00Z', 'at=2999-01-01T00:00:00Z', 'knownAt=now', 'knownAt=9999-12-31T23:59:59-01:00', 'at=']
const historyQueries = [
  'order=desc',
  'types=RoomCreated,OwnerChanged',
  'types=toString',
  'from=2026-01-01T00:00:00%2B14:00',
  'to=x',
  'include=operations',
]

const feedQueries = [
  'after=start',
  'after=now',
  'after=x',
  'after=c3RhcnQ',
  'types=OwnerChanged',
  'types=toString',
  'wait=0',
  'wait=-1',
  'roomId=x',
]
const auditQueries = [
  'size=0',
  'size=1',
  'size=1e9',
  'from=1&to=2',
  'from=2&to=1',
  'eventId=x',
  'format=vkey',
  'format=csv',
  'lateMs=-1',
  'kind=owner-gap',
]

/** Routes and their inputs. The list omits endless streams, erasures, and webhooks, which would send requests to other hosts. */
const listedRoutes: readonly Route[] = [
  [
    'POST',
    '/v1/rooms',
    (choose, roomId) => ({ roomId, seatTemplate: 'Karaoke', owner: 'anna', reason: 'fuzz', ...generateRoomInfo(choose) }),
  ],
  ['PATCH', '/v1/rooms/{roomId}', (choose) => ({ reason: 'fuzz', ...generateRoomInfo(choose) })],
  ['PUT', '/v1/rooms/{roomId}/owner', ({ below }) => ({ newOwner: `owner-${below(10)}` })],
  ['DELETE', '/v1/rooms/{roomId}', undefined, ['reason=because', 'reason=', `reason=${'x'.repeat(501)}`, 'force=1']],
  ['GET', '/v1/rooms', undefined, [...pageQueries, ...listQueries]],
  ['GET', '/v1/rooms/{roomId}', undefined, [...pageQueries, ...timeQueries]],
  ['GET', '/v1/rooms/{roomId}/history', undefined, [...pageQueries, ...historyQueries, ...timeQueries]],
  ['GET', '/v1/rooms/{roomId}/owners', undefined, [...pageQueries, ...timeQueries]],
  ['GET', '/v1/rooms/{roomId}/operations', undefined, pageQueries],
  ['GET', '/v1/operations', undefined, [...pageQueries, ...listQueries, 'requestedBy=all', 'roomId=x']],
  ['GET', '/v1/operations/{roomId}'],
  ['GET', '/v1/operations/00000000-0000-7000-8000-000000000000'],
  ['GET', '/v1/search', undefined, ['q=a', 'q=%25', 'q=', `q=${'x'.repeat(201)}`, 'q=a&limit=0']],
  ['GET', '/v1/accounts/anna/ownerships', undefined, [...pageQueries, ...timeQueries]],
  ['POST', '/v1/rooms/{roomId}/reconcile'],
  ['GET', '/v1/drift'],
  ['POST', '/v1/drift'],
  ['GET', '/v1/projections'],
  ['GET', '/v1/quarantine', undefined, pageQueries],
  ['POST', '/v1/quarantine/{roomId}/replay'],
  ['GET', '/v1/events', undefined, [...pageQueries, ...feedQueries]],
  ['PUT', '/v1/consumers/{roomId}', ({ below }) => ({ from: ['start', 'now', 'x'][below(3)] })],
  ['GET', '/v1/consumers/{roomId}'],
  ['GET', '/v1/consumers/{roomId}/events', undefined, [...pageQueries, ...feedQueries]],
  ['POST', '/v1/consumers/{roomId}/ack', () => ({ cursor: 'start' })],
  ['DELETE', '/v1/consumers/{roomId}'],
  ['GET', '/v1/consumers', undefined, pageQueries],
  ['GET', '/v1/audit/checkpoints', undefined, pageQueries],
  ['GET', '/v1/audit/proofs/inclusion', undefined, auditQueries],
  ['GET', '/v1/audit/proofs/consistency', undefined, auditQueries],
  ['GET', '/v1/audit/public-key', undefined, auditQueries],
  ['GET', '/v1/audit/public-keys'],
  ['GET', '/v1/audit/restores'],
  ['POST', '/v1/audit/restores', () => ({ reason: 'disk failure' })],
  ['GET', '/v1/audit/report', undefined, ['roomId=x', 'roomId=']],
  ['GET', '/v1/audit/anomalies', undefined, [...pageQueries, ...auditQueries]],
  ['GET', '/v1/audit/owner-changes', undefined, [...pageQueries, ...auditQueries]],
  ['GET', '/v1/audit/operations', undefined, [...pageQueries, ...auditQueries]],
  ['GET', '/v1/audit/activity', undefined, ['person=anna', 'person=', ...pageQueries]],
  ['GET', '/v1/audit/access-log', undefined, pageQueries],
  ['GET', '/schemas/OwnerChanged/1'],
  ['GET', '/schemas/{roomId}/1'],
  ['GET', '/health/live'],
  ['GET', '/health/ready'],
  ['GET', '/health/callbacks'],
  ['GET', '/metrics'],
  ['GET', '/problems/not-found'],
  ['GET', '/nothing/here'],
]

interface OpenApiOperation {
  readonly tags?: readonly string[]
  readonly requestBody?: { readonly content: { readonly 'application/json'?: { readonly example: object } } }
}
const { paths } = JSON.parse(readFileSync(new URL('../../../../docs/openapi.json', import.meta.url), 'utf8')) as {
  readonly paths: Readonly<Record<string, Readonly<Record<string, OpenApiOperation>>>>
}
/** All other commands and queries, with their examples from the OpenAPI description. New routes are therefore fuzzed automatically. */
const discoveredRoutes = Object.entries(paths).flatMap(([pattern, operations]) =>
  Object.entries(operations).flatMap(([name, { tags, requestBody }]): Route[] => {
    const [method, path] = [name.toUpperCase(), pattern.replaceAll(/\{\w+\}/g, '{roomId}')]
    const isListed = listedRoutes.some((route) => route[0] === method && route[1] === path)
    if (isListed || !tags?.some((tag) => tag === 'commands' || tag === 'queries')) {
      return []
    }
    const example = requestBody?.content['application/json']?.example
    return [[method, path, example && (() => example), method === 'GET' ? pageQueries : []]]
  }),
)
const routes = [...listedRoutes, ...discoveredRoutes]

const methods = ['GET', 'POST', 'PUT', 'PATCH', 'DELETE', 'HEAD', 'OPTIONS', 'TRACE', 'PROPFIND', 'QUERY']

/** Unusual IDs, exactly as they appear in the path. The last one exceeds every ID length limit. */
const oddIds = [
  '%00',
  '%2e%2e',
  '..',
  '%2F..%2F',
  '%ff',
  '%',
  '%zz',
  '%C0%80',
  'a%0d%0aX-Y:1',
  '%F0%9F%92%A9',
  '__proto__',
  'constructor',
  ';x',
  ' ',
  '%20',
  '%252e',
  '%EF%BB%BF',
  'a'.repeat(49),
  'b'.repeat(600),
  'c'.repeat(5000),
]

const oddHeaders: readonly (readonly [string, string])[] = [
  ['Idempotency-Key', ''],
  ['Idempotency-Key', 'two words'],
  ['Idempotency-Key', 'x'.repeat(256)],
  ['Idempotency-Key', '\xff\xfe'],
  ['If-Match', '*'],
  ['If-Match', '"0", "1"'],
  ['If-Match', 'W/"3"'],
  ['If-Match', '"99999999999999999999"'],
  ['If-Match', '"""'],
  ['If-None-Match', '*'],
  ['Prefer', 'wait=0'],
  ['Prefer', 'wait=-1'],
  ['Prefer', 'wait=1e9'],
  ['Prefer', 'wait='],
  ['Prefer', 'respond-async, wait="0"'],
  ['On-Behalf-Of', 'somebody'],
  ['On-Behalf-Of', 'x'.repeat(129)],
  ['Accept', 'text/html;q=0'],
  ['Accept-Encoding', 'gzip, *;q=0'],
  ['Range', 'bytes=0-0,-1'],
  ['Expect', '100-continue'],
  ['Origin', 'https://evil.example'],
  ['X-Forwarded-For', '1.2.3.4, %0a'],
  ['X-Request-Id', 'a\tb'],
  ['X-HTTP-Method-Override', 'DELETE'],
  ['Content-Encoding', 'gzip'],
  ['Upgrade', 'websocket'],
  ['Cookie', '__proto__=1'],
  ['Last-Event-ID', '-1'],
  ['constructor', 'x'],
  ['__proto__', 'x'],
]

/** Headers that make the server close the connection or make the start of the next request ambiguous. */
const breakingHeaders: readonly (readonly [string, string])[] = [
  ['Content-Length', '-1'],
  ['Content-Length', '1, 2'],
  ['Transfer-Encoding', 'gzip'],
  ['Transfer-Encoding', 'chunked, identity'],
  ['Bad Name', 'x'],
  ['X-Null', 'a\0b'],
  ['X-Large', 'x'.repeat(17_000)],
  ['Host', 'a\r\nHost: b'],
  ['Connection', 'close'],
]

/** Generates an API request that usually has one defect, and sometimes none. */
export const generateFuzzedRequest = (
  choose: RandomChooser,
  junk: readonly string[],
  roomIds: readonly string[],
  credential: string,
): RawRequest => {
  const { pick, chance, below } = choose
  const [routeMethod, pattern, makeBody, queries = []] = pick(routes)
  const roomId = pick(roomIds)
  const method = chance(0.93) ? routeMethod : pick(methods)
  const path = generatePath(choose, pattern.replace('{roomId}', chance(0.85) ? encodeURIComponent(roomId) : pick(oddIds)))
  const query = generateQuery(choose, junk, queries)
  const breaksConnection = chance(0.004)
  const isLarge = chance(0.002)
  const body = generateBody(choose, junk, makeBody?.(choose, roomId))
  return {
    method,
    path: `${path}${query}`,
    headers: [
      [
        'Authorization',
        chance(0.985) ? credential : pick(['', 'Bearer', 'Bearer  x', 'Basic YTpi', `${credential} ${credential}`, 'Bearer \xff']),
      ],
      ...(body || isLarge
        ? [
            [
              'Content-Type',
              chance(0.95) ? 'application/json' : pick(['text/json', 'application/xml', '', 'application/json; charset=utf-16']),
            ] as const,
          ]
        : []),
      ...(chance(0.25) ? [['Idempotency-Key', `key-${below(400)}`] as const] : []),
      ...(chance(0.15) ? [pick(oddHeaders)] : []),
      ...(breaksConnection ? [pick(breakingHeaders)] : []),
    ],
    ...(isLarge ? { body: Buffer.alloc(256 * 1024 + below(3), ' ') } : body && { body }),
    ...((breaksConnection || isLarge) && { closesConnection: true }),
  }
}

const generatePath = ({ chance, pick }: RandomChooser, path: string): string =>
  chance(0.97)
    ? path
    : pick([
        `/${path}`,
        `${path}/`,
        path.replace('/v1', '/v1/../v1'),
        path.replaceAll('/', '//'),
        path.toUpperCase(),
        `${path};a=b`,
        `http://evil.example${path}`,
        `${path}#fragment`,
        path.replace('/v', '/%76'),
        `${path}%00.json`,
      ])

const generateQuery = ({ chance, pick, below }: RandomChooser, junk: readonly string[], queries: readonly string[]): string => {
  const choice = chance(0.5) ? 0 : below(10)
  if (choice < 4) {
    return ''
  }
  if (choice < 8 && queries.length > 0) {
    return `?${pick(queries)}${chance(0.3) ? `&${pick(queries)}` : ''}`
  }
  return `?${pick(['limit', 'q', '__proto__', 'constructor', 'limit[]', 'limit[a]', ''])}=${encodeURIComponent(pick(junk).toWellFormed())}`
}

const generateBody = (choose: RandomChooser, junk: readonly string[], validBody: object | undefined): Buffer | undefined => {
  const { chance, pick } = choose
  if (!validBody) {
    return chance(0.05) ? Buffer.from(pick(junk)) : undefined
  }
  const text = chance(0.2) ? JSON.stringify(validBody) : mutate(choose, junk, validBody)
  return chance(0.3) ? corruptJson(choose, text) : Buffer.from(text)
}
