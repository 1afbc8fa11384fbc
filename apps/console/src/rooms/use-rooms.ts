import { keepPreviousData, useQueryClient, type InfiniteData, type QueryClient } from '@tanstack/react-query'
import { useEffect, useMemo, useState } from 'react'
import { api, apiClient, type Schemas } from '../api/client.js'
import { createBatcher, useLiveEvents, usePollingWithoutFeed } from '../api/live-events.js'
import { trimToFirstPages, paginationOptions } from '../api/pagination.js'
import type { SearchParams } from '../components/filters.js'

type Room = Schemas['ListedRoom']
type RoomPages = InfiniteData<{ readonly items: readonly Room[]; readonly nextCursor: string | null }>

/** How long to wait for the search index to catch up with an event from the feed. */
const indexDelayMs = 400

const noRoomIds: ReadonlySet<string> = new Set()

/**
 * Returns the rooms that match the filters, and keeps them up to date. `changed` counts the rooms that may need to be added to the list,
 * removed from it, or moved within it. These changes are applied only when `update` is called, so that rows never shift under the pointer.
 */
export const useRooms = (search: SearchParams) => {
  const query = { ...search, limit: 100, count: true } as NonNullable<Parameters<typeof apiClient.GET<'/v1/rooms', object>>[1]>
  const init = { params: { query } }
  const rooms = api.useInfiniteQuery('get', '/v1/rooms', init, { ...paginationOptions, placeholderData: keepPreviousData })
  return { rooms, ...useLiveRooms(['get', '/v1/rooms', init]) }
}

const useLiveRooms = (queryKey: readonly unknown[]) => {
  const queryClient = useQueryClient()
  const key = JSON.stringify(queryKey)
  const [{ changed, listKey }, setChanged] = useState({ changed: noRoomIds, listKey: key })
  const refresh = useMemo(
    () =>
      createBatcher<string>(indexDelayMs, async (roomIds) => {
        if (await refreshList(queryClient, JSON.parse(key), new Set(roomIds))) {
          return setChanged({ changed: noRoomIds, listKey: key })
        }
        setChanged((previous) => ({
          changed: new Set([...(previous.listKey === key ? previous.changed : noRoomIds), ...roomIds]),
          listKey: key,
        }))
      }),
    [queryClient, key],
  )
  // A failure needs no handling, because another poll or connection follows.
  const refreshAll = () => refreshList(queryClient, queryKey).catch(() => undefined)
  // Rooms may have changed while the stream was disconnected.
  useLiveEvents({ onEvent: ({ subject }) => refresh(subject), onOpen: () => setTimeout(refreshAll, indexDelayMs) })
  usePollingWithoutFeed(() => queryClient.isFetching({ queryKey }) > 0 || refreshAll())
  // Trim the cached list on unmount. When the user returns, each cached page is refetched with a separate request.
  useEffect(() => () => void queryClient.setQueryData<RoomPages>(JSON.parse(key), trimToFirstPages), [queryClient, key])
  const update = () => {
    setChanged({ changed: noRoomIds, listKey: key })
    queryClient.setQueryData<RoomPages>(JSON.parse(key), trimToFirstPages)
    void queryClient.invalidateQueries({ queryKey: JSON.parse(key) })
  }
  return { changed: listKey === key ? changed.size : 0, update }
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
  if (pages.length <= 1 && !document.querySelector('main table:hover')) {
    await queryClient.invalidateQueries({ queryKey })
    return true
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
