import { yieldIfBusy } from '#async'
import type { Page, PageRequest, PageResult } from '#index'
import { isRefusal, type Refusal } from '#ledger'

const rowsPerRead = 500

type PageReader<Item> = (page: PageRequest) => PageResult<Item>

/**
 * Returns every item of a list for a download. The first page is read at once, because an invalid cursor cannot be reported
 * after the response has begun.
 */
export const readAllPages = <Item>(readPage: PageReader<Item>, cursor: string | undefined): AsyncGenerator<Item> | Refusal => {
  const firstPage = readPage({ limit: rowsPerRead, cursor })
  return isRefusal(firstPage) ? firstPage : continueReading(firstPage, readPage)
}

async function* continueReading<Item>(firstPage: Page<Item>, readPage: PageReader<Item>): AsyncGenerator<Item> {
  yield* firstPage.items
  let cursor = firstPage.nextCursor
  while (cursor !== null) {
    await yieldIfBusy()
    const page = readPage({ limit: rowsPerRead, cursor })
    if (isRefusal(page)) {
      throw new Error('The room index rejected its own cursor.')
    }
    yield* page.items
    cursor = page.nextCursor
  }
}
