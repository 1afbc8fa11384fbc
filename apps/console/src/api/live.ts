import { useQueryClient, type Query } from '@tanstack/react-query'
import { useEffect, useEffectEvent, useMemo, useRef } from 'react'
import { wholeAddressOf, type Schemas } from './client.js'
import { useCan } from './session.js'
import type { Told, Wanted } from './shared-stream.js'
import { createStream, type Listener } from './stream.js'

/**
 * Other windows of the console, where the browser lets them share something. One alone has a connection of its own: for a shared one the
 * browser keeps a program beside the page, and reports the page as loading for as long.
 */
const windows = 'SharedWorker' in globalThis ? new BroadcastChannel('room-ledger windows') : undefined
let isAlone = true
const whenNotAlone = new Set<() => void>()
windows?.addEventListener('message', ({ data }: MessageEvent<'hello' | 'here'>) => {
  if (data === 'hello') {
    windows.postMessage('here')
  }
  isAlone = false
  whenNotAlone.forEach((share) => share())
})
windows?.postMessage('hello')

/** Listens with all other windows. @returns what ends it */
const listenTogether = ({ filter, onEvent, onOpen }: Listener): (() => void) => {
  const { port } = new SharedWorker(new URL('./shared-stream.ts', import.meta.url), { type: 'module' })
  port.addEventListener('message', ({ data }: MessageEvent<Told>) => (data ? onEvent(data) : onOpen()))
  port.start()
  port.postMessage({ address: wholeAddressOf('/v1/events/stream?'), filter } satisfies Wanted)
  return () => port.postMessage(undefined)
}

/** Listens alone until there is another window. @returns what ends it */
const listen = ({ filter, onEvent, onOpen }: Listener): (() => void) => {
  if (!isAlone) {
    return listenTogether({ filter, onEvent, onOpen })
  }
  let last = ''
  // For a moment there are two connections.
  const once = (event: Schemas['CloudEvent']) => {
    if (event.id !== last) {
      onEvent(event)
    }
    last = event.id
  }
  let endAlone: (() => void) | undefined = createStream()(`${wholeAddressOf('/v1/events/stream?')}${filter}&`, {
    filter,
    onEvent: once,
    onOpen,
  })
  let endTogether: (() => void) | undefined
  const share = () => {
    const begin = () => {
      endAlone?.()
      endAlone = undefined
      onOpen()
    }
    endTogether ??= listenTogether({ filter, onEvent: once, onOpen: begin })
  }
  whenNotAlone.add(share)
  return () => {
    whenNotAlone.delete(share)
    endAlone?.()
    endTogether?.()
  }
}

/** Events that a page keeps until somebody sees it again; a list of changes has as many at the most. */
const maxKept = 5_000

/** What the feed reports from now on, one event after the other. A page that nobody sees keeps them, and does nothing until it is seen. */
export const useLiveEvents = ({ onEvent, onOpen, filter = '' }: Pick<Listener, 'onEvent'> & Partial<Listener>): void => {
  const can = useCan()('events:read')
  const kept = useRef<Schemas['CloudEvent'][]>([])
  const take = useEffectEvent((event: Schemas['CloudEvent']) => {
    if (!document.hidden) {
      return onEvent(event)
    }
    if (kept.current.push(event) > maxKept) {
      kept.current.shift()
    }
  })
  const begin = useEffectEvent(() => onOpen?.())
  useEffect(() => {
    const catchUp = () => document.hidden || kept.current.splice(0).forEach((event) => take(event))
    document.addEventListener('visibilitychange', catchUp)
    return () => document.removeEventListener('visibilitychange', catchUp)
  }, [])
  useEffect(() => {
    if (can) {
      return listen({ filter, onEvent: (event) => take(event), onOpen: () => begin() })
    }
  }, [can, filter])
}

const ofRoom = ['/v1/rooms/{roomId}', '/v1/rooms/{roomId}/operations', '/v1/operations/{operationId}']

/** For `invalidateQueries`: what is read of a room, and its operations; the rest of its screen asks for the room's position, and follows. */
export const isAbout = (roomId: string) => (query: Query) => {
  const [, path = '', init] = query.queryKey as readonly [string, string?, { readonly params?: { readonly path?: { roomId?: string } } }?]
  return ofRoom.includes(path) && (init?.params?.path?.roomId ?? roomId) === roomId
}

/**
 * Gathers reports: a busy feed has `work` done every now and then, not for each event.
 * @param after milliseconds from the first report until `work` is done with all until then; five times as many lie between two times
 * @returns what takes a report
 */
export const gathering = <Report>(after: number, work: (reports: readonly Report[]) => unknown): ((report: Report) => void) => {
  let reports: Report[] = []
  let last = 0
  const finish = () => {
    const gathered = reports
    reports = []
    last = Date.now()
    work(gathered)
  }
  return (report) => {
    if (reports.push(report) === 1) {
      setTimeout(finish, Math.max(after, last + 5 * after - Date.now()))
    }
  }
}

/** Reads a room again when the feed reports something about it. What else is shown of it asks for the room's position, and follows. */
export const useFreshRoom = (roomId: string): void => {
  const queryClient = useQueryClient()
  const refresh = useMemo(
    () => gathering<unknown>(200, () => queryClient.invalidateQueries({ predicate: isAbout(roomId) })),
    [queryClient, roomId],
  )
  useLiveEvents({ onEvent: refresh, onOpen: () => refresh(undefined), filter: `roomId=${encodeURIComponent(roomId)}` })
}
