import { useEffect } from 'react'
import { withBasePath, basePath, queryClient } from '../api/client.js'
import { useSessionQuery, useSignIn, type Session } from '../api/session.js'
import { Dialog, Field, Form } from '../components/form.js'
import { ErrorNotice, Notice } from '../components/page.js'
import logoUrl from '../icon.svg'
import { useUiStrings } from '../preferences/preferences.js'
import { PreferenceFields } from './user-menu.js'

/** How often the dialog checks whether the user has signed in from another tab, or the identity provider is back. */
const sessionPollMs = 3_000

export const SignInPage = ({ session, hasEnded }: { readonly session: Session; readonly hasEnded: boolean }) => {
  const texts = useUiStrings().signIn
  return (
    <main className="sign-in">
      <div className="heading">
        <img src={logoUrl} alt="" width={44} height={44} />
        <h1>Room Ledger</h1>
        <p className="quiet">{texts.about}</p>
      </div>
      <div className="card">
        {hasEnded && <Notice title={texts.ended} role="alert" />}
        {session.oidc && <OidcLink />}
        <ApiKeyForm isSecondary={session.oidc} />
        <p className="quiet small">{session.sandbox ? texts.sandboxHint : texts.hint}</p>
      </div>
      <PreferenceFields />
    </main>
  )
}

/** Signs in without leaving the page. The identity provider therefore opens in another tab. */
export const SignInAgainDialog = ({ isOidc, onClose }: { readonly isOidc: boolean; readonly onClose: () => void }) => {
  const texts = useUiStrings().signIn
  useSessionQuery(sessionPollMs)
  // The page's requests fail while this dialog is open, so repeat them afterward.
  useEffect(() => () => void queryClient.invalidateQueries({ predicate: ({ state }) => state.status === 'error' }), [])
  return (
    <Dialog title={texts.ended} onClose={onClose}>
      <div className="stack">
        <p>
          {texts.inputKept} {isOidc && texts.returnToTab}
        </p>
        {isOidc ? <OidcLink target="_blank" /> : <ApiKeyForm />}
      </div>
    </Dialog>
  )
}

const ApiKeyForm = ({ isSecondary = false }: { readonly isSecondary?: boolean }) => {
  const texts = useUiStrings().signIn
  const { mutate, error, isPending } = useSignIn()
  return (
    <Form className={isSecondary ? 'stack divided' : 'stack'} onSubmit={(read) => mutate({ body: { apiKey: read('apiKey') } })}>
      <Field label={texts.apiKey} name="apiKey" type="password" autoComplete="current-password" required autoFocus={!isSecondary} />
      <button type="submit" className={isSecondary ? 'second' : undefined} disabled={isPending}>
        {texts.signIn}
      </button>
      <ErrorNotice error={error} />
    </Form>
  )
}

const OidcLink = ({ target }: { readonly target?: '_blank' }) => {
  // The path to return to after signing in. It excludes the base path, because the service does not see the proxy's prefix.
  const returnPath = location.pathname.slice(basePath.length) + location.search
  return (
    <a className="button main" target={target} href={withBasePath(`/session/oidc?to=${encodeURIComponent(returnPath)}`)}>
      {useUiStrings().signIn.withOidc}
    </a>
  )
}
