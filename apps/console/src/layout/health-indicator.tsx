import { useQuery, useQueryClient } from '@tanstack/react-query'
import { Link } from '@tanstack/react-router'
import { useEffect } from 'react'
import { canRetry, apiClient } from '../api/client.js'
import { useHasScope } from '../api/session.js'
import { useHealth } from '../health/use-health.js'
import { useShortTimeFormat, useUiStrings } from '../preferences/preferences.js'

const tones = {
  checking: 'quiet',
  ready: 'good',
  held: 'warn',
  callbacksMissing: 'warn',
  forwardingDelayed: 'warn',
  webhooksFailing: 'warn',
  signingStopped: 'bad',
  notReady: 'bad',
}

/** Summarizes the service's health with a color and a short label. The Health page has the details. */
export const HealthIndicator = () => {
  const texts = useUiStrings().layout
  const formatShortTime = useShortTimeFormat()
  const hasScope = useHasScope()
  const queryClient = useQueryClient()
  // The liveness check is cheap, so it is polled often. Check the HTTP status too, because a proxy may return an error response while the
  // service is down.
  const liveness = useQuery({
    queryKey: ['alive'],
    queryFn: async () => {
      const { response } = await apiClient.GET('/health/live', { signal: AbortSignal.timeout(5_000) })
      if (!response.ok) {
        throw new Error(String(response.status))
      }
      return true
    },
    refetchInterval: 2_000,
    retry: false,
    networkMode: 'always',
  })
  const { state } = useHealth()
  const isUnreachable = liveness.isError
  useEffect(() => {
    // When the service is reachable again, refetch the queries that failed.
    if (!isUnreachable) {
      void queryClient.refetchQueries({ type: 'active', predicate: ({ state: { error } }) => error !== null && canRetry(error) })
    }
  }, [isUnreachable, queryClient])
  const text =
    isUnreachable && liveness.dataUpdatedAt
      ? texts.unreachableSince(formatShortTime(new Date(liveness.dataUpdatedAt).toISOString()))
      : texts.healthStates[isUnreachable ? 'unreachable' : state]
  const dot = (
    <span className={`dot ${isUnreachable ? 'bad' : tones[state]}`}>
      <span>{text}</span>
    </span>
  )
  return hasScope('admin') ? (
    <Link to="/health" className="health-indicator">
      {dot}
    </Link>
  ) : (
    <span className="health-indicator">{dot}</span>
  )
}
