import { MutationCache, QueryCache, QueryClient } from '@tanstack/react-query'
import createQueryClient from 'openapi-react-query'
import { createLedgerClient, isRetryableStatus, LedgerError, type Problem } from '#client'
import { addGapPeriod } from './completeness.js'
import { fetchUnlessSilent, SilenceError } from './silence.js'

export type { Problem, Schemas } from '#client'

/** The reverse proxy's path prefix, which is usually empty. The service injects it into the page as a meta tag. */
const configuredBasePath = document.querySelector<HTMLMetaElement>('meta[name=base-path]')!.content.replace(/\/$/, '')

/** The path prefix in effect. It is empty if the page was opened directly, bypassing the proxy. */
export const basePath =
  location.pathname === configuredBasePath || location.pathname.startsWith(`${configuredBasePath}/`) ? configuredBasePath : ''

/** Prepends the base path to a service path such as `/v1/rooms`. */
export const withBasePath = (path: string): string => basePath + path

/** Returns the absolute URL of a service path, for use outside this page. */
export const serviceUrl = (path: string): string => location.origin + withBasePath(path)

/** Something other than the service responded, usually a gateway whose own session has expired. */
export class ForeignResponseError extends Error {}

/** Like `fetch`, but gives up on a silent connection, and rejects a redirect or a web page, which the service never sends here. */
export const fetchFromService = async (input: Request | string, init?: RequestInit): Promise<Response> => {
  const response = await fetchUnlessSilent(new Request(input, { ...init, redirect: 'manual' }))
  // A proxy's 5xx page means that the service is unreachable, which has its own message.
  const isWebPage = response.status < 500 && response.headers.get('Content-Type')?.includes('html')
  if (response.type === 'opaqueredirect' || isWebPage) {
    throw new ForeignResponseError()
  }
  return response
}

/** The same API client that is published for other programs. It needs no API key here, because the browser sends the session cookie. */
export const ledger = createLedgerClient({ url: serviceUrl(''), fetch: fetchFromService })

/** The low-level API client, which takes URL paths and returns `{ data, error, response }` instead of throwing. */
export const apiClient = ledger.http
apiClient.use({ onResponse: ({ response }) => addGapPeriod(response) })

/** React Query hooks for the same API, such as `api.useQuery('get', '/v1/rooms/{roomId}', …)`. */
export const api = createQueryClient(apiClient)

/** Returns whether a retry might succeed: the service was unreachable, rate-limited the request, or returned a 5xx status. */
export const canRetry = (error: unknown): boolean => {
  const { status } = toProblem(error)
  return status === 0 || isRetryableStatus(status)
}

/** Returns the problem details of an API error response. Any other error is given status 0, which means "service unreachable". */
export const toProblem = (error: unknown): Problem => {
  const body = error instanceof LedgerError ? error.problem : error
  if (typeof body === 'object' && body !== null && 'type' in body && 'status' in body) {
    return body as Problem
  }
  return { type: '', title: '', status: 0, detail: '', instance: '', requestId: '' }
}

/** Returns whether the service withheld a result until its index has caught up. */
export const isNotCaughtUp = (error: unknown): boolean => toProblem(error).type.endsWith('/not-caught-up')

export const isStoreUnavailable = (error: unknown): boolean => toProblem(error).type.endsWith('/store-unavailable')

/** Brings back the sign-in form if the session has ended. */
export const checkSession = (): void => void queryClient.invalidateQueries({ queryKey: ['get', '/session'] })

const onError = (error: unknown): void => {
  if (toProblem(error).status === 401) {
    checkSession()
  }
}

/** Caches API responses. A 401 response refetches the session, so an expired session brings back the sign-in form. */
export const queryClient: QueryClient = new QueryClient({
  queryCache: new QueryCache({ onError }),
  mutationCache: new MutationCache({ onError }),
  defaultOptions: {
    // After a silence, the user has waited long enough to be told.
    queries: { staleTime: 5_000, retry: (failures, error) => failures < 3 && canRetry(error) && !(error instanceof SilenceError) },
    // By default, a change would wait while the browser is offline, and be sent after the user has given up on it.
    mutations: { networkMode: 'always' },
  },
})
