import { useQueryClient } from '@tanstack/react-query'
import type { OperationResult } from '#client'
import { api } from '../api/client.js'
import { useSession } from '../api/session.js'
import { Dialog, DialogForm, ReasonAndSubmit } from '../components/form.js'
import { Notice } from '../components/page.js'
import { usePageStrings, useTimeFormat, useUiStrings } from '../preferences/preferences.js'
import { privacyTexts } from '../texts/privacy.js'

export type LegalHold = OperationResult<'listLegalHolds'>['items'][number]

export const ReleaseHoldDialog = ({
  hold: { holdId, roomId, account },
  onClose,
}: {
  readonly hold: LegalHold
  readonly onClose: () => void
}) => {
  const { legalHolds: texts } = usePageStrings(privacyTexts)
  const { actor } = useUiStrings()
  const formatTime = useTimeFormat()
  const queryClient = useQueryClient()
  const user = useSession()?.user
  const { mutate, data, error } = api.useMutation('post', '/v1/legal-holds/{holdId}/release', {
    // The service responds to a repeated release with the first one.
    onSuccess: ({ releasedBy, releaseReason }, { body }) => {
      void queryClient.invalidateQueries({ queryKey: ['get', '/v1/legal-holds'] })
      if (releasedBy?.id === user?.id && releaseReason === body.reason) {
        onClose()
      }
    },
  })
  return (
    <Dialog title={texts.releaseTitle} onClose={onClose}>
      {data?.releasedBy ? (
        <Notice role="alert" tone="warn" title={texts.alreadyReleased}>
          {texts.alreadyReleasedDetail(actor.requester(data.releasedBy), formatTime(data.releasedAt!))}
        </Notice>
      ) : (
        <>
          <p>{texts.releaseDetail(roomId ?? account ?? '')}</p>
          <DialogForm error={error} onSubmit={(read) => mutate({ params: { path: { holdId } }, body: { reason: read('reason') } })}>
            <ReasonAndSubmit label={texts.releaseTitle} error={error} onCancel={onClose} isDangerous />
          </DialogForm>
        </>
      )}
    </Dialog>
  )
}
