import { useMutation } from '@tanstack/react-query'
import { useState } from 'react'
import { api, apiClient } from '../api/client.js'
import { downloadText } from '../components/download.js'
import type { EvidenceSelection } from '../components/evidence-link.js'
import { useFilters, type SearchParams } from '../components/filters.js'
import { Checkbox, Form } from '../components/form.js'
import { CopyableText, ErrorNotice, Notice, QueryResult, Section, TextLines } from '../components/page.js'
import { PeriodPicker } from '../components/period-picker.js'
import { IdField } from '../components/pickers.js'
import { Time, usePageStrings, useTimeZoneName, useUiStrings } from '../preferences/preferences.js'
import { auditListTexts } from '../texts/audit-lists.js'
import { getFieldLabel } from '../texts/format.js'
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

/** Downloads the evidence, and returns whether its owner matches no broadcast. Such a file verifies, but shows nothing. */
const downloadAndCheckOwner = async (query: SearchParams): Promise<boolean> => {
  await downloadEvidence(query)
  const { account: owner, roomId, from, to } = query
  if (owner === undefined) {
    return false
  }
  const { data } = await apiClient.GET('/v1/audit/broadcasts', { params: { query: { owner, roomId, from, to, limit: 1 } as object } })
  return data !== undefined && 'items' in data && data.items.length === 0
}

/** Downloads the evidence for a room, an owner, or a period, and shows the fingerprint that the auditor must get separately. */
export const EvidencePage = () => {
  const [search] = useFilters()
  const { roomId, account, life, content, by, initiator } = search as EvidenceSelection
  const linked = { roomId, account, life, content, by, initiator }
  return (
    <AuditLayout>
      <EvidenceForm key={JSON.stringify(linked)} linked={linked} />
      <Fingerprints />
    </AuditLayout>
  )
}

/** @param props.linked The selection of the page that linked here. */
const EvidenceForm = ({ linked }: { readonly linked: EvidenceSelection }) => {
  const { evidenceDownload: texts } = usePageStrings(auditListTexts)
  const { fields } = useUiStrings()
  const { period, range } = useAuditPeriod()
  const zone = useTimeZoneName()
  const [selection, setSelection] = useState(linked)
  const select = (change: EvidenceSelection) => setSelection((previous) => ({ ...previous, ...change }))
  const { roomId, account } = selection
  const offersBroadcast = linked.life !== undefined && roomId === linked.roomId
  const life = offersBroadcast ? selection.life : undefined
  // The events of one room or one owner disclose little, and also show the takedowns, and who owned a room that never changed hands.
  const content = selection.content ?? ((roomId ?? account) === undefined ? 'owner-changes' : 'all')
  const isChangesOnly = content === 'owner-changes'
  const query = { ...range, zone, content, roomId, account, life }
  const { mutate, data: isOwnerUnmatched, variables, error, isPending } = useMutation({ mutationFn: downloadAndCheckOwner })
  const differences = useDifferences({ ...selection, content }, range !== undefined)
  return (
    <Section title={texts.title} description={texts.description} isCard>
      <Form className="stack" onSubmit={(read) => mutate({ ...query, checkpoint: read('checkpoint') || undefined })}>
        <div className="fields">
          <IdField
            suggest="rooms"
            label={fields.roomId}
            name="roomId"
            defaultValue={roomId}
            onEdit={(id) => select({ roomId: id || undefined })}
          />
          <IdField
            suggest="accounts"
            label={fields.owner}
            name="account"
            defaultValue={account}
            onEdit={(id) => select({ account: id || undefined })}
          />
          <PeriodPicker period={period} allowsAllTime />
        </div>
        {offersBroadcast && (
          <Checkbox
            label={texts.oneBroadcast(linked.life)}
            checked={life !== undefined}
            onChange={({ target }) => select({ life: target.checked ? linked.life : undefined })}
          />
        )}
        <Checkbox
          label={texts.changesOnly}
          checked={isChangesOnly}
          onChange={({ target }) => select({ content: target.checked ? 'owner-changes' : 'all' })}
        />
        {differences.length > 0 && (
          <Notice tone={(linked.by ?? linked.initiator) ? 'warn' : 'info'} title={texts.differences.title}>
            <TextLines lines={differences} />
          </Notice>
        )}
        <Notice title={texts.personalData}>
          <span className="line">{texts.changesData}</span>
          {!isChangesOnly && <span className="line">{texts.allEventsData}</span>}
          {!isChangesOnly && (range ?? roomId ?? account) === undefined && <span className="line">{texts.wholeLedger}</span>}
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
        {isOwnerUnmatched && <Notice role="alert" tone="warn" title={texts.ownerUnmatched(variables['account']!)} />}
      </Form>
    </Section>
  )
}

/** Says how the file will differ from the audit lists with the same filters. */
const useDifferences = ({ account, content, by, initiator }: EvidenceSelection, hasPeriod: boolean): readonly string[] => {
  const { evidenceDownload, ownerChanges } = usePageStrings(auditListTexts)
  const { trail } = useUiStrings()
  const texts = evidenceDownload.differences
  const lines = [
    by && texts.ignoredFilter(trail.changedBy, by),
    initiator && texts.ignoredFilter(ownerChanges.initiator, getFieldLabel(ownerChanges.initiators, initiator)),
    account && texts.wholeBroadcasts(account),
    content === 'owner-changes' && texts.noTakedowns,
    content === 'all' && hasPeriod && texts.earlierEvents,
  ]
  return lines.filter((line) => typeof line === 'string')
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
