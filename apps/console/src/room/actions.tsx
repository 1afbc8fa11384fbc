import { useState } from 'react'
import { useQueryClient } from '@tanstack/react-query'
import { RefreshCw } from 'lucide-react'
import { roomDialogs } from '../commands/dialogs.js'
import { api, toProblem, type Schemas } from '../api/client.js'
import { useHasScope } from '../api/session.js'
import { Button } from '../components/page.js'
import { usePageStrings, useUiStrings } from '../preferences/preferences.js'
import { describeProblem } from '../texts/problem-details.js'
import { roomPageTexts } from '../texts/room-page.js'

const buttonKinds = { 'change-owner': 'main', 'update-room': 'second', 'destroy-room': 'danger' } as const

interface ReconcileButtonProps {
  readonly roomId: string
  /** Called with a message that describes the result of the reconciliation check. */
  readonly onChecked: (message: string) => void
}

/** A room's action buttons. For a destroyed room, the only action is "Check with the vendor", in case the ledger is out of date. */
export const RoomActions = ({ room, onChecked }: Pick<ReconcileButtonProps, 'onChecked'> & { readonly room: Schemas['Room'] }) => {
  const { kinds } = useUiStrings().operations
  const canCommand = useHasScope()('rooms:command') && room.status !== 'destroyed'
  const [openDialog, setOpenDialog] = useState<keyof typeof roomDialogs>()
  const OpenDialog = openDialog && roomDialogs[openDialog]
  const renderCommandButton = (name: keyof typeof roomDialogs) =>
    canCommand && <Button kind={buttonKinds[name]} label={kinds[name]} onClick={() => setOpenDialog(name)} />
  return (
    <>
      {renderCommandButton('change-owner')}
      {renderCommandButton('update-room')}
      <ReconcileButton roomId={room.roomId} onChecked={onChecked} />
      {renderCommandButton('destroy-room')}
      {OpenDialog && <OpenDialog room={room} onClose={() => setOpenDialog(undefined)} />}
    </>
  )
}

/** A button that syncs a room with the vendor. If the room exists only at the vendor, the ledger starts tracking it. */
export const ReconcileButton = ({ roomId, onChecked }: ReconcileButtonProps) => {
  const texts = usePageStrings(roomPageTexts)
  const { states, problems } = useUiStrings()
  const hasScope = useHasScope()
  const queryClient = useQueryClient()
  const { mutate, isPending } = api.useMutation('post', '/v1/rooms/{roomId}/reconcile', {
    onSuccess: ({ reconciliation }) => {
      onChecked(texts.reconcileOutcomes[reconciliation.outcome])
      void queryClient.invalidateQueries()
    },
    onError: (error) => {
      const problem = toProblem(error)
      onChecked(problem.detail ? problems.title(problem.type, describeProblem(problem)) : states.unreachable)
    },
  })
  return (
    hasScope('admin') && (
      <Button icon={RefreshCw} label={texts.reconcile} disabled={isPending} onClick={() => mutate({ params: { path: { roomId } } })} />
    )
  )
}
