import type { InfiniteData } from '@tanstack/react-query'
import { useCallback, useEffect, useSyncExternalStore } from 'react'

interface Page<Item> {
  readonly items: readonly Item[]
  readonly nextCursor: string | null
}

/**
 * The maximum number of pages to refetch when the user returns to a list. Longer lists are not refetched, because each page costs
 * a request.
 */
const maxRefetchedPages = 5
const isShort = ({ state }: { readonly state: { readonly data?: unknown } }) =>
  ((state.data as InfiniteData<unknown> | undefined)?.pages.length ?? 0) <= maxRefetchedPages

/** Trims a cached list that is no longer displayed to its first `maxRefetchedPages` pages. */
export const trimToFirstPages = <Data extends InfiniteData<unknown>>(data: Data | undefined): Data | undefined =>
  data && { ...data, pages: data.pages.slice(0, maxRefetchedPages), pageParams: data.pageParams.slice(0, maxRefetchedPages) }

/** Options for `api.useInfiniteQuery` that implement the API's cursor pagination. */
export const paginationOptions = {
  refetchOnWindowFocus: isShort,
  refetchOnReconnect: isShort,
  pageParamName: 'cursor',
  // The first page has no cursor.
  initialPageParam: null,
  getNextPageParam: ({ nextCursor }: { readonly nextCursor: string | null }) => nextCursor,
} as const

/**
 * Options that keep the previous result visible while a query loads under a new key, but only if the selection is the same. A figure
 * thus never appears under another selection's heading.
 * @param selection Everything that decides which items the result has. It leaves out their order, and how recent they are.
 */
export const keepDataOfSelection = (selection: object) => {
  const key = JSON.stringify(selection)
  return {
    meta: { selection: key },
    placeholderData: <Data>(data: Data | undefined, query?: { readonly meta: Readonly<Record<string, unknown>> | undefined }) =>
      query?.meta?.['selection'] === key ? data : undefined,
  }
}

/**
 * Pagination options for a query whose key changes with each new event, because the key includes an event log position. The old result
 * stays visible while the new result loads, and is then evicted from the cache.
 */
export const getLivePaginationOptions = (selection: object) => ({ ...paginationOptions, ...keepDataOfSelection(selection), gcTime: 10_000 })

const itemsCache = new WeakMap<object, readonly unknown[]>()

/** Returns the items of all loaded pages. The array is memoized, so that long tables are not laid out again on every render. */
export const flattenPages = <Item>(data: InfiniteData<Page<Item>>): readonly Item[] => {
  const items = (itemsCache.get(data) as readonly Item[] | undefined) ?? data.pages.flatMap(({ items }) => items)
  itemsCache.set(data, items)
  return items
}

/** An infinite query that uses `paginationOptions`. */
export interface PagedQuery<Item = unknown> {
  readonly data: InfiniteData<Page<Item>> | undefined
  readonly error: unknown
  readonly dataUpdatedAt: number
  readonly refetch: () => unknown
  readonly hasNextPage: boolean
  readonly isFetchingNextPage: boolean
  readonly fetchNextPage: () => Promise<PagedQuery<Item>>
}

/** Returns a callback for a table's `onEnd` that loads the next page, unless there is none or it is already loading. */
export const useLoadMore = ({ hasNextPage, isFetchingNextPage, fetchNextPage }: Omit<PagedQuery, 'data'>): (() => void) =>
  useCallback(() => {
    if (hasNextPage && !isFetchingNextPage) {
      void fetchNextPage()
    }
  }, [hasNextPage, isFetchingNextPage, fetchNextPage])

/** Keeps loading pages until the list is complete or a request fails. */
export const useLoadEveryPage = (query: Omit<PagedQuery, 'data'> & { readonly isFetching: boolean }): void => {
  const { hasNextPage, isFetching, error, fetchNextPage } = query
  useEffect(() => {
    if (hasNextPage && !isFetching && !error) {
      void fetchNextPage()
    }
  }, [hasNextPage, isFetching, error, fetchNextPage])
}

const subscribeToScroll = (onChange: () => void) => {
  addEventListener('scroll', onChange, { passive: true })
  return () => removeEventListener('scroll', onChange)
}

/** Returns whether the user has scrolled far enough down that reloading a list would shift the rows in view. */
export const useIsScrolledDown = (): boolean => useSyncExternalStore(subscribeToScroll, () => scrollY > 2 * innerHeight)
