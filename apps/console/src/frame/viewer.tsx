import { addressOf, basePath } from '../api/client.js'
import { useSession, useSignIn, useSignOut, type Session } from '../api/session.js'
import { Field, Form, Select } from '../parts/form.js'
import { Button, Failure } from '../parts/page.js'
import { Badge } from '../parts/small.js'
import { Time, usePreferences, useTexts, type Language, type Zone } from '../preferences/preferences.js'

/** Who is signed in, with which scopes; language and zone. */
export const Viewer = () => {
  const { viewer: texts, keys } = useTexts()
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
          {texts.until} <Time at={user.expiresAt} />
        </p>
        <Choices />
        <Button kind="main" label={texts.signOut} onClick={() => void signOut()} />
      </div>
    </>
  )
}

export const Choices = () => {
  const { language, zone, change } = usePreferences()
  const texts = useTexts().viewer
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
        <Select value={zone} options={zones} onChange={({ target }) => change({ zone: target.value as Zone })} />
      </label>
    </div>
  )
}

export const SignIn = ({ session }: { readonly session: Session }) => {
  const texts = useTexts().signIn
  const { mutate, error, isPending } = useSignIn()
  // Where to go on, for the service: it knows nothing of what its proxy puts before.
  const to = location.pathname.slice(basePath.length) + location.search
  return (
    <main className="sign-in">
      <h1>Room Ledger</h1>
      <p>{texts.about}</p>
      <Form onSend={(read) => mutate({ body: { apiKey: read('apiKey') } })}>
        <Field label={texts.apiKey} name="apiKey" type="password" autoComplete="current-password" required autoFocus />
        <button type="submit" disabled={isPending}>
          {texts.signIn}
        </button>
      </Form>
      {session.oidc && <a href={addressOf(`/session/oidc?to=${encodeURIComponent(to)}`)}>{texts.withAccount}</a>}
      <Failure error={error} />
      <p className="quiet">{session.sandbox ? texts.sandboxHint : texts.hint}</p>
      <Choices />
    </main>
  )
}
