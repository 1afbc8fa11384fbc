import { Link } from '@tanstack/react-router'
import { useState } from 'react'
import { api } from '../api/client.js'
import { buildExportUrl } from '../api/download-urls.js'
import { flattenPages, paginationOptions, useLoadEveryPage } from '../api/pagination.js'
import { useHasScope } from '../api/session.js'
import { Button, DownloadLink, Notice, Section } from '../components/page.js'
import { usePageStrings } from '../preferences/preferences.js'
import { accountTexts } from '../texts/account.js'
import { privacyTexts } from '../texts/privacy.js'
import { EraseDialog } from './erase-dialog.js'

/** Buttons for handling a privacy request. The user can export all data about the account or erase it. */
export const PersonalData = ({ account }: { readonly account: string }) => {
  const texts = usePageStrings(accountTexts)
  const hasScope = useHasScope()
  const [isErasing, setErasing] = useState(false)
  if (!hasScope('audit:read') && !hasScope('admin')) {
    return null
  }
  return (
    <Section title={texts.personalData}>
      <AccountHolds account={account} />
      <ul className="items wraps">
        {hasScope('audit:read') && (
          <li>
            <p>
              <strong>{texts.accessRequest}</strong>
              <span className="line quiet">{texts.accessRequestDetail}</span>
            </p>
            <div className="row">
              {['ndjson', 'csv'].map((format) => (
                <DownloadLink
                  key={format}
                  label={texts.exportAll(format.toUpperCase())}
                  href={buildExportUrl(format, { subject: account })}
                  fileName={`${account}-personal-data.${format}`}
                />
              ))}
            </div>
          </li>
        )}
        {hasScope('admin') && (
          <li>
            <p>
              <strong>{texts.erasure.request}</strong>
              <span className="line quiet">{texts.erasure.requestDetail}</span>
            </p>
            <Button kind="danger" label={texts.erasure.title} onClick={() => setErasing(true)} />
          </li>
        )}
      </ul>
      {isErasing && <EraseDialog account={account} onClose={() => setErasing(false)} />}
    </Section>
  )
}

/** Shows the holds that name the account. One that covers it through a room appears in the erasure's preview. */
const AccountHolds = ({ account }: { readonly account: string }) => {
  const texts = usePageStrings(privacyTexts).legalHolds
  const query = api.useInfiniteQuery(
    'get',
    '/v1/legal-holds',
    { params: { query: { active: true, limit: 500 } } },
    { ...paginationOptions, refetchOnWindowFocus: false },
  )
  useLoadEveryPage(query)
  const holdIds = (query.data ? flattenPages(query.data) : []).filter((hold) => hold.account === account).map(({ holdId }) => holdId)
  return (
    holdIds.length > 0 && (
      <Notice tone="warn" title={texts.coversAccount}>
        <Link to="/audit/legal-holds" search={{ holdIds: holdIds.join(',') }}>
          {texts.title}
        </Link>
      </Notice>
    )
  )
}
