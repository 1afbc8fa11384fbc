import type { OperationId } from './operation-types.js'
import type { Params } from './send-request.js'

export interface Page {
  readonly items: readonly Params[]
  readonly nextCursor: string | null
}

interface MovingList {
  /** The fields that identify an item. */
  readonly key: readonly string[]
  /** The parameters of the second pass, which uses the most stable order of the list. */
  readonly secondPass: Params
}

const limit = 500

/** The lists in which an item can move to a page that has already been read. */
const movingLists: Partial<Record<OperationId, MovingList>> = {
  listRooms: { key: ['roomId'], secondPass: { sort: 'roomId', limit } },
  listBroadcasts: { key: ['roomId', 'life'], secondPass: { sort: 'startedAt', limit } },
  sumBroadcasts: { key: ['key'], secondPass: { sort: 'key', limit } },
  listOwnerships: { key: ['roomId', 'eventId'], secondPass: { limit } },
  listAnomalies: { key: ['roomId', 'kind', 'eventIds'], secondPass: { limit } },
  listVendorRooms: { key: ['roomId'], secondPass: {} },
}

type PageReader = (params: Params) => Promise<Page>

async function* followCursors(readPage: PageReader, params: Params): AsyncGenerator<Page, void> {
  let cursor = params['cursor']
  do {
    const page = await readPage({ ...params, cursor })
    cursor = page.nextCursor
    yield page
  } while (cursor)
}

/** Yields the pages of a list in the requested order, followed by the items that moved meanwhile. Each item appears once. */
export async function* readPages(operationId: OperationId, readPage: PageReader, params: Params): AsyncGenerator<Page, void> {
  const list = movingLists[operationId]
  if (!list || params['sort'] === 'roomId' || params['sort'] === '-roomId') {
    return yield* followCursors(readPage, params)
  }
  const seenKeys = new Set<string>()
  const toKey = (item: Params): string => JSON.stringify(list.key.map((field) => item[field]))
  const takeNewItems = ({ items }: Page): readonly Params[] => {
    const newItems = items.filter((item) => !seenKeys.has(toKey(item)))
    newItems.forEach((item) => seenKeys.add(toKey(item)))
    return newItems
  }

  let firstPage: Page | undefined
  for await (const page of followCursors(readPage, params)) {
    firstPage ??= page
    yield { ...page, items: takeNewItems(page) }
  }
  // A single page is consistent. After the caller's own cursor, a moved item looks like one that the caller has already read.
  if (!firstPage?.nextCursor || params['cursor']) {
    return
  }
  for await (const page of followCursors(readPage, { ...params, ...list.secondPass })) {
    const items = takeNewItems(page)
    if (items.length > 0) {
      yield { ...page, items, nextCursor: null }
    }
  }
}
