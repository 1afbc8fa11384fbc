import { BookOpen, ChevronDown, LogOut } from 'lucide-react'
import { useState } from 'react'
import { formatCredential } from '#room'
import { withBasePath } from '../api/client.js'
import { useSession, useSignOut } from '../api/session.js'
import { Select } from '../components/form.js'
import { Button, ErrorNotice } from '../components/page.js'
import { Avatar, Badge } from '../components/inline.js'
import { Time, usePreferences, useUiStrings, type Language } from '../preferences/preferences.js'
import { getTimeZoneName, listTimeZoneChoices } from '../preferences/time-zone.js'

/** The menu that shows the signed-in user, their scopes, and the language and time zone settings. */
export const UserMenu = () => {
  const { userMenu: texts, keys } = useUiStrings()
  const user = useSession()?.user
  const signOut = useSignOut()
  const [isOpen, setOpen] = useState(false)
  if (!user) {
    return null
  }
  return (
    <>
      <button type="button" className="plain user" popoverTarget="viewer">
        <Avatar account={user.name ?? user.id} />
        <span className="cut">
          <small>{texts.signedInAs}</small> <strong className="cut">{user.name ?? user.id}</strong>
        </span>
        <ChevronDown />
      </button>
      <div id="viewer" popover="auto" onBeforeToggle={({ newState }) => setOpen(newState === 'open')}>
        <div className="stack">
          <p>
            <strong className="line">{formatCredential(user)}</strong>
            <span className="quiet small">
              <span className="line">{texts.kinds[user.kind]}</span>
              {texts.sessionExpires} <Time at={user.expiresAt} />
            </span>
          </p>
          <ul className="row" aria-label={keys.scopes}>
            {user.scopes.map((scope) => (
              <li key={scope}>
                <Badge>{scope}</Badge>
              </li>
            ))}
          </ul>
        </div>
        {/* The list of time zones has hundreds of options, so render it only while the menu is open. */}
        {isOpen && <PreferenceFields />}
        <div className="menu">
          <a className="button plain" href={withBasePath('/docs')} target="_blank" rel="noreferrer">
            <BookOpen />
            {texts.apiDocs}
          </a>
          <Button kind="plain" icon={LogOut} label={texts.signOut} onClick={() => signOut.mutate({})} />
        </div>
        <ErrorNotice error={signOut.error} />
      </div>
    </>
  )
}

export const PreferenceFields = () => {
  const { language, zone, change } = usePreferences()
  const texts = useUiStrings().userMenu
  const languages = { en: 'English', zh: '中文' }
  // Include the stored choice, because a browser update can replace a zone's name in the list with a newer one.
  const choices = [...listTimeZoneChoices(), zone]
  const zoneNames = Object.fromEntries(choices.map((choice) => [choice, getTimeZoneName(choice)]))
  const zones = { ...zoneNames, local: texts.localZone(getTimeZoneName('local')) }
  return (
    <div className="fields">
      <label>
        {texts.language}
        <Select value={language} options={languages} onChange={({ target }) => change({ language: target.value as Language })} />
      </label>
      <label>
        {texts.zone}
        <Select value={zone} options={zones} onChange={({ target }) => change({ zone: target.value })} />
      </label>
    </div>
  )
}
