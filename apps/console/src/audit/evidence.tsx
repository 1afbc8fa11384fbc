import { useMutation } from '@tanstack/react-query'
import { useState } from 'react'
import { api, apiClient } from '../api/client.js'
import { downloadText } from '../components/download.js'
import { useFilters, type SearchParams } from '../components/filters.js'
import { Checkbox, Form, type FieldReader } from '../components/form.js'
import { CopyableText, ErrorNotice, Notice, QueryResult, Section } from '../components/page.js'
import { PeriodPicker } from '../components/period-picker.js'
import { IdField } from '../components/pickers.js'
import { Time, usePageStrings, useTimeZoneName, useUiStrings } from '../preferences/preferences.js'
import { auditListTexts } from '../texts/audit-lists.js'
import { AuditLayout } from './audit-layout.js'
import { useAuditPeriod } from './audit-list.js'

/**
 * Fetches the file instead of linking to it, because a browser does not show why a linked download failed. It leaves out the script,
 * because mail filters block archives that contain one.
 */
const downloadEvidence = async (query: SearchParams): Promise<void> => {
  const { data, error, response } = await apiClient.GET('/v1/audit/evidence', {
    params: { query: { ...query, script: false } },
    parseAs: 'blob',
  })
  if (!data) {
    throw error
  }
  const fileName = /filename="(.+)"/.exec(response.headers.get('Content-Disposition') ?? '')?.[1]
  downloadText(fileName ?? 'evidence.zip', 'application/zip', data)
}

/** Downloads the evidence for a room, an owner, or a period, and shows the fingerprint that the auditor must get separately. */
export const EvidencePage = () => {
  const { evidenceDownload: texts } = usePageStrings(auditListTexts)
  const { fields } = useUiStrings()
  const [{ roomId, account }] = useFilters()
  const { period, range } = useAuditPeriod()
  const zone = useTimeZoneName()
  // The events of one room or one owner disclose little, and also show the takedowns, and who owned a room that never changed hands.
  const [isChangesOnly, setChangesOnly] = useState((roomId ?? account) === undefined)
  const content = isChangesOnly ? 'owner-changes' : 'all'
  const { mutate, error, isPending } = useMutation({ mutationFn: downloadEvidence })
  const submit = (read: FieldReader) =>
    mutate({
      ...range,
      zone,
      content,
      roomId: read('roomId') || undefined,
      account: read('account') || undefined,
      checkpoint: read('checkpoint') || undefined,
    })
  return (
    <AuditLayout>
      <Section title={texts.title} description={texts.description} isCard>
        <Form className="stack" onSubmit={submit}>
          <div className="fields">
            <IdField suggest="rooms" label={fields.roomId} name="roomId" value={roomId} />
            <IdField suggest="accounts" label={fields.owner} name="account" value={account} />
            <PeriodPicker period={period} allowsAllTime />
          </div>
          <Checkbox label={texts.changesOnly} checked={isChangesOnly} onChange={({ target }) => setChangesOnly(target.checked)} />
          <Notice title={texts.personalData}>
            <span className="line">{texts.changesData}</span>
            {!isChangesOnly && <span className="line">{texts.allEventsData}</span>}
            {!isChangesOnly && !range && <span className="line">{texts.wholeLedger}</span>}
          </Notice>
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
  const texts = usePageStrings(auditListTexts).evidenceDownload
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
