import { keepPreviousData, useQuery, useQueryClient } from '@tanstack/react-query'
import { useState } from 'react'
import { api, apiClient, type Schemas } from '../api/client.js'
import { Checkbox, Dialog, Field, Form, SubmitButton } from '../components/form.js'
import { RoomLink } from '../components/inline.js'
import { Button, ErrorNotice, Notice, QueryResult } from '../components/page.js'
import { useUiStrings } from '../preferences/preferences.js'

type Erasure = Schemas['ErasureAnswer']
type MentionPolicy = Schemas['ErasureBody']['mentions']

const fetchDryRun = async (account: string, mentions: MentionPolicy): Promise<Erasure> => {
  // The API requires a reason even for a dry run, but does not record it.
  const { data, error } = await apiClient.POST('/v1/erasures', {
    params: { query: { dryRun: true } },
    body: { account, mentions, reason: '–' },
  })
  if (!data) {
    throw error
  }
  return data
}

/** Previews an erasure with a dry run. An erasure cannot be undone, so the user must give a reason and type the account ID. */
export const EraseDialog = ({ account, onClose }: { readonly account: string; readonly onClose: () => void }) => {
  const {
    account: { erasure: texts },
    commands,
    cancel,
  } = useUiStrings()
  const queryClient = useQueryClient()
  const [mentions, setMentions] = useState<MentionPolicy>()
  const [confirmation, setConfirmation] = useState('')
  const erasure = api.useMutation('post', '/v1/erasures', {
    // Clear the account's cached events instead of refetching them. A refetch would write the erased account ID to the access log.
    onSuccess: () => {
      queryClient.setQueryData(['events of', account], [])
      void queryClient.invalidateQueries({ queryKey: ['get'] })
    },
  })
  const preview = useQuery({
    queryKey: ['erasure preview', account, mentions],
    queryFn: () => fetchDryRun(account, mentions),
    placeholderData: keepPreviousData,
    refetchOnWindowFocus: false,
    gcTime: 0,
    enabled: !erasure.data,
  })
  const title = texts.dialogTitle(account)
  if (erasure.data) {
    return (
      <Dialog title={title} onClose={onClose}>
        <ErasureResult erasure={erasure.data} />
      </Dialog>
    )
  }

  const isPreviewCurrent = preview.data !== undefined && !preview.isPlaceholderData
  const canErase = isPreviewCurrent && !preview.data.blockers?.length && confirmation.trim() === account && !erasure.isPending
  return (
    <Dialog title={title} onClose={onClose}>
      <QueryResult query={preview}>{(dryRun) => <DryRun dryRun={dryRun} policy={mentions} onPolicyChange={setMentions} />}</QueryResult>
      <Form onSubmit={(read) => canErase && erasure.mutate({ body: { account, mentions, reason: read('reason') } })}>
        <Field
          label={texts.reason}
          name="reason"
          required
          maxLength={500}
          onKeyDown={(event) => event.key === 'Enter' && event.preventDefault()}
        />
        <Field
          label={commands.typeToConfirm(account)}
          value={confirmation}
          required
          onChange={({ target }) => setConfirmation(target.value)}
        />
        <ErrorNotice error={erasure.error} />
        <div className="row">
          <SubmitButton label={texts.title} isDangerous disabled={!canErase} />
          <Button label={cancel} onClick={onClose} />
        </div>
      </Form>
    </Dialog>
  )
}

/** Shows the outcome of an erasure. If the erasure is still running, polls until it is done. */
const ErasureResult = ({ erasure }: { readonly erasure: Erasure }) => {
  const texts = useUiStrings().account.erasure
  const { data: latest = erasure } = api.useQuery(
    'get',
    '/v1/erasures/{erasureId}',
    { params: { path: { erasureId: erasure.erasureId! } } },
    { enabled: erasure.status === 'running', refetchInterval: ({ state }) => state.data?.status !== 'done' && 2_000 },
  )
  return (
    <>
      <div role="status">{latest.status === 'running' ? <Notice title={texts.running} /> : <Notice tone="good" title={texts.done} />}</div>
      <RemainingSteps erasure={latest} />
    </>
  )
}

interface DryRunProps {
  readonly dryRun: Erasure
  /** Whether to also replace the account ID in free text. If undefined, the service decides based on the length of the ID. */
  readonly policy: MentionPolicy
  readonly onPolicyChange: (policy: MentionPolicy) => void
}

const DryRun = ({ dryRun, policy, onPolicyChange }: DryRunProps) => {
  const texts = useUiStrings().account.erasure
  const { events, rooms, mentions, blockers = [] } = dryRun
  return (
    <>
      <Notice tone="bad" title={texts.preview(events, rooms)}>
        {texts.effect}
      </Notice>
      {blockers.length > 0 && (
        <Notice role="alert" title={texts.blocked}>
          {blockers.map(({ cause, roomId }) => (
            <span key={`${cause} ${roomId}`} className="line">
              {texts.blockers[cause]} {roomId && <RoomLink roomId={roomId} />}
            </span>
          ))}
        </Notice>
      )}
      {mentions && mentions.total > 0 && (
        <div className="stack">
          <p>
            <strong>{texts.mentionCount(mentions.total)}</strong>
            <span className="line quiet small">{texts.mentionsDetail}</span>
          </p>
          {/* oxlint-disable-next-line jsx-a11y/no-noninteractive-tabindex -- keyboard users must be able to scroll the list */}
          <ul className="items scrolls" tabIndex={0} aria-label={texts.mentionCount(mentions.total)}>
            {mentions.items?.map(({ roomId, field, excerpt }, index) => (
              <li key={`${index} ${field}`}>
                <p>
                  <q>{excerpt}</q>
                  <span className="line quiet">{[roomId, field].filter(Boolean).join(' · ')}</span>
                </p>
              </li>
            ))}
          </ul>
          <Checkbox
            label={texts.replaceMentions}
            checked={policy ? policy === 'replace' : mentions.kept === 0}
            onChange={({ target }) => onPolicyChange(target.checked ? 'replace' : 'keep')}
          />
        </div>
      )}
      <RemainingSteps erasure={dryRun} />
    </>
  )
}

/** Lists the manual steps that follow an erasure. The steps are always in English, and stay collapsed until the erasure starts. */
const RemainingSteps = ({ erasure: { remaining, status } }: { readonly erasure: Pick<Erasure, 'remaining' | 'status'> }) => {
  const texts = useUiStrings().account.erasure
  const hasStarted = status === 'running' || status === 'done'
  return (
    <div>
      <h3>{texts.remaining}</h3>
      {!hasStarted && <p className="quiet small">{texts.backups}</p>}
      <details open={hasStarted}>
        <summary>{texts.operatorSteps(remaining.length)}</summary>
        <ul className="bullets quiet small" lang="en">
          {remaining.map((step) => (
            <li key={step}>
              {step.split('`').map((part, index) => (index % 2 === 1 ? <code key={`${index} ${part}`}>{part}</code> : part))}
            </li>
          ))}
        </ul>
      </details>
    </div>
  )
}
