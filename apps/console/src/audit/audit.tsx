import { api } from '../api/client.js'
import { Page } from '../components/page.js'
import { useUiStrings } from '../preferences/preferences.js'
import { AccessLog } from './access-log.js'
import { AnomalyInbox } from './anomalies.js'
import { LedgerIntegrity } from './ledger-integrity.js'
import { ExportVerifier } from './verify-export.js'
import { OwnerLookup } from './owner-lookup.js'

/** The page for auditors: owner lookup, export verification, ledger integrity, the access log, and anomalies. */
export const AuditPage = () => {
  const { layout, audit } = useUiStrings()
  const { data } = api.useQuery('get', '/v1/audit/anomalies/open')
  return (
    <Page title={layout.audit} actions={data && data.open > 0 && <a href="#anomalies">{audit.unreviewedCount(data.open)}</a>}>
      <OwnerLookup />
      <ExportVerifier />
      <LedgerIntegrity />
      <AccessLog />
      {/* This list has no length limit, so it must come last. */}
      <AnomalyInbox />
    </Page>
  )
}
