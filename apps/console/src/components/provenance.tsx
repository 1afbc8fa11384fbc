import { formatCredential } from '#room'
import type { Schemas } from '../api/client.js'
import { Time, useUiStrings, useTimeFormat } from '../preferences/preferences.js'
import { AccountLink, Badge, Id, Reason } from './inline.js'

interface TimeOrRangeProps {
  readonly at: string | null
  readonly within?: Schemas['Within'] | undefined
  /** The text to show when there is no time yet, such as for an ownership period that has not ended. */
  readonly openLabel?: string
  /** Passed through to `Time`. */
  readonly isRelative?: boolean
}

/** Displays an exact time if it is known, or else the earliest and latest possible times. */
export const TimeOrRange = ({ at, within, openLabel, isRelative = false }: TimeOrRangeProps) => {
  const texts = useUiStrings().trail
  const formatTime = useTimeFormat()
  if (at) {
    return <Time at={at} isRelative={isRelative} />
  }
  if (within) {
    return <span className="unsure range">{texts.timeRange(within.after && formatTime(within.after), formatTime(within.by))}</span>
  }
  return <span className="quiet">{openLabel ?? texts.unknownTime}</span>
}

interface Recording {
  readonly source: string
  readonly recordedAt: string
  readonly clockOffsetMs?: number
}

/** Returns whether a callback was recorded more than two seconds after its event. The two times are on different clocks. */
export const wasRecordedLate = (occurredAt: string | null, { source, recordedAt, clockOffsetMs = 0 }: Recording): boolean =>
  source === 'callback' && occurredAt !== null && Date.parse(recordedAt) + clockOffsetMs - Date.parse(occurredAt) > 2_000

/** Marks a fact that came from a file instead of from the vendor. */
export const ImportedBadge = () => {
  const { sources, importedDetail } = useUiStrings()
  return <Badge title={importedDetail}>{sources.imported}</Badge>
}

/** Names the vendor only if a callback says that the vendor acted. A check finds a change, but not who made it. */
export const SystemActor = ({ id, source }: { readonly id: string; readonly source: string | undefined }) => {
  const texts = useUiStrings().actor
  if (source === 'reconciliation' || id === 'unknown') {
    return <span className="unsure">{texts.notReported}</span>
  }
  return texts.system
}

/** Shows who made an owner change. Without an exact time, only a command that a check confirmed has a known author. */
export const ChangedBy = ({ change }: { readonly change: ActorLabelProps & { readonly since: string | null } }) => {
  const texts = useUiStrings().actor
  return change.since === null && !change.requestedBy ? <span className="unsure">{texts.notReported}</span> : <ActorLabel {...change} />
}

interface ActorLabelProps {
  readonly actor: Schemas['Actor']
  readonly source: string
  readonly requestedBy?: Schemas['Requester']
  readonly reason?: string
  readonly reasonErased?: boolean
  readonly attribution?: 'unique' | 'ambiguous'
}

/** Shows who made a change. For a command sent through this service, shows the requester, the person they acted for, and the reason. */
export const ActorLabel = ({ actor, source, requestedBy, reason, reasonErased, attribution }: ActorLabelProps) => {
  const texts = useUiStrings().actor
  return (
    <>
      {requestedBy ? (
        <span className="line" title={formatCredential(requestedBy)}>
          {attribution === 'ambiguous' ? texts.probablyRequestedBy(requestedBy) : texts.requestedBy(requestedBy)}
        </span>
      ) : actor.kind === 'account' ? (
        <Id value={actor.id}>
          <AccountLink account={actor.id} />
        </Id>
      ) : (
        <span className="line">{actor.kind === 'system' ? <SystemActor id={actor.id} source={source} /> : texts.apiClient(actor.id)}</span>
      )}
      <Reason reason={reason} reasonErased={reasonErased} />
    </>
  )
}
