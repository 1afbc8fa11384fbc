import { useState } from 'react'
import { api, type Schemas } from '../api/client.js'
import { matchesFilter } from '../api/event-stream.js'
import { useLiveEvents } from '../api/live-events.js'

type FeedEvent = Schemas['CloudEvent']

interface RecentEventsOptions {
  /** The feed filter, as a query string. */
  readonly filter: string
  /** How many past events to load. */
  readonly initialCount: number
  /** The maximum number of events to keep as new ones arrive. */
  readonly maxCount: number
}

/** Returns the most recently recorded events, newest first, and adds new events as they arrive. */
export const useRecentEvents = ({ filter, initialCount, maxCount }: RecentEventsOptions) => {
  const params = { query: { ...Object.fromEntries(new URLSearchParams(filter)), last: initialCount } }
  const query = api.useQuery('get', '/v1/events', { params }, { refetchOnWindowFocus: false, gcTime: 0 })
  const [liveEvents, setLiveEvents] = useState<readonly FeedEvent[]>([])
  const handleEvent = (event: FeedEvent) => {
    if (event.type !== 'room-ledger.SubjectErased') {
      return setLiveEvents((events) => [event, ...events].slice(0, maxCount))
    }
    // Clear the displayed events after an erasure, because they may contain the erased account ID.
    setLiveEvents([])
    void query.refetch()
  }
  // Refetch when the stream connects, so that events recorded between the initial fetch and the connection are not missed.
  useLiveEvents({ onEvent: handleEvent, onOpen: () => void query.refetch(), filter })

  // Events that arrived before the filter changed may not match it.
  const candidates = [...liveEvents.filter((event) => matchesFilter(filter, event)), ...(query.data?.events.toReversed() ?? [])]
  const events = [...new Map(candidates.map((event) => [event.id, event])).values()]
    .toSorted((a, b) => Date.parse(b.recordedtime) - Date.parse(a.recordedtime))
    .slice(0, maxCount)
  return { query, events }
}
