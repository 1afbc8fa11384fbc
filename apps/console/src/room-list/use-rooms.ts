import { useQueryClient, type InfiniteData, type QueryClient } from '@tanstack/react-query'
import { useCallback, useEffect, useMemo, useState } from 'react'
import { api, apiClient, type Schemas } from '../api/client.js'
import { createBatcher, useLiveEvents, usePollingWithoutFeed } from '../api/live-events.js'
import { keepDataOfSelection, trimToFirstPages, paginationOptions } from '../api/pagination.js'
import type { SearchParams } from '../components/filters.js'

type Room = Schemas['ListedRoom']
type RoomPages = InfiniteData<{ readonly items: readonly Room[]; readonly nextCursor: string | null }>

/** How long to wait for the search index to catch up with an event from the feed. */
const indexDelayMs = 400

/** The changes that a list does not show yet. */
interface DeferredChanges {
  readonly listKey: string
  /** The rooms that the feed has reported. A poll or a reconnection reports none, although any room may have changed. */
  readonly roomIds: ReadonlySet<string>
}

/**
 * Returns the rooms that match the filters, and keeps them up to date. `needsRefresh` is true if rooms may need to be added to the list,
 * removed from it, or moved within it, and `changed` counts the known ones. These changes are applied only when `update` is called, so that
 * rows never shift under the pointer.
 */
export const useRooms = (search: SearchParams) => {
  const query = { ...search, limit: 100, count: true } as NonNullable<Parameters<typeof apiClient.GET<'/v1/rooms', object>>[1]>
  const init = { params: { query } }
  const rooms = api.useInfiniteQuery('get', '/v1/rooms', init, {
    ...paginationOptions,
    ...keepDataOfSelection({ ...search, sort: undefined }),
  })
  return { rooms, ...useLiveRooms(['get', '/v1/rooms', init]) }
}

const useLiveRooms = (queryKey: readonly unknown[]) => {
  const queryClient = useQueryClient()
  const key = JSON.stringify(queryKey)
  const [deferred, setDeferred] = useState<DeferredChanges>()
  const refresh = useCallback(
    async (roomIds?: readonly string[]) => {
      const isCurrent = await refreshList(queryClient, JSON.parse(key), roomIds && new Set(roomIds)).catch(() => false)
      if (isCurrent) {
        return setDeferred(undefined)
      }
      setDeferred((previous) => {
        const earlierIds = previous?.listKey === key ? previous.roomIds : []
        return { listKey: key, roomIds: new Set([...earlierIds, ...(roomIds ?? [])]) }
      })
    },
    [queryClient, key],
  )
  const addChangedRoom = useMemo(() => createBatcher<string>(indexDelayMs, refresh), [refresh])
  // Rooms may have changed while the stream was disconnected.
  useLiveEvents({ onEvent: ({ subject }) => addChangedRoom(subject), onOpen: () => setTimeout(() => void refresh(), indexDelayMs) })
  usePollingWithoutFeed(() => queryClient.isFetching({ queryKey }) > 0 || refresh())
  // Trim the cached list on unmount. When the user returns, each cached page is refetched with a separate request.
  useEffect(() => () => void queryClient.setQueryData<RoomPages>(JSON.parse(key), trimToFirstPages), [queryClient, key])
  const update = () => {
    setDeferred(undefined)
    queryClient.setQueryData<RoomPages>(JSON.parse(key), trimToFirstPages)
    void queryClient.invalidateQueries({ queryKey: JSON.parse(key) })
  }
  const needsRefresh = deferred?.listKey === key
  return { needsRefresh, changed: needsRefresh ? deferred.roomIds.size : 0, update }
}

/** A page that is still loading counts too, because its request and a refetch cancel each other. */
const hasSeveralPages = (queryClient: QueryClient, queryKey: readonly unknown[]): boolean => {
  const state = queryClient.getQueryState<RoomPages>(queryKey)
  const isLoadingMore = state?.fetchStatus === 'fetching' && state.fetchMeta?.fetchMore !== undefined
  return isLoadingMore || (state?.data?.pages.length ?? 0) > 1
}

/**
 * Refetches the list if only its first page is loaded and the pointer is not over it. Otherwise, updates the changed rooms in
 * place without reordering the list.
 *
 * @param changed The IDs of the changed rooms. If omitted, any room may have changed.
 * @returns Whether the whole list is now up to date.
 */
const refreshList = async (queryClient: QueryClient, queryKey: readonly unknown[], changed?: ReadonlySet<string>): Promise<boolean> => {
  const pages = queryClient.getQueryData<RoomPages>(queryKey)?.pages ?? []
  if (!hasSeveralPages(queryClient, queryKey) && !document.querySelector('main table:hover')) {
    await queryClient.invalidateQueries({ queryKey })
    return !hasSeveralPages(queryClient, queryKey)
  }
  const shown = pages.flatMap(({ items }) => items.filter(({ roomId }) => changed?.has(roomId) ?? true))
  if (shown.length === 0) {
    return false
  }
  const fresh = new Map((await fetchLatestRooms(shown)).map((room) => [room.roomId, room as Partial<Room>]))
  const updatePage = (page: RoomPages['pages'][number]) =>
    page.items.some(({ roomId }) => fresh.has(roomId))
      ? { ...page, items: page.items.map((room) => ({ ...room, ...fresh.get(room.roomId) })) }
      : page
  queryClient.setQueryData<RoomPages>(queryKey, (data) => data && { ...data, pages: data.pages.map(updatePage) })
  return false
}

/** Fetches the changed rooms individually if there are at most five. Otherwise, fetches the 100 most recently updated rooms. */
const fetchLatestRooms = async (rooms: readonly Room[]) => {
  if (rooms.length > 5) {
    return (await apiClient.GET('/v1/rooms', { params: { query: { sort: '-updatedAt', limit: 100 } } })).data?.items ?? []
  }
  const responses = await Promise.all(rooms.map(({ roomId }) => apiClient.GET('/v1/rooms/{roomId}', { params: { path: { roomId } } })))
  return responses.flatMap(({ data }) => data ?? [])
}
