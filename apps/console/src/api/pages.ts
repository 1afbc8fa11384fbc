import { keepPreviousData, type InfiniteData } from '@tanstack/react-query'
import { useCallback, useSyncExternalStore } from 'react'

interface Page<Item> {
  readonly items: readonly Item[]
  readonly nextCursor: string | null
}

/** Pages that are read again when somebody comes back to a list. One that was scrolled further down stays as it is: each page is a request. */
const maxReadAgain = 5
const isShort = ({ state }: { readonly state: { readonly data?: unknown } }) =>
  ((state.data as InfiniteData<unknown> | undefined)?.pages.length ?? 0) <= maxReadAgain

/** What is kept of a list that nobody looks at any more. */
export const firstPages = <Data extends InfiniteData<unknown>>(data: Data | undefined): Data | undefined =>
  data && { ...data, pages: data.pages.slice(0, maxReadAgain), pageParams: data.pageParams.slice(0, maxReadAgain) }

/** For `api.useInfiniteQuery`: how the lists of the API are paged. */
export const paged = {
  refetchOnWindowFocus: isShort,
  refetchOnReconnect: isShort,
  pageParamName: 'cursor',
  // Of the first page: none.
  initialPageParam: null,
  getNextPageParam: ({ nextCursor }: { readonly nextCursor: string | null }) => nextCursor,
} as const

/** The same for a list that asks for a position: while a newer one is read, the old one stays, and is forgotten soon after. */
export const followed = { ...paged, placeholderData: keepPreviousData, gcTime: 10_000 } as const

const known = new WeakMap<object, readonly unknown[]>()

/** The items of all pages that were read; the same list until another page has come, so that a long table is not laid out again. */
export const itemsOf = <Item>(data: InfiniteData<Page<Item>>): readonly Item[] => {
  const items = (known.get(data) as readonly Item[] | undefined) ?? data.pages.flatMap(({ items }) => items)
  known.set(data, items)
  return items
}

/** A query with the options above. */
export interface PagedQuery<Item = unknown> {
  readonly data: InfiniteData<Page<Item>> | undefined
  readonly error: unknown
  readonly dataUpdatedAt: number
  readonly refetch: () => unknown
  readonly hasNextPage: boolean
  readonly isFetchingNextPage: boolean
  readonly fetchNextPage: () => Promise<PagedQuery<Item>>
}

/** @returns what reads the next page, if there is one and it is not being read; for the end of a table */
export const useReadOn = ({ hasNextPage, isFetchingNextPage, fetchNextPage }: Omit<PagedQuery, 'data'>): (() => void) =>
  useCallback(() => {
    if (hasNextPage && !isFetchingNextPage) {
      void fetchNextPage()
    }
  }, [hasNextPage, isFetchingNextPage, fetchNextPage])

/** Reads a list to its end, which the screen shows as it grows. @returns all items; undefined if it failed, which the screen shows too */
export const readAll = async <Item>(query: PagedQuery<Item>): Promise<readonly Item[] | undefined> => {
  let read = query
  while (read.hasNextPage && !read.error) {
    read = await read.fetchNextPage()
  }
  return read.data && !read.error ? itemsOf(read.data) : undefined
}

const onScroll = (changed: () => void) => {
  addEventListener('scroll', changed, { passive: true })
  return () => removeEventListener('scroll', changed)
}

/** @returns whether somebody has scrolled away from the top: a list that begins anew would move under their eyes */
export const useIsFurtherDown = (): boolean => useSyncExternalStore(onScroll, () => scrollY > 2 * innerHeight)
