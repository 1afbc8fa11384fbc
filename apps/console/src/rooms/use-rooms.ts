import { keepPreviousData, useQueryClient, type InfiniteData, type QueryClient } from '@tanstack/react-query'
import { useEffect, useMemo, useState } from 'react'
import { api, client, type Schemas } from '../api/client.js'
import { gathering, useLiveEvents } from '../api/live.js'
import { firstPages, paged } from '../api/pages.js'
import type { Search } from '../parts/filters.js'

type Room = Schemas['ListedRoom']
type Rooms = InfiniteData<{ readonly items: readonly Room[]; readonly nextCursor: string | null }>

/** Milliseconds that the search index may take for what the feed reports. */
const settling = 400

const none: ReadonlySet<string> = new Set()

/**
 * The rooms that the filters in the address leave, kept up to date by the feed. `changed` rooms would stand elsewhere, come or go: so that
 * no row moves under the pointer, they do so at `update`.
 */
export const useRooms = (search: Search) => {
  const query = { ...search, limit: 100 } as NonNullable<Parameters<typeof client.GET<'/v1/rooms', object>>[1]>
  const init = { params: { query } }
  const rooms = api.useInfiniteQuery('get', '/v1/rooms', init, { ...paged, placeholderData: keepPreviousData })
  return { rooms, ...useLiveRooms(['get', '/v1/rooms', init]) }
}

const useLiveRooms = (queryKey: readonly unknown[]) => {
  const queryClient = useQueryClient()
  const key = JSON.stringify(queryKey)
  const [{ changed, of }, setChanged] = useState({ changed: none, of: key })
  const refresh = useMemo(
    () =>
      gathering<string>(settling, async (roomIds) => {
        if (await readAgain(queryClient, JSON.parse(key), new Set(roomIds))) {
          return setChanged({ changed: none, of: key })
        }
        setChanged((before) => ({ changed: new Set([...(before.of === key ? before.changed : none), ...roomIds]), of: key }))
      }),
    [queryClient, key],
  )
  useLiveEvents({ onEvent: ({ subject }) => refresh(subject) })
  // Who comes back reads all pages again, each a request of its own.
  useEffect(() => () => void queryClient.setQueryData<Rooms>(JSON.parse(key), firstPages), [queryClient, key])
  const update = () => {
    setChanged({ changed: none, of: key })
    queryClient.setQueryData<Rooms>(JSON.parse(key), firstPages)
    void queryClient.invalidateQueries({ queryKey: JSON.parse(key) })
  }
  return { changed: of === key ? changed.size : 0, update }
}

/**
 * While the first page alone is shown, and nobody points at it, it is read again. Else a room changes where it stands, and the list does
 * not move.
 * @returns whether the list is as the service has it
 */
const readAgain = async (queryClient: QueryClient, queryKey: readonly unknown[], changed: ReadonlySet<string>): Promise<boolean> => {
  const pages = queryClient.getQueryData<Rooms>(queryKey)?.pages ?? []
  if (pages.length <= 1 && !document.querySelector('main table:hover')) {
    await queryClient.invalidateQueries({ queryKey })
    return true
  }
  const shown = pages.flatMap(({ items }) => items.filter(({ roomId }) => changed.has(roomId)))
  if (shown.length === 0) {
    return false
  }
  const fresh = new Map((await read(shown)).map((room) => [room.roomId, room as Partial<Room>]))
  const renew = (page: Rooms['pages'][number]) =>
    page.items.some(({ roomId }) => fresh.has(roomId))
      ? { ...page, items: page.items.map((room) => ({ ...room, ...fresh.get(room.roomId) })) }
      : page
  queryClient.setQueryData<Rooms>(queryKey, (data) => data && { ...data, pages: data.pages.map(renew) })
  return false
}

/** A few rooms are read one by one. Of many, those that changed last are read: one request. */
const read = async (rooms: readonly Room[]) => {
  if (rooms.length > 5) {
    return (await client.GET('/v1/rooms', { params: { query: { sort: '-updatedAt', limit: 100 } } })).data?.items ?? []
  }
  const answers = await Promise.all(rooms.map(({ roomId }) => client.GET('/v1/rooms/{roomId}', { params: { path: { roomId } } })))
  return answers.flatMap(({ data }) => data ?? [])
}
