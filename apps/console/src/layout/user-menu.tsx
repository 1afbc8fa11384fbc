import { withBasePath, basePath } from '../api/client.js'
import { useSession, useSignIn, useSignOut, type Session } from '../api/session.js'
import { Field, Form, Select } from '../components/form.js'
import { Button, ErrorNotice } from '../components/page.js'
import { Badge } from '../components/inline.js'
import { Time, usePreferences, useUiStrings, type Language, type TimeZoneChoice } from '../preferences/preferences.js'

/** The menu that shows the signed-in user, their scopes, and the language and time zone settings. */
export const UserMenu = () => {
  const { userMenu: texts, keys } = useUiStrings()
  const user = useSession().data?.user
  const signOut = useSignOut()
  if (!user) {
    return null
  }
  return (
    <>
      <Button className="plain cut" label={user.id} popoverTarget="viewer" aria-label={texts.title(user.id)} />
      <div id="viewer" popover="auto">
        <p>
          {texts.kinds[user.kind]} <strong>{user.id}</strong>
        </p>
        <p className="row">
          {keys.scopes}:
          {user.scopes.map((scope) => (
            <Badge key={scope}>{scope}</Badge>
          ))}
        </p>
        <p className="quiet">
          {texts.sessionExpires} <Time at={user.expiresAt} />
        </p>
        <PreferenceFields />
        <Button kind="main" label={texts.signOut} onClick={() => void signOut()} />
      </div>
    </>
  )
}

export const PreferenceFields = () => {
  const { language, zone, change } = usePreferences()
  const texts = useUiStrings().userMenu
  const languages = { en: 'English', zh: '中文' }
  const zones = { local: new Intl.DateTimeFormat().resolvedOptions().timeZone, utc: 'UTC' }
  return (
    <div className="fields">
      <label>
        {texts.language}
        <Select value={language} options={languages} onChange={({ target }) => change({ language: target.value as Language })} />
      </label>
      <label>
        {texts.zone}
        <Select value={zone} options={zones} onChange={({ target }) => change({ zone: target.value as TimeZoneChoice })} />
      </label>
    </div>
  )
}

export const SignInPage = ({ session }: { readonly session: Session }) => {
  const texts = useUiStrings().signIn
  const { mutate, error, isPending } = useSignIn()
  // The path to return to after signing in. It excludes the base path, because the service does not see the proxy's prefix.
  const returnPath = location.pathname.slice(basePath.length) + location.search
  return (
    <main className="sign-in">
      <h1>Room Ledger</h1>
      <p>{texts.about}</p>
      <Form onSubmit={(read) => mutate({ body: { apiKey: read('apiKey') } })}>
        <Field label={texts.apiKey} name="apiKey" type="password" autoComplete="current-password" required autoFocus />
        <button type="submit" disabled={isPending}>
          {texts.signIn}
        </button>
      </Form>
      {session.oidc && <a href={withBasePath(`/session/oidc?to=${encodeURIComponent(returnPath)}`)}>{texts.withOidc}</a>}
      <ErrorNotice error={error} />
      <p className="quiet">{session.sandbox ? texts.sandboxHint : texts.hint}</p>
      <PreferenceFields />
    </main>
  )
}
