import { AuditLayout } from './audit-layout.js'
import { OwnerLookup } from './owner-lookup.js'
import { ExportVerifier } from './verify-export.js'

/** The first audit page, with the owner lookup and export verification. */
export const AuditPage = () => (
  <AuditLayout>
    <OwnerLookup />
    <ExportVerifier />
  </AuditLayout>
)
