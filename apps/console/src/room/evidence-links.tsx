import { Printer } from 'lucide-react'
import { withBasePath } from '../api/client.js'
import { useHasScope } from '../api/session.js'
import { EvidencePageLink } from '../audit/evidence-link.js'
import { useTimeZoneName, useUiStrings } from '../preferences/preferences.js'
import { usePointInTimeParams } from './shared.js'

/** Links to the printable report of the broadcast that was open at `at`, and to the evidence for the whole room. */
export const EvidenceLinks = ({ roomId, at }: { readonly roomId: string; readonly at: string | undefined }) => {
  const { audit } = useUiStrings()
  const zone = useTimeZoneName()
  const { knownAt } = usePointInTimeParams()
  if (!useHasScope()('audit:read')) {
    return null
  }
  const reportParams = new URLSearchParams({ roomId, zone, ...(at && { at }), ...(knownAt && { knownAt }) })
  return (
    <>
      <a className="button plain" href={withBasePath(`/v1/audit/report?${reportParams}`)} target="_blank" rel="noreferrer">
        <Printer />
        {audit.printableReport}
      </a>
      <EvidencePageLink search={{ roomId }} />
    </>
  )
}
