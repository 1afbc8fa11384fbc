import { Download } from 'lucide-react'
import { formatCredential } from '#room'
import { api, type Schemas } from '../api/client.js'
import { downloadText } from '../components/download.js'
import { DescriptionItem } from '../components/inline.js'
import { Button, CopyableText, Notice, QueryResult } from '../components/page.js'
import { usePageStrings, useTimeFormat, useUiStrings } from '../preferences/preferences.js'
import { accountTexts } from '../texts/account.js'
import { omitManualPaths } from '../texts/format.js'
import { formatNumber } from '../texts/format.js'
import { privacyTexts } from '../texts/privacy.js'

type Erasure = Schemas['Erasure']

/** Fetches an erasure, and polls until it is done. */
export const useErasure = (erasureId: string) =>
  api.useQuery(
    'get',
    '/v1/erasures/{erasureId}',
    { params: { path: { erasureId } } },
    { refetchInterval: ({ state }) => state.data?.status === 'running' && 1_000 },
  )

/** Shows an erasure's progress, and then its receipt. Like the ledger, the receipt does not name the account. */
export const ErasureReceipt = ({ erasureId }: { readonly erasureId: string }) => {
  const query = useErasure(erasureId)
  return <QueryResult query={query}>{(erasure) => <Receipt erasure={erasure} refetch={query.refetch} />}</QueryResult>
}

const Receipt = ({ erasure, refetch }: { readonly erasure: Erasure } & Pick<ReturnType<typeof useErasure>, 'refetch'>) => {
  const account = usePageStrings(accountTexts)
  const { erasures: texts } = usePageStrings(privacyTexts)
  const { operations, fields, erased } = useUiStrings()
  const formatTime = useTimeFormat()
  const { erasureId, status, requestedAt, remaining } = erasure
  const listDetails = ({ requestedBy, reason, events, rooms, mentions }: Erasure, time: string) => [
    { name: operations.requested, value: time },
    {
      name: operations.requestedBy,
      value: [formatCredential(requestedBy), requestedBy.onBehalfOf && `${fields.onBehalfOf}: ${requestedBy.onBehalfOf}`]
        .filter(Boolean)
        .join(' · '),
    },
    { name: fields.reason, value: reason ?? erased },
    { name: texts.extent, value: texts.counts(events, rooms) },
    { name: texts.keptMentions, value: mentions ? formatNumber(mentions.kept) : '–' },
  ]
  const download = async () => {
    // A later erasure can have removed the requester or the reason.
    const { data: current, isSuccess } = await refetch()
    if (!isSuccess) {
      return
    }
    const details = [
      { name: texts.id, value: erasureId },
      { name: fields.status, value: texts.statuses[current.events === 0 ? 'unmatched' : status] },
      ...listDetails(current, requestedAt),
    ]
    // The operator's steps stay in the dialog, because the receipt is for people outside engineering.
    const steps = [...Object.values(texts.steps), account.erasure.backups].map((step) => `- ${step}`)
    const lines = [
      texts.receipt,
      '',
      ...details.map(({ name, value }) => `${name}: ${value}`),
      '',
      texts.yourSteps,
      ...steps,
      '',
      texts.seeOperatorSteps,
      '',
    ]
    downloadText(`erasure-receipt-${erasureId}.txt`, 'text/plain', lines.join('\r\n'))
  }
  const doneNotice =
    erasure.events === 0 ? (
      <Notice tone="warn" title={account.erasure.nothingErased} />
    ) : (
      <Notice tone="good" title={account.erasure.done} />
    )
  return (
    <>
      <div role="status">{status === 'running' ? <Notice title={account.erasure.running} /> : doneNotice}</div>
      {status === 'running' && <ErasureProgress progress={erasure.progress} />}
      <dl className="properties">
        <DescriptionItem name={texts.id} value={<CopyableText text={erasureId} />} />
        {listDetails(erasure, formatTime(requestedAt)).map((detail) => (
          <DescriptionItem key={detail.name} {...detail} />
        ))}
      </dl>
      <RemainingSteps remaining={remaining} />
      <p>
        <Button kind="main" icon={Download} label={texts.downloadReceipt} disabled={status !== 'done'} onClick={() => void download()} />
      </p>
    </>
  )
}

export const ErasureProgress = ({ progress }: Pick<Erasure, 'progress'>) => {
  const texts = usePageStrings(privacyTexts).erasures
  const label = progress ? texts.phases[progress.phase] : texts.statuses.running
  const done = progress?.done ?? undefined
  return (
    <label>
      {label} {progress && done !== undefined && `(${formatNumber(done)} / ${formatNumber(progress.total)})`}
      <progress max={progress?.total} value={done} />
    </label>
  )
}

/** Lists the manual steps that follow an erasure. The operator's steps come from the service, and are always in English. */
export const RemainingSteps = ({ remaining }: Pick<Erasure, 'remaining'>) => {
  const account = usePageStrings(accountTexts)
  const { erasures: texts } = usePageStrings(privacyTexts)
  return (
    <div className="stack">
      <h3>{texts.yourSteps}</h3>
      <ul className="bullets small">
        {Object.values(texts.steps).map((step) => (
          <li key={step}>{step}</li>
        ))}
      </ul>
      <p className="quiet small">{account.erasure.backups}</p>
      <details>
        <summary>{account.erasure.operatorSteps(remaining.length)}</summary>
        <ul className="bullets quiet small" lang="en">
          {remaining.map((step) => (
            <li key={step}>
              {omitManualPaths(step)
                .split('`')
                .map((part, index) => (index % 2 === 1 ? <code key={`${index} ${part}`}>{part}</code> : part))}
            </li>
          ))}
        </ul>
      </details>
    </div>
  )
}
