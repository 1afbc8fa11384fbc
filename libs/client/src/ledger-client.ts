import createFetchClient from 'openapi-fetch'
import { bypassStalledRequests } from './bypass-stalled-requests.js'
import type { EventType, FeedEvent } from './feed-event.js'
import { followEvents, type FollowOptions } from './follow-events.js'
import { rejectForeignResponses } from './foreign-responses.js'
import { routes } from './generated/routes.js'
import type {
  ListArguments,
  ListItem,
  ListOperationId,
  OperationMethods,
  OperationParams,
  OperationResult,
  RequestOptions,
} from './operation-types.js'
import { readPages, type Page } from './read-pages.js'
import { exchange, sendRequest, type HttpClient, type Params, type SendOptions } from './send-request.js'
import { watch, type WatchOptions } from './watch.js'

export interface LedgerClientOptions {
  /** The service's URL, including any path that a proxy adds, such as `https://example.org/ledger`. */
  readonly url: string | URL
  /** An API key or an access token. Omit it for public endpoints, or if the browser authenticates with the console's session cookie. */
  readonly apiKey?: string | undefined
  /** Replaces the global `fetch`, for example to log requests or to add a short-lived token to each request. */
  readonly fetch?: (request: Request) => Promise<Response>
}

/** A client with one method for each API endpoint. Each method is named after the endpoint's OpenAPI operation ID. */
export interface LedgerClient extends OperationMethods {
  /** Returns the current room with its `ETag`. Send the tag as `If-Match`, so that a command cannot overwrite a change that you have not seen. */
  getRoomWithEtag(
    params: Omit<OperationParams<'getRoom'>, 'at' | 'knownAt'>,
    options?: RequestOptions<'getRoom'>,
  ): Promise<{ room: OperationResult<'getRoom'>; etag: string }>
  /** Iterates over all items of a paginated list, and fetches each page on demand. Items that move meanwhile come last. */
  paginate<Id extends ListOperationId>(operationId: Id, ...args: ListArguments<Id>): AsyncGenerator<ListItem<Id>, void>
  /** Iterates over the pages of a list. Use it if you need fields of a page other than `items`, such as `recordedUntil`. */
  pages<Id extends ListOperationId>(operationId: Id, ...args: ListArguments<Id>): AsyncGenerator<OperationResult<Id>, void>
  /** Iterates over the feed and waits for new events. After an outage, it resumes without losing or repeating an event. */
  followEvents<Type extends EventType = EventType>(options?: FollowOptions<Type>): AsyncGenerator<FeedEvent<Type>, void>
  /**
   * Keeps a read up to date. Yields the result of `query` at once, and then each result that differs from the previous one. It runs
   * `query` after events, at most once a second, and every 30 s without any. The credential also needs `events:read`.
   *
   * Do not watch an audit query such as `findOwner` or `listAnomalies`, because each run adds a permanent entry to the access log. Watch
   * `getRoom`, `listOwnerChanges`, or `countOpenAnomalies`, which are not logged.
   */
  watch<Result>(query: () => Promise<Result>, options?: WatchOptions): AsyncGenerator<Result, void>
  /** The underlying openapi-fetch client. It gives access to each response's status and headers. */
  readonly http: HttpClient
}

/** Creates a client for Room Ledger's HTTP API. */
export const createLedgerClient = ({ url, apiKey, fetch = globalThis.fetch }: LedgerClientOptions): LedgerClient => {
  const isBrowser = 'location' in globalThis
  const http: HttpClient = createFetchClient({
    baseUrl: toBaseUrl(url),
    headers: toAuthHeaders(apiKey),
    fetch: isBrowser ? bypassStalledRequests(fetch) : fetch,
  })
  http.use(rejectForeignResponses)
  const methods = Object.fromEntries(
    Object.entries(routes).map(([id, route]) => [
      id,
      (params?: Params, options?: SendOptions) => sendRequest(http, route, params, options),
    ]),
  ) as unknown as OperationMethods

  async function* pages(operationId: keyof typeof routes, params: Params = {}, options?: SendOptions): AsyncGenerator<Page, void> {
    if (!Object.hasOwn(routes, operationId)) {
      throw new TypeError("The first argument must be the name of a list method, such as 'listRooms'.")
    }
    const readPage = (pageParams: Params) => sendRequest(http, routes[operationId], pageParams, options) as Promise<Page>
    yield* readPages(operationId, readPage, params)
  }

  async function* paginate(...args: Parameters<typeof pages>): AsyncGenerator<unknown, void> {
    for await (const page of pages(...args)) {
      yield* page.items
    }
  }

  const getRoomWithEtag: LedgerClient['getRoomWithEtag'] = async (params, options) => {
    if (['at', 'knownAt'].some((name) => (params as Params)[name] !== undefined)) {
      throw new TypeError('Only the current room has an ETag. Remove at and knownAt, or call getRoom.')
    }
    const { body, headers } = await exchange(http, routes.getRoom, params, options as SendOptions)
    const room = body as OperationResult<'getRoom'>
    // A proxy may remove the header. `If-Match` also accepts the revision, unless the room's tag has a generation.
    return { room, etag: headers.get('ETag') ?? `"${room.revision}"` }
  }

  return {
    ...methods,
    getRoomWithEtag,
    pages: pages as LedgerClient['pages'],
    paginate: paginate as LedgerClient['paginate'],
    followEvents: (options) => followEvents(methods.listEvents, options),
    watch: (query, options) => watch(methods.listEvents, query, options),
    http,
  }
}

const toBaseUrl = (url: string | URL): string => {
  if (!/^https?:\/\//i.test(String(url))) {
    throw new TypeError('url must start with http:// or https://, as in https://ledger.example.org.')
  }
  const { origin, pathname } = new URL(url)
  return origin + pathname
}

const toAuthHeaders = (apiKey: string | undefined): Record<string, string> => {
  if (apiKey === undefined) {
    return {}
  }
  // A key that was read from a file usually ends with a line break.
  const credential = apiKey.trim()
  // Reject invalid characters here. `fetch` rejects them too, but its error message would reveal the key.
  if (!/^[ -~]+$/.test(credential)) {
    throw new TypeError('apiKey must be one line of ASCII characters, and cannot be empty.')
  }
  return { Authorization: `Bearer ${credential}` }
}
