import { useQueryClient } from '@tanstack/react-query'
import { useState } from 'react'
import { api } from '../api/client.js'
import { useHasScope } from '../api/session.js'
import { Dialog, DialogForm, ReasonAndSubmit } from '../components/form.js'
import { Button, Notice } from '../components/page.js'
import { useReadiness } from './readiness.js'
import { useUiStrings } from '../preferences/preferences.js'

/** Warns that the service has stopped signing checkpoints, and explains the fix. An administrator can acknowledge a backup restore here. */
export const SigningStoppedAlert = () => {
  const texts = useUiStrings().restores
  const signingProblem = useReadiness()?.signingProblem
  const isAdmin = useHasScope()('admin')
  const [isAcknowledging, setAcknowledging] = useState(false)
  if (!signingProblem) {
    return null
  }
  const { isAfterRestore, problem, remedy } = signingProblem
  return (
    <>
      <Notice role="alert" title={texts.signingStopped}>
        {isAfterRestore && <span className="line">{texts.explanation}</span>}
        <span className="line quiet small" lang="en">
          {problem}. {remedy}
        </span>
        {isAfterRestore && isAdmin && <Button label={texts.acknowledge} onClick={() => setAcknowledging(true)} />}
      </Notice>
      {isAcknowledging && <AcknowledgeDialog onClose={() => setAcknowledging(false)} />}
    </>
  )
}

const AcknowledgeDialog = ({ onClose }: { readonly onClose: () => void }) => {
  const texts = useUiStrings().restores
  const queryClient = useQueryClient()
  const { mutate, error } = api.useMutation('post', '/v1/audit/restores', {
    onSuccess: () => {
      onClose()
      void queryClient.invalidateQueries()
    },
  })
  return (
    <Dialog title={texts.acknowledge} onClose={onClose}>
      <p>{texts.acknowledgeDetail}</p>
      <DialogForm error={error} onSubmit={(read) => mutate({ body: { reason: read('reason') } })}>
        <ReasonAndSubmit label={texts.acknowledge} error={error} onCancel={onClose} />
      </DialogForm>
    </Dialog>
  )
}
