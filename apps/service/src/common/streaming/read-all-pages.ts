import { yieldIfBusy } from '#async'
import type { Page, PageRequest, PageResult } from '#index'
import { isRefusal, type Refusal } from '#ledger'

const rowsPerRead = 500

type PageReader<Item> = (page: PageRequest) => PageResult<Item>

/**
 * Returns every item of a list, or the first `limit` of them, for a download. The first page is read at once, because an invalid cursor
 * cannot be reported after the response has begun.
 */
export const readAllPages = <Item>(
  readPage: PageReader<Item>,
  { limit = Infinity, cursor }: Partial<PageRequest>,
): AsyncGenerator<Item> | Refusal => {
  const firstPage = readPage({ limit: Math.min(limit, rowsPerRead), cursor })
  return isRefusal(firstPage) ? firstPage : continueReading(firstPage, readPage, limit)
}

async function* continueReading<Item>(firstPage: Page<Item>, readPage: PageReader<Item>, limit: number): AsyncGenerator<Item> {
  yield* firstPage.items
  let remaining = limit - firstPage.items.length
  let cursor = firstPage.nextCursor
  while (cursor !== null && remaining > 0) {
    await yieldIfBusy()
    const page = readPage({ limit: Math.min(remaining, rowsPerRead), cursor })
    if (isRefusal(page)) {
      throw new Error('The room index rejected its own cursor.')
    }
    yield* page.items
    remaining -= page.items.length
    cursor = page.nextCursor
  }
}
