import { Link, useLocation } from '@tanstack/react-router'
import type { ReactNode } from 'react'
import { useHasScope } from '../api/session.js'
import { pickPeriodParams } from '../components/evidence-link.js'
import { useFilters, type SearchParams } from '../components/filters.js'
import { Page } from '../components/page.js'
import { useCenteredItem } from '../components/use-centered-item.js'
import { listPageScopes } from '../api/page-scopes.js'
import { usePageStrings, useUiStrings } from '../preferences/preferences.js'
import { auditPageTexts } from '../texts/audit-pages.js'
import { IntegrityAlert } from './integrity-check.js'
import { SigningStoppedAlert } from '../health/signing-stopped.js'
import { auditListTexts } from '../texts/audit-lists.js'
import { privacyTexts } from '../texts/privacy.js'

/** The lists that share their room, host, and period, each with the name of its parameter for the host. */
const hostParamsByPath: Readonly<Record<string, string>> = { '/audit/owner-changes': 'account', '/audit/takedowns': 'owner' }

const carrySelection = (search: SearchParams, fromPath: string, toPath: string): SearchParams => {
  const [fromParam, toParam] = [hostParamsByPath[fromPath], hostParamsByPath[toPath]]
  const isShared = fromParam !== undefined && toParam !== undefined && fromPath !== toPath
  return isShared ? { ...pickPeriodParams(search), roomId: search['roomId'], [toParam]: search[fromParam] } : {}
}

/** The layout shared by the audit pages. It shows a tab for each page, and a warning if the ledger cannot be trusted. */
export const AuditLayout = ({ children }: { readonly children: ReactNode }) => {
  const { legalHolds, erasures } = usePageStrings(privacyTexts)
  const { ownerChanges, auditCommands, people, evidenceDownload } = usePageStrings(auditListTexts)
  const texts = usePageStrings(auditPageTexts).audit
  const { layout, takedowns } = useUiStrings()
  const hasScope = useHasScope()
  const [search] = useFilters()
  const { pathname } = useLocation()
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
              <Link to={to} search={carrySelection(search, pathname, to)} activeOptions={{ exact: true, includeSearch: false }}>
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
