import type { Schemas } from '../api/client.js'
import { Duration } from '../components/duration.js'
import { Timeline, type TimelineLane } from '../components/timeline.js'
import { useUiStrings } from '../preferences/preferences.js'

/** The number of recent owners that each get their own timeline lane. All earlier owners share a single lane. */
const maxOwnerLanes = 6
/** The maximum number of possible owners to list for the periods whose owner is unknown. */
const maxNamedCandidates = 5

interface OwnerTimelineProps {
  readonly owners: readonly Schemas['OwnersItem'][]
  /** When the owners were fetched, in Unix milliseconds. */
  readonly fetchedAt: number
}

/** Draws one lane for each of a room's owners. Periods with an unknown owner are hatched and list the possible owners. */
export const OwnerTimeline = ({ owners, fetchedAt }: OwnerTimelineProps) => {
  const texts = useUiStrings().trail
  // Use the latest known time as "now", because the service's clock may be ahead of the browser's.
  const now = [new Date(fetchedAt).toISOString(), ...owners.flatMap(({ since }) => since ?? [])].toSorted().at(-1)!
  const segments = toSegments(owners, now)
  const [start, end] = [segments[0]?.from, segments.at(-1)?.to]
  if (!start || !end) {
    return null
  }

  const knownSegments = Map.groupBy(
    segments.filter(({ isKnown }) => isKnown),
    (segment) => segment.owners[0]!,
  )
  const accounts = [...new Set(owners.map(({ to }) => to))]
  const recentAccounts = new Set([...new Set(owners.map(({ to }) => to).toReversed())].slice(0, maxOwnerLanes))
  const lanes = accounts
    .filter((account) => recentAccounts.has(account))
    .map((account): TimelineLane => {
      const spans = knownSegments.get(account) ?? []
      const seconds = spans.reduce((sum, { from, to }) => sum + Date.parse(to) - Date.parse(from), 0) / 1000
      // Sometimes an account is known to have been the owner at only one instant. Draw a bar for that instant too.
      const instants = owners.flatMap(({ to, since, sinceWithin }) => (to === account ? (since ?? sinceWithin?.by ?? []) : []))
      return {
        key: `account ${account}`,
        label: account,
        account,
        note: seconds > 0 && <Duration seconds={seconds} />,
        spans: spans.length > 0 ? spans : instants.map((at) => ({ from: at, to: at })),
      }
    })
  if (accounts.length > maxOwnerLanes) {
    const spans = segments.filter((segment) => segment.isKnown && !recentAccounts.has(segment.owners[0]!))
    lanes.unshift({ key: 'earlier', label: texts.earlierOwners(accounts.length - maxOwnerLanes), spans })
  }
  const unknownSegments = segments.filter(({ isKnown }) => !isKnown)
  if (unknownSegments.length > 0) {
    const candidates = [...new Set(unknownSegments.flatMap((segment) => segment.owners))]
    const detail = candidates.length > maxNamedCandidates ? undefined : texts.unknownOwner(candidates)
    const label = (
      <span className="unsure" title={detail}>
        {texts.unknownTime}
      </span>
    )
    lanes.push({ key: 'unknown', label, spans: unknownSegments.map(({ from, to }) => ({ from, to, isUncertain: true })) })
  }
  return <Timeline label={texts.timeline} from={start} to={end} lanes={lanes} />
}

/** A section of the ownership timeline. It has either one known owner or several possible owners. */
interface Segment {
  readonly from: string
  readonly to: string
  readonly isKnown: boolean
  readonly owners: readonly string[]
}

type Owner = Pick<Schemas['OwnersItem'], 'to' | 'since' | 'until' | 'sinceWithin' | 'untilWithin'>

/**
 * Splits a broadcast's owner trail into segments. A new segment begins wherever the owner changed or may have changed.
 *
 * @param owners The owners in chronological order.
 * @param now The end time for an ownership that is still ongoing.
 */
const toSegments = (owners: readonly Owner[], now: string): readonly Segment[] => {
  const spans = owners.map(({ to, since, until, sinceWithin, untilWithin }, index) => {
    // The account may have been the owner from `earliest` to `latest`. It was certainly the owner from `certainFrom` to `certainUntil`.
    const certainFrom = since ?? sinceWithin?.by ?? until ?? now
    const latest = until ?? untilWithin?.by ?? now
    const certainUntil = untilWithin ? (untilWithin.after ?? certainFrom) : latest
    return { index, owner: to, earliest: since ?? sinceWithin?.after ?? certainFrom, certainFrom, certainUntil, latest }
  })
  const boundaries = [
    ...new Set(spans.flatMap(({ earliest, certainFrom, certainUntil, latest }) => [earliest, certainFrom, certainUntil, latest])),
  ].toSorted()
  const spansByStart = Map.groupBy(spans, ({ earliest }) => earliest)
  // Track only the spans that overlap the current segment. Only a few overlap at once, even if the room had thousands of owners.
  let activeSpans: typeof spans = []
  return boundaries
    .slice(1)
    .map((to, index): Segment => {
      const from = boundaries[index]!
      activeSpans = [...activeSpans, ...(spansByStart.get(from) ?? [])]
        .filter(({ latest }) => to <= latest)
        .toSorted((a, b) => a.index - b.index)
      const certain = activeSpans.findLast(({ certainFrom, certainUntil }) => certainFrom <= from && to <= certainUntil)
      return {
        from,
        to,
        isKnown: certain !== undefined,
        owners: certain ? [certain.owner] : [...new Set(activeSpans.map(({ owner }) => owner))],
      }
    })
    .filter(({ owners }) => owners.length > 0)
}
