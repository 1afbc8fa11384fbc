import { useQuery, useQueryClient } from '@tanstack/react-query'
import { Link, Navigate, Outlet, useLocation } from '@tanstack/react-router'
import { useEffect, type ReactNode } from 'react'
import { api, canRetry, apiClient } from '../api/client.js'
import { useHasScope, useSession, type Scope } from '../api/session.js'
import { QueryResult, Notice } from '../components/page.js'
import { Badge } from '../components/inline.js'
import { useShortTimeFormat, useUiStrings } from '../preferences/preferences.js'
import { GlobalSearch } from './global-search.js'
import { SignInPage, UserMenu } from './user-menu.js'

/** The layout around every page. Without a session, it renders only the sign-in form. */
export const AppLayout = () => (
  <QueryResult query={useSession()}>
    {(session) => (session.user ? <SignedInLayout isSandbox={session.sandbox} /> : <SignInPage session={session} />)}
  </QueryResult>
)

/** Shows the number of anomalies that have not been reviewed. */
const AnomalyBadge = () => {
  const texts = useUiStrings().audit
  const { data } = api.useQuery('get', '/v1/audit/anomalies/open', {}, { refetchInterval: 30_000 })
  if (!data?.open) {
    return null
  }
  return (
    <span className="warn" title={texts.unreviewedCount(data.open)}>
      {data.open > 999 ? '999+' : data.open}
    </span>
  )
}

const SignedInLayout = ({ isSandbox }: { readonly isSandbox: boolean }) => {
  const texts = useUiStrings().layout
  const hasScope = useHasScope()
  const { pathname } = useLocation()
  return (
    <>
      <a className="skip" href="#main">
        {texts.skipToContent}
      </a>
      <header className="bar">
        <Link to="/">Room Ledger</Link>
        {isSandbox && (
          <Badge tone="warn" title={texts.sandboxDetail}>
            SANDBOX
          </Badge>
        )}
        {hasScope('rooms:read') && <GlobalSearch />}
        <HealthIndicator />
        <UserMenu />
      </header>
      <nav aria-label={texts.mainMenu}>
        {menuPages
          .filter(([, scope]) => hasScope(scope))
          .map(([name]) => (
            <span key={name}>
              {/* Preload each page's code, so that it still opens while the service is down or after a deployment replaces the files. */}
              <Link to={`/${name}`} preload="render">
                {texts[name]}
              </Link>
              {name === 'audit' && <AnomalyBadge />}
            </span>
          ))}
      </nav>
      <main id="main" tabIndex={-1}>
        <RequireScope>
          <Outlet key={pathname} />
        </RequireScope>
      </main>
    </>
  )
}

/** Summarizes the service's health with a color and a short label. The Health page has the details. */
const HealthIndicator = () => {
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
  const { data: state = 'checking' } = useQuery({
    queryKey: ['health'],
    queryFn: async () => {
      const { data } = await apiClient.GET('/health/ready')
      if (!data) {
        return 'notReady'
      }
      if (data.drift === 'held') {
        return 'held'
      }
      if (data.callbacks === 'callbacks-missing') {
        return 'callbacksMissing'
      }
      return data.details['deliveries']?.['reachable'] === false ? 'webhooksFailing' : 'ready'
    },
    refetchInterval: 15_000,
  })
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
  const dot = <span className={`dot ${isUnreachable ? 'unreachable' : state}`}>{text}</span>
  return hasScope('admin') ? <Link to="/health">{dot}</Link> : dot
}

/** The pages in the navigation menu, each with the scope that it requires. */
const menuPages = [
  ['rooms', 'rooms:read'],
  ['broadcasts', 'rooms:read'],
  ['operations', 'rooms:read'],
  ['callbacks', 'admin'],
  ['webhooks', 'events:read'],
  ['feed', 'events:read'],
  ['audit', 'audit:read'],
  ['health', 'admin'],
  ['keys', 'admin'],
] as const satisfies readonly (readonly [string, Scope])[]

const requiredScopes: Readonly<Record<string, Scope>> = { ...Object.fromEntries(menuPages), accounts: 'rooms:read', events: 'audit:read' }

/** Redirects to the first page that the user is allowed to see. */
export const HomeRedirect = () => {
  const texts = useUiStrings().states
  const hasScope = useHasScope()
  const first = menuPages.find(([, scope]) => hasScope(scope))
  return first ? <Navigate to={`/${first[0]}`} replace /> : <Notice title={texts.forbidden} />
}

/**
 * Renders the page only if the user has the required scope, and otherwise names the missing scope. This avoids sending requests that
 * would be denied and recorded in the access log.
 */
const RequireScope = ({ children }: { readonly children: ReactNode }) => {
  const texts = useUiStrings().states
  const hasScope = useHasScope()
  const scope = requiredScopes[useLocation().pathname.split('/')[1]!]
  if (!scope || hasScope(scope)) {
    return children
  }
  return (
    <Notice role="alert" title={texts.forbidden}>
      {texts.scopeMissing(scope)}
    </Notice>
  )
}
