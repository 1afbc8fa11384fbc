import { useQuery, useQueryClient } from '@tanstack/react-query'
import { Link, Navigate, Outlet, useLocation } from '@tanstack/react-router'
import { useEffect, type ReactNode } from 'react'
import { api, canRetry, client } from '../api/client.js'
import { useCan, useSession, type Scope } from '../api/session.js'
import { Loaded, Notice } from '../parts/page.js'
import { Badge } from '../parts/small.js'
import { useSinceFormat, useTexts } from '../preferences/preferences.js'
import { Search } from './search.js'
import { SignIn, Viewer } from './viewer.js'

/** What stands around every screen. Without a session there is the sign-in form alone. */
export const Frame = () => (
  <Loaded query={useSession()}>
    {(session) => (session.user ? <SignedIn isSandbox={session.sandbox} /> : <SignIn session={session} />)}
  </Loaded>
)

/** How many anomalies wait for somebody. */
const OpenAnomalies = () => {
  const texts = useTexts().audit
  const { data } = api.useQuery('get', '/v1/audit/anomalies/open', {}, { refetchInterval: 30_000 })
  if (!data?.open) {
    return null
  }
  return (
    <span className="warn" title={texts.open(data.open)}>
      {data.open > 999 ? '999+' : data.open}
    </span>
  )
}

const SignedIn = ({ isSandbox }: { readonly isSandbox: boolean }) => {
  const texts = useTexts().frame
  const can = useCan()
  const { pathname } = useLocation()
  return (
    <>
      <a className="skip" href="#main">
        {texts.skip}
      </a>
      <header className="bar">
        <Link to="/">Room Ledger</Link>
        {isSandbox && (
          <Badge tone="warn" title={texts.sandboxDetail}>
            SANDBOX
          </Badge>
        )}
        {can('rooms:read') && <Search />}
        <HealthDot />
        <Viewer />
      </header>
      <nav aria-label={texts.screens}>
        {screens
          .filter(([, scope]) => can(scope))
          .map(([name]) => (
            <span key={name}>
              {/* Its files are loaded now: it opens also while the service is away, and after a new version has replaced them. */}
              <Link to={`/${name}`} preload="render">
                {texts[name]}
              </Link>
              {name === 'audit' && <OpenAnomalies />}
            </span>
          ))}
      </nav>
      <main id="main" tabIndex={-1}>
        <Allowed>
          <Outlet key={pathname} />
        </Allowed>
      </main>
    </>
  )
}

/** Whether the service can do its work, in one colour and a few words; the rest is on the screen Health. */
const HealthDot = () => {
  const texts = useTexts().frame
  const since = useSinceFormat()
  const can = useCan()
  const queryClient = useQueryClient()
  // Costs the service nothing, so it can be asked often. A proxy may answer for one that is away.
  const alive = useQuery({
    queryKey: ['alive'],
    queryFn: async () => {
      const { response } = await client.GET('/health/live', { signal: AbortSignal.timeout(5_000) })
      if (!response.ok) {
        throw new Error(String(response.status))
      }
      return true
    },
    refetchInterval: 2_000,
    retry: false,
    networkMode: 'always',
  })
  const { data: state = 'asking' } = useQuery({
    queryKey: ['health'],
    queryFn: async () => {
      const { data } = await client.GET('/health/ready')
      if (!data) {
        return 'notReady'
      }
      if (data.drift === 'held') {
        return 'held'
      }
      if (data.callbacks === 'callbacks-missing') {
        return 'unheard'
      }
      return data.details['deliveries']?.['reachable'] === false ? 'undelivered' : 'ready'
    },
    refetchInterval: 15_000,
  })
  const isAway = alive.isError
  useEffect(() => {
    // It is there again: what could not be read is read now.
    if (!isAway) {
      void queryClient.refetchQueries({ type: 'active', predicate: ({ state: { error } }) => error !== null && canRetry(error) })
    }
  }, [isAway, queryClient])
  const text =
    isAway && alive.dataUpdatedAt
      ? texts.awaySince(since(new Date(alive.dataUpdatedAt).toISOString()))
      : texts.state[isAway ? 'away' : state]
  const dot = <span className={`dot ${isAway ? 'away' : state}`}>{text}</span>
  return can('admin') ? <Link to="/health">{dot}</Link> : dot
}

/** The screens that have a link, each with the scope that its data needs. */
const screens = [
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

const scopes: Readonly<Record<string, Scope>> = { ...Object.fromEntries(screens), accounts: 'rooms:read', events: 'audit:read' }

/** Shows the first screen that the viewer may see. */
export const Start = () => {
  const texts = useTexts().states
  const can = useCan()
  const first = screens.find(([, scope]) => can(scope))
  return first ? <Navigate to={`/${first[0]}`} replace /> : <Notice title={texts.forbidden} />
}

/** Says what is missing instead of asking the service for what it would refuse: each refusal stands in the access log. */
const Allowed = ({ children }: { readonly children: ReactNode }) => {
  const texts = useTexts().states
  const can = useCan()
  const scope = scopes[useLocation().pathname.split('/')[1]!]
  if (!scope || can(scope)) {
    return children
  }
  return (
    <Notice role="alert" title={texts.forbidden}>
      {texts.scopeMissing(scope)}
    </Notice>
  )
}
