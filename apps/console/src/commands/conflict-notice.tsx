import { useSession } from '../api/session.js'
import { FieldValue } from '../components/inline.js'
import { Notice } from '../components/page.js'
import { useUiStrings } from '../preferences/preferences.js'
import { getFieldLabel } from '../texts/format.js'
import type { RoomChange, RoomConflict, RoomState } from './conflicts.js'
import { OperationParameters } from './operation-parameters.js'

interface ConflictNoticeProps {
  readonly title: string
  readonly conflicts: readonly RoomConflict[]
  /** True if the dialog sends commands for several rooms. */
  readonly isBatch: boolean
}

/** Says what has changed in each room whose command was not sent. */
export const ConflictNotice = ({ title, conflicts, isBatch }: ConflictNoticeProps) => {
  const { commands: texts, operations, actor } = useUiStrings()
  const user = useSession()?.user
  return (
    <Notice title={title} role="alert">
      {conflicts.flatMap(({ room, changes, pending }) => [
        ...changes.map((change) => (
          <span key={`${room.roomId} ${change}`} className="line">
            {isBatch && `${room.roomId}: `}
            <ChangeDescription room={room} change={change} />
          </span>
        )),
        ...pending.map((operation) => (
          <span key={operation.operationId} className="line">
            {isBatch && `${room.roomId}: `}
            {texts.conflicts[operation.requestedBy.id === user?.id ? 'ownPending' : 'pending']}{' '}
            {texts.pendingCommand(operations.kinds[operation.kind], actor.requester(operation.requestedBy))}
            <OperationParameters operation={operation} />
          </span>
        )),
      ])}
      {isBatch ? texts.batchNotApplied : texts.notApplied}
    </Notice>
  )
}

const ChangeDescription = ({ room, change }: { readonly room: RoomState; readonly change: RoomChange }) => {
  const { commands: texts, fields } = useUiStrings()
  if (change === 'destroyed' || change === 'life' || change === 'returned') {
    return texts.conflicts[change]
  }
  if (change === 'owner') {
    return texts.conflicts.owner(room.owner ?? '–')
  }
  return (
    <>
      {texts.conflicts.field(getFieldLabel(fields, change))} <FieldValue field={change} value={room.info[change]} />
    </>
  )
}
