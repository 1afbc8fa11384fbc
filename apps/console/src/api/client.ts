import { MutationCache, QueryCache, QueryClient } from '@tanstack/react-query'
import createFetchClient from 'openapi-fetch'
import createQueryClient from 'openapi-react-query'
import type { components, paths } from './schema.js'

/** The path that a proxy puts before all addresses of the service, as the service has written it into the page; empty as a rule. */
const written = document.querySelector<HTMLMetaElement>('meta[name=base-path]')!.content.replace(/\/$/, '')

/** Empty too where the page was opened past that proxy. */
export const basePath = location.pathname === written || location.pathname.startsWith(`${written}/`) ? written : ''

/** @param path of the service, such as `/v1/rooms` */
export const addressOf = (path: string): string => basePath + path

/** For other programs. */
export const wholeAddressOf = (path: string): string => location.origin + addressOf(path)

export type Schemas = components['schemas']
export type Problem = Schemas['Problem']

/** Calls of the API, typed by its description. The session's cookie goes along by itself. */
export const client = createFetchClient<paths, 'application/json'>({ baseUrl: wholeAddressOf('') })

/** The same calls as queries that components use: `api.useQuery('get', '/v1/rooms/{roomId}', …)`. */
export const api = createQueryClient(client)

/** @returns whether the same call may have another answer soon: the service was away, busy or had a fault */
export const canRetry = (error: unknown): boolean => {
  const { status } = problemOf(error)
  return status === 0 || status === 429 || status >= 500
}

/** @returns what the service said of a failure, or one that says that it cannot be reached */
export const problemOf = (error: unknown): Problem =>
  typeof error === 'object' && error !== null && 'type' in error && 'status' in error
    ? (error as Problem)
    : ({ type: '', title: '', status: 0, detail: '', instance: '', requestId: '' } as Problem)

const onError = (error: unknown): void => {
  if (problemOf(error).status === 401) {
    void queryClient.invalidateQueries({ queryKey: ['get', '/session'] })
  }
}

/** Holds what was read of the API. An ended session shows the sign-in form again. */
export const queryClient: QueryClient = new QueryClient({
  queryCache: new QueryCache({ onError }),
  mutationCache: new MutationCache({ onError }),
  defaultOptions: {
    queries: { staleTime: 5_000, retry: (failures, error) => failures < 3 && canRetry(error) },
  },
})
