import { yieldIfBusy } from '#async'
import type { Page, PageRequest, PageResult } from '#index'
import { isRefusal, type Refusal } from '#ledger'
import type { ApiErrorResult } from '../errors/refusals.js'

const rowsPerRead = 500

type PageReader<Item> = (page: PageRequest) => PageResult<Item>
type AsyncPageReader<Item> = (page: PageRequest) => Promise<Page<Item> | ApiErrorResult>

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

/** Like `readAllPages` without a limit, for a list that also reads the event store. */
export const readAllPagesAsync = async <Item>(
  readPage: AsyncPageReader<Item>,
  cursor: string | undefined,
): Promise<AsyncGenerator<Item> | ApiErrorResult> => {
  const firstPage = await readPage({ limit: rowsPerRead, cursor })
  return isRefusal(firstPage) ? firstPage : continueReading(firstPage, readPage, Infinity)
}

async function* continueReading<Item>(
  firstPage: Page<Item>,
  readPage: PageReader<Item> | AsyncPageReader<Item>,
  limit: number,
): AsyncGenerator<Item> {
  yield* firstPage.items
  let remaining = limit - firstPage.items.length
  let cursor = firstPage.nextCursor
  while (cursor !== null && remaining > 0) {
    await yieldIfBusy()
    const page = await readPage({ limit: Math.min(remaining, rowsPerRead), cursor })
    if (isRefusal(page)) {
      throw new Error(`A later page of the download could not be read: ${page.refused}.`)
    }
    yield* page.items
    remaining -= page.items.length
    cursor = page.nextCursor
  }
}
