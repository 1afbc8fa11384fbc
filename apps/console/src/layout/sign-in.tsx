import { withBasePath, basePath } from '../api/client.js'
import { useSignIn, type Session } from '../api/session.js'
import { Field, Form } from '../components/form.js'
import { ErrorNotice } from '../components/page.js'
import logoUrl from '../icon.svg'
import { useUiStrings } from '../preferences/preferences.js'
import { PreferenceFields } from './user-menu.js'

export const SignInPage = ({ session }: { readonly session: Session }) => {
  const texts = useUiStrings().signIn
  const { mutate, error, isPending } = useSignIn()
  // The path to return to after signing in. It excludes the base path, because the service does not see the proxy's prefix.
  const returnPath = location.pathname.slice(basePath.length) + location.search
  return (
    <main className="sign-in">
      <div className="heading">
        <img src={logoUrl} alt="" width={44} height={44} />
        <h1>Room Ledger</h1>
        <p className="quiet">{texts.about}</p>
      </div>
      <div className="card">
        <Form className="stack" onSubmit={(read) => mutate({ body: { apiKey: read('apiKey') } })}>
          <Field label={texts.apiKey} name="apiKey" type="password" autoComplete="current-password" required autoFocus />
          <button type="submit" disabled={isPending}>
            {texts.signIn}
          </button>
        </Form>
        {session.oidc && (
          <a className="button" href={withBasePath(`/session/oidc?to=${encodeURIComponent(returnPath)}`)}>
            {texts.withOidc}
          </a>
        )}
        <ErrorNotice error={error} />
        <p className="quiet small">{session.sandbox ? texts.sandboxHint : texts.hint}</p>
      </div>
      <PreferenceFields />
    </main>
  )
}
