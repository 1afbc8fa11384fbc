import {
  createLedgerClient,
  isRetryableStatus,
  LedgerConnectionError,
  LedgerError,
  type LedgerClient,
  type OperationResult,
  type Schemas,
} from '#client'
import { describeConnectionFailure } from '#formats'
import { onAirEventTypes, roomEventTypes } from '#room'
import { getErrorCode } from '../common/run-command.js'
import { assertValidProxySettings, parseUrlOption, readSecret } from '../common/service-client.js'
import type { ChangedRoom, HistoryRow } from './room-logs.js'
import { isCursorLost, isRoomDenied, SyncError } from './sync-error.js'
import { VersionFilter } from './version-filter.js'

const types = [...roomEventTypes, ...onAirEventTypes]
const limit = 500
const requestTimeoutMs = 60_000
const endOfTime = '2999-01-01T00:00:00.000Z'

type EventsPage = OperationResult<'listEvents'>
type Scope = 'events:read' | 'rooms:read'

export interface ListFilter {
  readonly recordedSince: string
  readonly roomId?: string[] | undefined
  readonly cursor?: string | undefined
}

const toEmptyPageIfUnknown = (error: unknown): { items: never[]; nextCursor: null } => {
  if (error instanceof LedgerError && error.status === 404 && error.problem) {
    return { items: [], nextCursor: null }
  }
  throw error
}

/** The requests that `sync` sends to the service. Every method can throw SyncError. */
export class LedgerSource {
  readonly #url: string
  readonly #keyFile: string
  readonly #client: LedgerClient
  readonly #stopSignal: AbortSignal
  readonly #versionFilter = new VersionFilter()
  readonly #pageEnds = new Set<string>()

  /** @throws UserError if the URL or the key file is invalid */
  constructor(service: string, keyFile: string, stopSignal: AbortSignal) {
    this.#url = parseUrlOption(['--service', service])
    this.#keyFile = keyFile
    this.#stopSignal = stopSignal
    assertValidProxySettings()
    const apiKey = readSecret(['--key-file', keyFile])
    this.#client = createLedgerClient({ url: this.#url, apiKey, fetch: (request: Request) => this.#fetch(request) })
  }

  /** Returns where the feed ended when the pages of lists were read, since the last call. A page can reflect any event up to its end. */
  takePageEnds(): readonly string[] {
    const cursors = [...this.#pageEnds]
    this.#pageEnds.clear()
    return cursors
  }

  /** Until the result is disposed, all responses come from one version of the service. */
  pinVersion(): Disposable {
    return this.#versionFilter.pin()
  }

  /** Checks the URL and both scopes, and returns the ledger's ID. */
  async checkAccess(): Promise<string> {
    const { ledgerId } = await this.readStatus()
    await this.#send('rooms:read', (options) => this.#client.listRooms({ limit: 1 }, options))
    return ledgerId
  }

  readStatus({ waitForRewrites = false } = {}): Promise<Schemas['FeedStatus']> {
    return this.#send('events:read', (options) => this.#client.getFeedStatus({ waitForRewrites }, options))
  }

  /** Yields the feed up to its present end. */
  async *readFeed(after: string, roomId?: string): AsyncGenerator<EventsPage> {
    let page: EventsPage | undefined
    do {
      page = await this.#readFeedPage(page?.cursor ?? after, roomId)
      yield page
    } while (page.hasMore)
  }

  /** Returns the cursor of the feed's last event. */
  async readFeedEnd(): Promise<string> {
    return (await this.#send('events:read', (options) => this.#client.listEvents({ after: 'now' }, options))).cursor
  }

  /** Returns false if the ledger has lost the cursor's event. */
  async hasEventAt(cursor: string): Promise<boolean> {
    try {
      await this.#send('events:read', (options) => this.#client.listEvents({ after: cursor, limit: 1 }, options))
      return true
    } catch (error) {
      if (isCursorLost(error)) {
        return false
      }
      throw error
    }
  }

  async waitForEvents(after: string, seconds: number, stopSignal: AbortSignal): Promise<void> {
    await this.#send('events:read', (options) => this.#client.listEvents({ after, types, limit: 1, wait: seconds }, options), stopSignal)
  }

  /** Returns the `recordedSince` that selects every later change, or undefined if there are no rooms, and the size of the inbox. */
  async readPollMarks(): Promise<Pick<Schemas['RoomsPage'], 'recordedUntil' | 'inboxBacklog'>> {
    const request = { recordedSince: endOfTime, limit: 1 }
    const { recordedUntil, inboxBacklog } = await this.#send('rooms:read', (options) => this.#client.listRooms(request, options))
    return { recordedUntil: recordedUntil === endOfTime ? undefined : recordedUntil, inboxBacklog }
  }

  readRooms(filter: ListFilter): AsyncGenerator<Schemas['RoomsPage']> {
    return this.#readList(filter.cursor, (cursor, options) => this.#client.listRooms({ ...filter, sort: 'roomId', limit, cursor }, options))
  }

  /** A broadcast that moves between pages has changed since the poll began, so the next poll returns it. */
  readBroadcasts(filter: ListFilter): AsyncGenerator<Schemas['BroadcastsPage']> {
    return this.#readList(filter.cursor, (cursor, options) =>
      this.#client.listBroadcasts({ ...filter, sort: 'startedAt', include: 'details,requester', limit, cursor }, options),
    )
  }

  /** Yields nothing for a room that has no fact, or whose ID no URL can hold. */
  async *readHistory({ roomId, historyFrom: from }: ChangedRoom): AsyncGenerator<readonly HistoryRow[]> {
    if (roomId === '.' || roomId === '..') {
      return
    }
    const readPage = (cursor: string | undefined, options: { signal: AbortSignal }) =>
      this.#client.getRoomHistory({ roomId, from, limit, cursor }, options).catch(toEmptyPageIfUnknown)
    for await (const { items } of this.#readList(undefined, readPage)) {
      yield items.map((item) => ({ ...item, roomId }))
    }
  }

  async *readOperations({ roomId, operationsFrom: from, hasOperations }: ChangedRoom): AsyncGenerator<readonly Schemas['Operation'][]> {
    if (!hasOperations) {
      return
    }
    const readPage = (cursor: string | undefined, options: { signal: AbortSignal }) =>
      this.#client.listOperations({ roomId, from, include: 'room', limit, cursor }, options)
    for await (const { items } of this.#readList(undefined, readPage)) {
      // The API ignores a blank filter value.
      yield items.filter((item) => item.roomId === roomId)
    }
  }

  /** Returns false while an ACL denies reading the room. */
  async isRoomReadable(roomId: string): Promise<boolean> {
    try {
      await this.readHistory({ roomId, hasOperations: false }).next()
      return true
    } catch (error) {
      if (isRoomDenied(error)) {
        return false
      }
      throw error
    }
  }

  async readCoverage(): Promise<Pick<Schemas['CoveragePage'], 'since' | 'items'>> {
    const pages = await this.#send('rooms:read', (options) => Array.fromAsync(this.#client.pages('listCoverageGaps', { limit }, options)))
    return { since: pages[0]!.since, items: pages.flatMap(({ items }) => items) }
  }

  async #fetch(request: Request): Promise<Response> {
    if (!request.url.startsWith(`${this.#url}/v1/events`)) {
      request.headers.set('Prefer', 'feed-end')
    }
    // Redirects are not followed, so that the key never reaches another URL.
    const response = await this.#versionFilter.send(() => fetch(request, { redirect: 'manual' }))
    const pageEnd = response.headers.get('Ledger-Feed-End')
    if (pageEnd) {
      this.#pageEnds.add(pageEnd)
    }
    return response
  }

