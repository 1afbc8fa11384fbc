import type { Schemas } from '../api/client.js'
import type { paths } from '../api/schema.js'
import { useFilters } from '../parts/filters.js'
import { AccountLink } from '../parts/small.js'
import { momentIn } from '../preferences/moment.js'
import { Time, usePreferences, useTexts, useTimeFormat } from '../preferences/preferences.js'

export type Entry = paths['/v1/rooms/{roomId}/history']['get']['responses'][200]['content']['application/json']['items'][number]

interface BoundProps {
  readonly at: string | null
  readonly within?: Schemas['Within'] | undefined
  /** What an end that has not come is called. */
  readonly open?: string
  /** As of `Time`. */
  readonly isAgo?: boolean
}

/** A moment, or the two between which it lies. */
export const Bound = ({ at, within, open, isAgo = false }: BoundProps) => {
  const texts = useTexts().trail
  const time = useTimeFormat()
  if (at) {
    return <Time at={at} isAgo={isAgo} />
  }
  if (within) {
    return <span className="unsure">{texts.within(within.after && time(within.after), time(within.by))}</span>
  }
  return <span className="quiet">{open ?? texts.notSeen}</span>
}

/** Whether something was written down noticeably after it had happened. */
export const isLater = (occurredAt: string | null, recordedAt: string): boolean =>
  occurredAt !== null && Date.parse(recordedAt) - Date.parse(occurredAt) > 2_000

interface WhoProps {
  readonly actor: Schemas['Actor']
  readonly requestedBy?: Schemas['Requester']
  readonly reason?: string
  readonly attribution?: 'unique' | 'ambiguous'
}

/** Who did it at the vendor; who had asked for it here, for whom, and why. */
export const Who = ({ actor, requestedBy, reason, attribution }: WhoProps) => {
  const texts = useTexts().who
  return (
    <>
      {requestedBy ? (
        <span className="line">
          {texts.askedBy(requestedBy.id, requestedBy.onBehalfOf)}
          {attribution === 'ambiguous' && ` ${texts.ambiguous}`}
        </span>
      ) : actor.kind === 'account' ? (
        <AccountLink account={actor.id} />
      ) : (
        <span className="line">{actor.kind === 'system' ? texts.system : texts.apiClient(actor.id)}</span>
      )}
      {reason && <q className="line">{reason}</q>}
    </>
  )
}

/** The moment that a room is looked at: what was true `at`, as far as the service knew by `knownAt`. Both absent: now. */
export interface AsOf {
  readonly at?: string | undefined
  readonly knownAt?: string | undefined
}

/** As the address has it. Somebody may have written it by hand: what is no time is left out, and `LookBack` says so. */
export const useAsOf = (): AsOf => {
  const { zone } = usePreferences()
  const [{ at: atText = '', knownAt: knownAtText = '' }] = useFilters()
  const [at, knownAt] = [momentIn(atText, zone), momentIn(knownAtText, zone)]
  return { ...(at && { at }), ...(knownAt && { knownAt }) }
}

/** For the parts of a room's screen. */
export interface PartProps {
  readonly roomId: string
  /** Of the room as it is shown: what a part reads is at least as new. */
  readonly position: string
}
