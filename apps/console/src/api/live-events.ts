import { useQueryClient, type Query } from '@tanstack/react-query'
import { useEffect, useEffectEvent, useMemo, useRef } from 'react'
import { serviceUrl, type Schemas } from './client.js'
import { useHasScope } from './session.js'
import type { StreamMessage, SubscribeMessage } from './shared-stream-worker.js'
import { createEventStream, type StreamListener } from './event-stream.js'

/**
 * Detects whether other console tabs are open. It is undefined if the browser does not support shared workers. A single tab avoids the
 * shared worker, because the browser shows the page as loading for as long as the worker runs.
 */
const tabChannel = 'SharedWorker' in globalThis ? new BroadcastChannel('room-ledger windows') : undefined
let isOnlyTab = true
const otherTabListeners = new Set<() => void>()
tabChannel?.addEventListener('message', ({ data }: MessageEvent<'hello' | 'here'>) => {
  if (data === 'hello') {
    tabChannel.postMessage('here')
  }
  isOnlyTab = false
  otherTabListeners.forEach((switchToShared) => switchToShared())
})
tabChannel?.postMessage('hello')

/** Subscribes through the shared worker, which keeps one connection for all tabs. Returns an unsubscribe function. */
const subscribeShared = ({ filter, onEvent, onOpen }: StreamListener): (() => void) => {
  const { port } = new SharedWorker(new URL('./shared-stream-worker.ts', import.meta.url), { type: 'module' })
  port.addEventListener('message', ({ data }: MessageEvent<StreamMessage>) => (data ? onEvent(data) : onOpen()))
  port.start()
  port.postMessage({ url: serviceUrl('/v1/events/stream?'), filter } satisfies SubscribeMessage)
  return () => port.postMessage(undefined)
}

/** Subscribes on this tab's own connection, and switches to the shared worker if another tab opens. Returns an unsubscribe function. */
const subscribe = ({ filter, onEvent, onOpen }: StreamListener): (() => void) => {
  if (!isOnlyTab) {
    return subscribeShared({ filter, onEvent, onOpen })
  }
  let lastEventId = ''
  // While switching from this tab's connection to the shared one, both are briefly open, so an event can arrive twice.
  const deduplicate = (event: Schemas['CloudEvent']) => {
    if (event.id !== lastEventId) {
      onEvent(event)
    }
    lastEventId = event.id
  }
  let unsubscribeOwn: (() => void) | undefined = createEventStream()(`${serviceUrl('/v1/events/stream?')}${filter}&`, {
    filter,
    onEvent: deduplicate,
    onOpen,
  })
  let unsubscribeShared: (() => void) | undefined
  const switchToShared = () => {
    const onSharedOpen = () => {
      unsubscribeOwn?.()
      unsubscribeOwn = undefined
      onOpen()
    }
    unsubscribeShared ??= subscribeShared({ filter, onEvent: deduplicate, onOpen: onSharedOpen })
  }
  otherTabListeners.add(switchToShared)
  return () => {
    otherTabListeners.delete(switchToShared)
    unsubscribeOwn?.()
    unsubscribeShared?.()
  }
}

/** The maximum number of events that a hidden tab buffers. Beyond that, the oldest are dropped. */
const maxBufferedEvents = 5_000

/** Calls `onEvent` for each new event in the feed. A hidden tab buffers the events and processes them when it becomes visible. */
export const useLiveEvents = ({ onEvent, onOpen, filter = '' }: Pick<StreamListener, 'onEvent'> & Partial<StreamListener>): void => {
  const canReadEvents = useHasScope()('events:read')
  const buffer = useRef<Schemas['CloudEvent'][]>([])
  const handleEvent = useEffectEvent((event: Schemas['CloudEvent']) => {
    if (!document.hidden) {
      return onEvent(event)
    }
    if (buffer.current.push(event) > maxBufferedEvents) {
      buffer.current.shift()
    }
  })
  const handleOpen = useEffectEvent(() => onOpen?.())
  useEffect(() => {
    const catchUp = () => {
      if (!document.hidden) {
        buffer.current.splice(0).forEach((event) => handleEvent(event))
      }
    }
    document.addEventListener('visibilitychange', catchUp)
    return () => document.removeEventListener('visibilitychange', catchUp)
  }, [])
  useEffect(() => {
    if (canReadEvents) {
      return subscribe({ filter, onEvent: (event) => handleEvent(event), onOpen: () => handleOpen() })
    }
  }, [canReadEvents, filter])
}

const pollIntervalMs = 4_000

/** Calls `poll` regularly while the tab is visible, if the user's scopes do not allow `useLiveEvents`. */
export const usePollingWithoutFeed = (poll: () => unknown): void => {
  const canReadEvents = useHasScope()('events:read')
  const handleTick = useEffectEvent(() => document.hidden || poll())
  useEffect(() => {
    if (!canReadEvents) {
      const timer = setInterval(() => handleTick(), pollIntervalMs)
      return () => clearInterval(timer)
    }
  }, [canReadEvents])
}

const roomQueryPaths = ['/v1/rooms/{roomId}', '/v1/rooms/{roomId}/operations']

/**
 * Returns an `invalidateQueries` predicate that matches the queries for a room and for its list of operations. The page's other queries
 * have the room's log position in their keys, so they refetch when the position changes.
 *
 * @param options.includesOperations Whether to match every query for a single operation too. Those queries have no room ID in their keys,
 * so pass false in code that runs for each of many rooms.
 */
export const createRoomQueryPredicate =
  (roomId: string, { includesOperations = true } = {}) =>
  (query: Query): boolean => {
    const [, path = '', init] = query.queryKey as readonly [string, string?, { readonly params?: { readonly path?: { roomId?: string } } }?]
    if (path === '/v1/operations/{operationId}') {
      return includesOperations
    }
    return roomQueryPaths.includes(path) && init?.params?.path?.roomId === roomId
  }

/**
 * Collects items and processes them in batches, so that a busy feed does not trigger work for every event.
 *
 * @param delayMs The delay from a batch's first item until the batch is processed. The interval between batches is at least five times
 * this delay.
 * @returns A function that adds an item to the current batch.
 */
export const createBatcher = <Item>(delayMs: number, processBatch: (items: readonly Item[]) => unknown): ((item: Item) => void) => {
  let items: Item[] = []
  let lastFlushAt = 0
  const flush = () => {
    const batch = items
    items = []
    lastFlushAt = Date.now()
    processBatch(batch)
  }
  return (item) => {
    if (items.push(item) === 1) {
      setTimeout(flush, Math.max(delayMs, lastFlushAt + 5 * delayMs - Date.now()))
    }
  }
}

/** Refetches a room whenever it may have changed. Its history and owner queries then refetch automatically. */
export const useLiveRoom = (roomId: string): void => {
  const queryClient = useQueryClient()
  const refresh = useMemo(
    () => createBatcher<unknown>(200, () => queryClient.invalidateQueries({ predicate: createRoomQueryPredicate(roomId) })),
    [queryClient, roomId],
  )
  useLiveEvents({ onEvent: refresh, onOpen: () => refresh(undefined), filter: `roomId=${encodeURIComponent(roomId)}` })
  usePollingWithoutFeed(() => queryClient.invalidateQueries({ predicate: createRoomQueryPredicate(roomId) }, { cancelRefetch: false }))
}
