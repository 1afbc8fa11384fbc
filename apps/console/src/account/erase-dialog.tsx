import { keepPreviousData, useQuery, useQueryClient } from '@tanstack/react-query'
import { Link } from '@tanstack/react-router'
import { useEffect, useState } from 'react'
import { api, apiClient, toProblem, type Schemas } from '../api/client.js'
import { Checkbox, Dialog, Field, DialogForm, SubmitButton } from '../components/form.js'
import { AccountLink, RoomLink } from '../components/inline.js'
import { Button, ErrorNotice, Notice, QueryResult } from '../components/page.js'
import { usePageStrings, useUiStrings } from '../preferences/preferences.js'
import { ErasureReceipt, RemainingSteps, useErasure } from '../privacy/erasure-receipt.js'
import { accountTexts } from '../texts/account.js'
import { privacyTexts } from '../texts/privacy.js'

type Erasure = Schemas['ErasureAnswer']
type MentionPolicy = Schemas['ErasureBody']['mentions']

const mentionChoices = ['replace', 'keep'] as const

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
  const texts = usePageStrings(accountTexts).erasure
  const { legalHolds } = usePageStrings(privacyTexts)
  const { commands, cancel } = useUiStrings()
  const [mentions, setMentions] = useState<MentionPolicy>()
  const [confirmation, setConfirmation] = useState('')
  // A mention or a blocker can appear after the preview.
  const erasure = api.useMutation('post', '/v1/erasures', { onError: () => void preview.refetch() })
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
        <ErasureResult account={account} erasureId={erasure.data.erasureId!} />
      </Dialog>
    )
  }

  const { holdIds, roomIds } = toProblem(erasure.error ?? preview.error) as {
    readonly holdIds?: readonly string[]
    readonly roomIds?: readonly string[]
  }
  if (holdIds) {
    return (
      <Dialog title={title} onClose={onClose}>
        <Notice role="alert" title={legalHolds.blocksErasure}>
          {legalHolds.blocksErasureDetail}
          <span className="row">
            {roomIds?.map((roomId) => (
              <RoomLink key={roomId} roomId={roomId} />
            ))}
          </span>
        </Notice>
        <Link className="button" to="/audit/legal-holds" search={{ holdIds: holdIds.join(',') }}>
          {legalHolds.viewBlocking(holdIds.length)}
        </Link>
      </Dialog>
    )
  }

  const isPreviewCurrent = preview.data !== undefined && !preview.isPlaceholderData
  const canErase = isPreviewCurrent && !preview.data.blockers?.length && confirmation.trim() === account
  return (
    <Dialog title={title} onClose={onClose}>
      <QueryResult query={preview}>{(dryRun) => <DryRun dryRun={dryRun} policy={mentions} onPolicyChange={setMentions} />}</QueryResult>
      <DialogForm
        error={erasure.error}
        onSubmit={(read) =>
          canErase && erasure.mutate({ headers: { Prefer: 'respond-async' }, body: { account, mentions, reason: read('reason') } })
        }
      >
        <Field label={texts.reason} name="reason" required onKeyDown={(event) => event.key === 'Enter' && event.preventDefault()} />
        <Field
          label={commands.typeToConfirm(account)}
          name="confirm"
          value={confirmation}
          required
          onChange={({ target }) => setConfirmation(target.value)}
        />
        <ErrorNotice error={erasure.error} />
        <div className="row">
          <SubmitButton label={texts.title} isDangerous disabled={!canErase} />
          <Button label={cancel} onClick={onClose} />
        </div>
      </DialogForm>
    </Dialog>
  )
}

/** Shows the erasure's progress and receipt, and removes the account from the page once the erasure is done. */
const ErasureResult = ({ account, erasureId }: { readonly account: string; readonly erasureId: string }) => {
  const queryClient = useQueryClient()
  const status = useErasure(erasureId).data?.status
  useEffect(() => {
    // Clear the account's cached events instead of refetching them. A refetch would write the erased account ID to the access log.
    queryClient.setQueryData(['events of', account], [])
    if (status === 'done') {
      void queryClient.invalidateQueries({ queryKey: ['get'], predicate: ({ queryKey }) => queryKey[1] !== '/v1/erasures/{erasureId}' })
    }
  }, [status, account, queryClient])
  return <ErasureReceipt erasureId={erasureId} />
}

interface DryRunProps {
  readonly dryRun: Erasure
  /** Whether to also replace the account ID in free text. If undefined, a mention in other people's data blocks the erasure. */
  readonly policy: MentionPolicy
  readonly onPolicyChange: (policy: MentionPolicy) => void
}

const DryRun = ({ dryRun, policy, onPolicyChange }: DryRunProps) => {
  const texts = usePageStrings(accountTexts).erasure
  const { erasures } = usePageStrings(privacyTexts)
  const { events, rooms, mentions, similarAccounts = [], blockers = [] } = dryRun
  const listedMentions = mentions?.items ?? []
  const identicalMentions = Map.groupBy(listedMentions, ({ roomId, field, excerpt }) => JSON.stringify([roomId, field, excerpt]))
  return (
    <>
      {events === 0 ? (
        <Notice role="alert" tone="warn" title={texts.noMatch}>
          {texts.noMatchDetail}
        </Notice>
      ) : (
        <Notice tone="bad" title={texts.preview(events, rooms)}>
          {texts.effect}
        </Notice>
      )}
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
            <span className="line quiet small">
              {texts.mentionsDetail} {listedMentions.length < mentions.total && texts.firstMentions(listedMentions.length)}
            </span>
          </p>
          {/* oxlint-disable-next-line jsx-a11y/no-noninteractive-tabindex -- keyboard users must be able to scroll the list */}
          <ul className="items scrolls" tabIndex={0} aria-label={texts.mentionCount(mentions.total)}>
            {[...identicalMentions].map(([key, [mention, ...repeats]]) => (
              <li key={key}>
                <p>
                  <q>{mention!.excerpt}</q>
                  <span className="line quiet">
                    {[mention!.roomId, mention!.field, repeats.length > 0 && texts.repeated(repeats.length + 1)]
                      .filter(Boolean)
                      .join(' · ')}
                  </span>
                </p>
              </li>
            ))}
          </ul>
          {mentionChoices.map((choice) => (
            <Checkbox
              key={choice}
              type="radio"
              name="mentions"
              label={choice === 'replace' ? texts.replaceMentions : texts.keepMentions}
              checked={choice === (policy ?? (mentions.kept === 0 ? 'replace' : undefined))}
              onChange={() => onPolicyChange(choice)}
            />
          ))}
        </div>
      )}
      {similarAccounts.length > 0 && (
        <Notice tone="warn" title={erasures.similarAccounts}>
          {erasures.similarAccountsDetail}
          <span className="row">
            {similarAccounts.map((account) => (
              <AccountLink key={account} account={account} />
            ))}
          </span>
        </Notice>
      )}
      <RemainingSteps remaining={dryRun.remaining} />
    </>
  )
}
