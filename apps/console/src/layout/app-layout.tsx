import { Link, Navigate, Outlet, useLocation } from '@tanstack/react-router'
import type { ReactNode } from 'react'
import { useHasScope, useSession } from '../api/session.js'
import { Notice } from '../components/page.js'
import { Badge } from '../components/inline.js'
import logoUrl from '../icon.svg'
import { useTimeZoneName, useUiStrings } from '../preferences/preferences.js'
import { CompletenessNotices } from './completeness-notices.js'
import { GlobalSearch } from './global-search.js'
import { HealthIndicator } from './health-indicator.js'
import { Navigation, useMenuPages } from './navigation.js'
import { listPageScopes } from '../api/page-scopes.js'
import { RequireSession } from './require-session.js'
import { UserMenu } from './user-menu.js'

/** The layout around every page. Without a session, it renders only the sign-in form. */
export const AppLayout = () => (
  <RequireSession>
    <SignedInLayout />
  </RequireSession>
)

const SignedInLayout = () => {
  const isSandbox = useSession()?.sandbox
  const texts = useUiStrings().layout
  const hasScope = useHasScope()
  const { pathname } = useLocation()
  const zoneName = useTimeZoneName()
  return (
    <>
      <a className="skip" href="#main">
        {texts.skipToContent}
      </a>
      <header className="bar">
        <Link to="/" className="brand">
          <img src={logoUrl} alt="" width={24} height={24} />
          <span>Room Ledger</span>
        </Link>
        {hasScope('rooms:read') && <GlobalSearch />}
        {isSandbox && (
          <Badge tone="warn" title={texts.sandboxDetail}>
            {texts.sandbox}
          </Badge>
        )}
        <HealthIndicator />
        <UserMenu />
      </header>
      <Navigation />
      <main id="main" tabIndex={-1}>
        <p className="time-zone quiet">{texts.timeZoneHint(zoneName)}</p>
        <CompletenessNotices />
        <RequireScope>
          <Outlet key={pathname} />
        </RequireScope>
      </main>
    </>
  )
}

/** Redirects to the first page that the user is allowed to see. */
export const HomeRedirect = () => {
  const { states: texts, signIn } = useUiStrings()
  const [first] = useMenuPages()
  const { pathname } = useLocation()
  // The router keeps rendering this route until the next page has loaded. Another redirect would undo a click on the menu.
  if (pathname !== '/') {
    return null
  }
  return first ? <Navigate to={first.to} replace /> : <Notice title={texts.forbidden}>{signIn.noRole}</Notice>
}

/**
 * Renders the page only if the user has the required scope, and otherwise names the missing scope. This avoids sending requests that
 * would be denied and recorded in the access log.
 */
const RequireScope = ({ children }: { readonly children: ReactNode }) => {
  const texts = useUiStrings().states
  const hasScope = useHasScope()
  const scopes = listPageScopes(useLocation().pathname)
  if (!scopes[0] || scopes.some(hasScope)) {
    return children
  }
  return (
    <Notice role="alert" title={texts.forbidden}>
      {texts.scopeMissing(scopes[0])}
    </Notice>
  )
}