  #readFeedPage(after: string, roomId: string | undefined): Promise<EventsPage> {
    return this.#send('events:read', (options) => this.#client.listEvents({ after, roomId, types, limit, include: 'hasMore' }, options))
  }

  async *#readList<Page extends { readonly nextCursor: string | null; readonly indexLag?: number }>(
    from: string | undefined,
    readPage: (cursor: string | undefined, options: { signal: AbortSignal }) => Promise<Page>,
  ): AsyncGenerator<Page> {
    let cursor = from
    do {
      const page = await this.#send('rooms:read', readPage.bind(undefined, cursor))
      if (page.indexLag !== undefined) {
        throw new SyncError("--service: the service's room index has not caught up yet.", { isTemporary: true })
      }
      yield page
      cursor = page.nextCursor ?? undefined
    } while (cursor !== undefined)
  }

  async #send<Result>(
    scope: Scope,
    request: (options: { signal: AbortSignal }) => Promise<Result>,
    stopSignal = this.#stopSignal,
  ): Promise<Result> {
    const timeout = AbortSignal.timeout(requestTimeoutMs)
    try {
      return await request({ signal: AbortSignal.any([stopSignal, timeout]) })
    } catch (error) {
      if (error instanceof LedgerError) {
        throw new SyncError(this.#explain(error, scope), { isTemporary: isRetryableStatus(error.status), cause: error })
      }
      if (error instanceof LedgerConnectionError || timeout.aborted) {
        const code = getErrorCode((error as Error).cause ?? error)
        throw new SyncError(`--service: no response from ${this.#url} (${describeConnectionFailure(code)})`, {
          isTemporary: true,
          cause: error,
        })
      }
      throw error
    }
  }

  #explain({ status, problem, message }: LedgerError, scope: Scope): string {
    if (status === 404 || (!problem && !isRetryableStatus(status))) {
      return `--service: ${this.#url} is not a Room Ledger service (HTTP ${status})`
    }
    if (status === 401) {
      return `--key-file: the service rejected the key in ${this.#keyFile}`
    }
    return status === 403 ? `--key-file: the key in ${this.#keyFile} does not have the ${scope} scope` : `--service: ${message}`
  }
}
