import { Download } from 'lucide-react'
import { withBasePath } from '../api/client.js'
import { downloadText } from '../components/download.js'
import { Button, DownloadLink, EmptyState, QueryResult, Notice, Section } from '../components/page.js'
import { useReadiness } from '../health/readiness.js'
import { usePageStrings, useTimeFormat } from '../preferences/preferences.js'
import { auditPageTexts } from '../texts/audit-pages.js'
import { AuditLayout } from './audit-layout.js'
import { EvidencePageLink } from '../components/evidence-link.js'
import { useIntegrityCheck, type IntegrityResult } from './integrity-check.js'
import { RestoreList } from './restores.js'

/**
 * Shows whether the ledger's history has been altered since the last visit, and links to the files that are needed to verify exports
 * offline.
 */
export const IntegrityPage = () => {
  const texts = usePageStrings(auditPageTexts).audit
  const isSigningStopped = useReadiness()?.signingProblem !== undefined
  const check = useIntegrityCheck()
  const hasCheckpoint = check.data && 'last' in check.data
  const downloadCheckpoint = async () => {
    const { data, isSuccess } = await check.refetch()
    if (isSuccess && 'last' in data) {
      downloadText('checkpoint.txt', 'text/plain', data.last.note)
    }
  }
  return (
    <AuditLayout>
      <Section title={texts.integrity}>
        <QueryResult query={check}>{(result) => <IntegrityMessage result={result} isSigningStopped={isSigningStopped} />}</QueryResult>
      </Section>
      <RestoreList />
      <Section title={texts.offline} actions={<EvidencePageLink selection={{}} />}>
        <details>
          <summary>{texts.separateFiles}</summary>
          <ul className="items wraps">
            <li>
              <FileDescription name="key" />
              <DownloadLink label={texts.download.key} href={withBasePath('/v1/audit/public-key?format=vkey')} fileName="key.txt" />
            </li>
            {hasCheckpoint && (
              <li>
                <FileDescription name="checkpoint" />
                <Button icon={Download} label={texts.download.checkpoint} onClick={() => void downloadCheckpoint()} />
              </li>
            )}
            <li>
              <FileDescription name="verifier" />
              <DownloadLink label={texts.download.verifier} href={withBasePath('/verify.html')} fileName="verify.html" />
            </li>
          </ul>
        </details>
      </Section>
    </AuditLayout>
  )
}

const FileDescription = ({ name }: { readonly name: 'key' | 'checkpoint' | 'verifier' }) => {
  const texts = usePageStrings(auditPageTexts).audit
  return (
    <p>
      <strong>{texts[name]}</strong>
      <span className="line quiet">{texts.offlineDetails[name]}</span>
    </p>
  )
}

const IntegrityMessage = ({ result, isSigningStopped }: { readonly result: IntegrityResult; readonly isSigningStopped: boolean }) => {
  const texts = usePageStrings(auditPageTexts).audit
  const formatTime = useTimeFormat()
  if (result.status === 'none') {
    return <EmptyState title={texts.noCheckpoint} />
  }
  const signed = texts.latestCheckpoint(result.last.size, formatTime(result.last.createdAt))
  if (result.status === 'consistent' && !isSigningStopped) {
    return (
      <Notice tone="good" title={texts.intact}>
        {texts.consistent(signed, formatTime(result.comparedWith.createdAt))}
      </Notice>
    )
  }
  if (result.status === 'first' && !isSigningStopped) {
    return (
      <Notice tone="good" title={texts.signatureValid}>
        {texts.firstVisit(signed)}
      </Notice>
    )
  }
  // `AuditLayout` already shows the integrity warning, so it is not repeated here.
  return <p>{signed}</p>
}
