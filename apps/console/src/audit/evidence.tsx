import { useMutation } from '@tanstack/react-query'
import { Link } from '@tanstack/react-router'
import { FileArchive } from 'lucide-react'
import { api, apiClient } from '../api/client.js'
import { downloadText } from '../components/download.js'
import { useFilters, type SearchParams } from '../components/filters.js'
import { Form, type FieldReader } from '../components/form.js'
import { CopyableText, ErrorNotice, QueryResult, Section } from '../components/page.js'
import { PeriodPicker } from '../components/period-picker.js'
import { IdField } from '../components/pickers.js'
import { Time, useUiStrings } from '../preferences/preferences.js'
import { AuditLayout } from './audit-layout.js'
import { useAuditPeriod } from './audit-list.js'

/** Fetches the file instead of linking to it, because a browser does not show why a linked download failed. */
const downloadEvidence = async (query: SearchParams): Promise<void> => {
  const { data, error, response } = await apiClient.GET('/v1/audit/evidence', { params: { query }, parseAs: 'blob' })
  if (!data) {
    throw error
  }
  const fileName = /filename="(.+)"/.exec(response.headers.get('Content-Disposition') ?? '')?.[1]
  downloadText(fileName ?? 'evidence.zip', 'application/zip', data)
}

/** Downloads the evidence for a room or a period, and shows the fingerprint that the auditor must get separately. */
export const EvidencePage = () => {
  const { evidenceDownload: texts, fields } = useUiStrings()
  const [{ roomId }] = useFilters()
  const { period, range } = useAuditPeriod()
  const { mutate, error, isPending } = useMutation({ mutationFn: downloadEvidence })
  const submit = (read: FieldReader) =>
    mutate({ ...range, roomId: read('roomId') || undefined, checkpoint: read('checkpoint') || undefined })
  return (
    <AuditLayout>
      <Section title={texts.title} description={texts.description} isCard>
        <Form className="stack" onSubmit={submit}>
          <div className="fields">
            <IdField key={roomId} suggest="rooms" label={fields.roomId} name="roomId" value={roomId} />
            <PeriodPicker period={period} allowsAllTime />
          </div>
          {!range && <p className="quiet small">{texts.wholeLedger}</p>}
          <label>
            {texts.earlierCheckpoint}
            <textarea name="checkpoint" rows={5} placeholder={texts.earlierCheckpointHint} spellCheck={false} />
          </label>
          <p className="row">
            <button type="submit" disabled={isPending}>
              {texts.download}
            </button>
            {isPending && <progress aria-label={texts.preparing} />}
          </p>
          <ErrorNotice error={error} />
        </Form>
      </Section>
      <Fingerprints />
    </AuditLayout>
  )
}

const Fingerprints = () => {
  const texts = useUiStrings().evidenceDownload
  const keys = api.useQuery('get', '/v1/audit/public-keys')
  return (
    <Section title={texts.fingerprint} description={texts.fingerprintHint}>
      <QueryResult query={keys}>
        {({ items }) =>
          items.toReversed().map(({ fingerprint, current, adoptedAt }) => (
            <div key={fingerprint}>
              {!current && (
                <p className="quiet small">
                  {texts.formerKey} <Time at={adoptedAt} />
                </p>
              )}
              <CopyableText text={fingerprint} />
            </div>
          ))
        }
      </QueryResult>
    </Section>
  )
}

/** Opens the evidence page with a room or a period already selected. */
export const EvidencePageLink = ({ search }: { readonly search: SearchParams }) => (
  <Link className="button plain" to="/audit/evidence" search={search}>
    <FileArchive />
    {useUiStrings().evidenceDownload.open}
  </Link>
)
