import { useSession } from '../api/session.js'
import { FieldValue } from '../components/inline.js'
import { Notice } from '../components/page.js'
import { useUiStrings } from '../preferences/preferences.js'
import { getFieldLabel } from '../texts/format.js'
import type { RoomChange, RoomConflict, RoomState } from './conflicts.js'

interface ConflictNoticeProps {
  readonly title: string
  readonly conflicts: readonly RoomConflict[]
  /** True if the dialog sends commands for several rooms. */
  readonly isBatch: boolean
}

/** Says what has changed in each room whose command was not sent. */
export const ConflictNotice = ({ title, conflicts, isBatch }: ConflictNoticeProps) => {
  const texts = useUiStrings().commands
  const user = useSession()?.user
  return (
    <Notice title={title} role="alert">
      {conflicts.flatMap(({ room, changes, pending }) =>
        [...changes, ...new Set(pending.map(({ requestedBy }) => (requestedBy.id === user?.id ? 'ownPending' : 'pending')))].map(
          (change) => (
            <span key={`${room.roomId} ${change}`} className="line">
              {isBatch && `${room.roomId}: `}
              <ChangeDescription room={room} change={change} />
            </span>
          ),
        ),
      )}
      {isBatch ? texts.batchNotApplied : texts.notApplied}
    </Notice>
  )
}

const ChangeDescription = ({ room, change }: { readonly room: RoomState; readonly change: RoomChange | 'pending' | 'ownPending' }) => {
  const { commands: texts, fields } = useUiStrings()
  if (change === 'pending' || change === 'ownPending' || change === 'destroyed' || change === 'life' || change === 'returned') {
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
