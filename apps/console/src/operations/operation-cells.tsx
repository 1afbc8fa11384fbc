import { formatCredential } from '#room'
import type { Schemas } from '../api/client.js'
import { DoubtLine } from '../commands/doubt-line.js'
import { toneByStatus } from '../commands/progress.js'
import { Badge, Reason } from '../components/inline.js'
import { Time, useUiStrings } from '../preferences/preferences.js'
import { getFieldLabel } from '../texts/format.js'

interface CellProps {
  readonly operation: Schemas['Operation']
}

export const RequesterAndReason = ({ operation: { requestedBy, reason, reasonErased } }: CellProps) => (
  <>
    <span title={formatCredential(requestedBy)}>{useUiStrings().actor.requester(requestedBy)}</span>
    <Reason reason={reason} reasonErased={reasonErased} />
  </>
)

/** Shows an operation's status, what confirmed it, and any doubt about that confirmation. */
export const OperationStatus = ({ operation: { kind, status, confirmation, doubtful } }: CellProps) => {
  const { operations: texts, sources, fields } = useUiStrings()
  return (
    <>
      <Badge tone={toneByStatus[status]}>{texts.statuses[status]}</Badge>
      {confirmation && (
        <span className="line quiet secondary">
          {sources[confirmation.source]}, <Time at={confirmation.occurredAt} isRelative />
        </span>
      )}
      {confirmation?.unverified && (
        <span className="line quiet">{texts.unverified(confirmation.unverified.map((field) => getFieldLabel(fields, field)))}</span>
      )}
      <DoubtLine doubtful={doubtful} isDestroy={kind === 'destroy-room'} isRejected={status === 'rejected'} />
    </>
  )
}

/** Explains a failure that the vendor's response does not explain. */
export const CauseLine = ({ operation: { cause } }: CellProps) => {
  const texts = useUiStrings().operations
  return (
    cause && (
      <span className="line quiet" title={cause}>
        {texts.causes[cause] ?? texts.unclearResponse}
      </span>
    )
  )
}
