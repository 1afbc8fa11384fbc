import { useEffect, useMemo, useState, type ReactNode } from 'react'
import { discardKeyFromLink, SessionContext, useSessionQuery, type Session } from '../api/session.js'
import { QueryResult } from '../components/page.js'
import { SignInAgainDialog, SignInPage } from './sign-in.js'

const hasUnsentInput = (): boolean =>
  document.querySelector('dialog[open] form') !== null ||
  [...document.querySelectorAll<HTMLInputElement>('#main form :is(input:not([type=checkbox], [type=radio]), textarea)')].some(
    ({ value, defaultValue }) => value !== defaultValue,
  )

/** Shows the sign-in form unless there is a session. If the session ends while the user is typing, the page stays mounted behind the form. */
export const RequireSession = ({ children }: { readonly children: ReactNode }) => (
  <QueryResult query={useSessionQuery()}>{(session) => <SessionBoundary session={session}>{children}</SessionBoundary>}</QueryResult>
)

const SessionBoundary = ({ session, children }: { readonly session: Session; readonly children: ReactNode }) => {
  const [lastSession, setLastSession] = useState(session)
  // This runs after the sign-in form's effect, if there is a form.
  useEffect(discardKeyFromLink, [])
  if (session.user && session !== lastSession) {
    setLastSession(session)
  }
  const { user } = lastSession
  const hasEnded = user !== null && session.user === null
  const keepsPage = useMemo(() => !hasEnded || hasUnsentInput(), [hasEnded])
  if (!user || !keepsPage) {
    return <SignInPage session={session} hasEnded={hasEnded} />
  }
  // The key discards the input if someone else signs in.
  return (
    <SessionContext key={`${user.kind} ${user.id}`} value={lastSession}>
      {children}
      {hasEnded && <SignInAgainDialog isOidc={user.kind === 'oidc' && session.oidc} onClose={() => setLastSession(session)} />}
    </SessionContext>
  )
}
