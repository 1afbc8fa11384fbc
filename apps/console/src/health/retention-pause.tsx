import { useState } from 'react'
import { api, type Schemas } from '../api/client.js'
import { useRefetchAndClose } from '../api/refetch.js'
import { Dialog, DialogForm, ReasonAndSubmit } from '../components/form.js'
import { Button, Notice } from '../components/page.js'
import { useUiStrings } from '../preferences/preferences.js'

/** Says why retention is paused, and lets an administrator resume it if it will not continue by itself. */
export const RetentionPauseNotice = ({ retention }: Pick<Schemas['ServiceStatus'], 'retention'>) => {
  const texts = useUiStrings().retentionPause
  const [isResuming, setResuming] = useState(false)
  const close = () => setResuming(false)
  const { mutate, error } = api.useMutation('post', '/v1/retention/resume', useRefetchAndClose('/v1/status', close))
  const cause = retention?.pauseCause
  if (!cause) {
    return null
  }
  const isLoss = cause === 'restored' || cause === 'events-lost'
  const advice = [isLoss && texts.checkHolds, retention.isScopeUnconfirmed && texts.checkScope].filter(Boolean).join(' ')
  const needsDecision = advice !== ''
  return (
    <>
      <Notice tone="warn" title={texts.causes[cause]}>
        {needsDecision ? advice : texts.continues}
        {needsDecision && (
          <span className="row">
            <Button label={texts.resume} onClick={() => setResuming(true)} />
          </span>
        )}
      </Notice>
      {isResuming && (
        <Dialog title={texts.resume} onClose={close}>
          <p>{advice}</p>
          <DialogForm error={error} onSubmit={(read) => mutate({ body: { reason: read('reason') } })}>
            <ReasonAndSubmit label={texts.resume} error={error} onCancel={close} isDangerous />
          </DialogForm>
        </Dialog>
      )}
    </>
  )
}
