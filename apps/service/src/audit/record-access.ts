import { createFailedAttempts, type Authenticated, type Problem, type RouteRules } from '#platform'
import type { AccessLog } from '#ledger'

/** How the service itself is. They show no room and no account, and a page that reads them every few seconds would bury the rest. */
const unrecorded = ['/v1/status', '/v1/callbacks', '/v1/audit/anomalies/open']

/** Addresses that the console's pages read when they open. With a filter, a person has asked. */
const readByPages = [
  '/v1/audit/anomalies',
  '/v1/audit/checkpoints',
  '/v1/audit/proofs/consistency',
  '/v1/audit/public-keys',
  '/v1/callbacks/missing',
  '/v1/drift',
  '/v1/keys',
  '/v1/projections',
  '/v1/quarantine',
]

/** Only a browser that is signed in to the console sends no credential of its own. */
const isAutomatic = ({ method, routeOptions, headers, query }: Authenticated): boolean =>
  reading.includes(method) &&
  headers.authorization === undefined &&
  readByPages.includes(routeOptions.url!) &&
  !['roomId', 'account'].some((name) => name in (query as object))

/**
 * Writes down each call that needs `audit:read` or `admin`: one that only reads before anything of its answer leaves, with the
 * status; any other before anything is done for it. So nothing is shown or changed that cannot be recorded. Also written down is a
 * call whose credential is known and lacks the scope: a hundred a minute and credential, since the record is for good.
 * @param onTooMany called once a minute with a credential whose further attempts are not recorded
 * @param isForgotten whether a name may be one that was erased: who asks for it must not bring it back
 */
export const createAccessRecorder = (
  log: AccessLog,
  onTooMany: (credential: string) => void,
  isForgotten: (name: string) => boolean,
): NonNullable<RouteRules['accessLog']> => {
  const refused = createFailedAttempts({ onTooMany })
  const record = async (request: Authenticated, refusal?: Problem): Promise<void> => {
    if (!refusal && unrecorded.includes(request.routeOptions.url!)) return
    const by = request.requester ?? request.identified!
    if (refusal && refused.count(`${by.kind} ${by.id}`, refusal) !== refusal) return
    const automatic = isAutomatic(request) && { automatic: true }
    const access = {
      requestId: request.id,
      ...withoutForgotten(describeAccess(request), isForgotten),
      ...automatic,
      requestedBy: { ...by },
    }
    if (refusal || !reading.includes(request.method)) return log.record(access, refusal?.status)
    request.recordAnswer = (status) => {
      // If the access cannot be recorded, the answer that says so is not recorded either.
      delete request.recordAnswer
      return log.record(access, status)
    }
  }
  return { scopes: ['audit:read', 'admin'], record }
}
const reading = ['GET', 'HEAD']

const forgotten = '[unknown]'
/** Query parameters that name a room or an account. */
const naming = new Set(['account', 'roomId'])

const withoutForgotten = (access: ReturnType<typeof describeAccess>, isForgotten: (name: string) => boolean) => {
  const parts = access.route.split('/')
  const path = access.path
    .split('/')
    .map((part, n) => (parts[n]?.startsWith('{') && isForgotten(decodeURIComponent(part)) ? forgotten : part))
  const query = Object.entries(access.query).map(([name, value]) => [name, naming.has(name) && isForgotten(value) ? forgotten : value])
  return { ...access, path: path.join('/'), query: Object.fromEntries(query) as Record<string, string> }
}

/** In characters. Who asks for what the API offers stays far below; who sends more is recorded as far as this goes. */
const max = { path: 1_000, name: 100, value: 500 }
const maxParameters = 30

const redacted = '[redacted]'
/** No address takes a credential in these. A client may send one all the same, and the record is permanent. */
const secretName = /token|secret|passw|authorization|credential|api[-_]?key|usersig|^(key|sign|signature)$/i

/** Describes a request for the permanent record: address and filter of bounded size, without secrets. `cut`: there was more. */
export const describeAccess = ({ method, url, routeOptions, query, headers }: Authenticated) => {
  const credential = /^Bearer +(\S+)/i.exec(headers.authorization ?? '')?.[1]
  let isCut = false
  const cut = (text: string, length: number): string => {
    if (text.length <= length) return text
    isCut = true
    return text.slice(0, length).toWellFormed()
  }
  const shown = (name: string, value: string): string =>
    secretName.test(name) || (credential !== undefined && value.includes(credential)) ? redacted : cut(value, max.value)
  const parameters = Object.entries(query as Readonly<Record<string, unknown>>)
  if (parameters.length > maxParameters) isCut = true
  const [path = ''] = url.split(/[?#]/)
  const described = {
    method,
    route: (routeOptions.url ?? '').replaceAll(/:(\w+)/g, '{$1}'),
    path: cut(path, max.path),
    query: Object.fromEntries(parameters.slice(0, maxParameters).map(([name, value]) => [cut(name, max.name), shown(name, String(value))])),
  }
  return isCut ? { ...described, cut: true } : described
}
