import { Link } from '@tanstack/react-router'
import type { ReactNode } from 'react'
import { useHasScope } from '../api/session.js'
import { Page } from '../components/page.js'
import { useCenteredItem } from '../components/use-centered-item.js'
import { listPageScopes } from '../api/page-scopes.js'
import { usePageStrings, useUiStrings } from '../preferences/preferences.js'
import { IntegrityAlert } from './integrity-check.js'
import { SigningStoppedAlert } from '../health/signing-stopped.js'
import { auditListTexts } from '../texts/audit-lists.js'
import { privacyTexts } from '../texts/privacy.js'

/** The layout shared by the audit pages. It shows a tab for each page, and a warning if the ledger cannot be trusted. */
export const AuditLayout = ({ children }: { readonly children: ReactNode }) => {
  const { legalHolds, erasures } = usePageStrings(privacyTexts)
  const { ownerChanges, auditCommands, people, evidenceDownload } = usePageStrings(auditListTexts)
  const { layout, audit: texts, takedowns } = useUiStrings()
  const hasScope = useHasScope()
  const tabList = useCenteredItem('[aria-current]')
  const tabs = [
    ['/audit', texts.tabs.lookup],
    ['/audit/owner-changes', ownerChanges.title],
    ['/audit/takedowns', takedowns.title],
    ['/audit/commands', auditCommands.title],
    ['/audit/people', people.title],
    ['/audit/evidence', evidenceDownload.title],
    ['/audit/anomalies', texts.anomalies],
    ['/coverage', texts.tabs.coverage],
    ['/audit/legal-holds', legalHolds.title],
    ['/audit/erasures', erasures.title],
    ['/audit/access-log', texts.accessLog],
  ] as const
  return (
    <Page title={layout.audit} description={texts.description}>
      <ul ref={tabList} className="tabs">
        {tabs
          .filter(([to]) => listPageScopes(to).some(hasScope))
          .map(([to, label]) => (
            <li key={to}>
              <Link to={to} activeOptions={{ exact: true, includeSearch: false }}>
                {label}
              </Link>
            </li>
          ))}
      </ul>
      <SigningStoppedAlert />
      {hasScope('audit:read') && <IntegrityAlert />}
      {children}
    </Page>
  )
}
