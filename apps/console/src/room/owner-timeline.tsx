import type { Schemas } from '../api/client.js'
import { Time, useUiStrings, useTimeFormat } from '../preferences/preferences.js'

/**
 * Derives a stable color from the account ID. The lightness alternates so that adjacent segments differ. All of the colors are dark
 * enough for white text.
 */
const ownerColor = (account: string, index: number): string => {
  let hue = 0
  for (const character of account) {
    hue = (hue * 31 + character.codePointAt(0)!) % 360
  }
  return `oklch(${index % 2 === 0 ? 0.38 : 0.5} 0.09 ${hue})`
}

/** A neutral gray for segments that merge several owners. */
const mixedOwnersColor = 'oklch(0.44 0 0)'
/** The maximum number of possible owners to list in a timeline segment whose owner is unknown. */
const maxNamedCandidates = 5

interface OwnerTimelineProps {
  readonly owners: readonly Schemas['OwnersItem'][]
  /** When the owners were fetched, in Unix milliseconds. */
  readonly fetchedAt: number
}

/** Draws a room's owners on a timeline. Periods with an unknown owner are hatched and list the possible owners. */
export const OwnerTimeline = ({ owners, fetchedAt }: OwnerTimelineProps) => {
  const texts = useUiStrings().trail
  const formatTime = useTimeFormat()
  // Use the latest known time as "now", because the service's clock may be ahead of the browser's.
  const now = [new Date(fetchedAt).toISOString(), ...owners.flatMap(({ since }) => since ?? [])].toSorted().at(-1)!
  const segments = mergeNarrowSegments(toSegments(owners, now))
  const [start, end] = [segments[0]?.from, segments.at(-1)?.to]
  if (!start || !end || start >= end) {
    return null
  }
  const toPercent = (at: string) => ((Date.parse(at) - Date.parse(start)) / (Date.parse(end) - Date.parse(start))) * 100
  const formatLabel = ({ owners, isKnown }: Segment) => {
    if (owners.length > (isKnown ? 1 : maxNamedCandidates)) {
      return texts.ownerCount(owners.length)
    }
    return isKnown ? owners[0]! : texts.unknownOwner(owners)
  }
  return (
    <figure>
      <ol className="band" aria-label={texts.timeline}>
        {segments.map((segment, index) => (
          <li
            key={`${segment.from} ${segment.to}`}
            className={segment.isKnown ? '' : 'unknown'}
            title={`${formatLabel(segment)}: ${formatTime(segment.from)} – ${formatTime(segment.to)}`}
            style={{
              left: `${toPercent(segment.from)}%`,
              width: `${toPercent(segment.to) - toPercent(segment.from)}%`,
              ...(segment.isKnown && { background: segment.owners.length > 1 ? mixedOwnersColor : ownerColor(segment.owners[0]!, index) }),
            }}
          >
            <span className="line cut">{formatLabel(segment)}</span>
          </li>
        ))}
      </ol>
      <figcaption className="apart quiet small">
        <Time at={start} />
        <Time at={end} />
      </figcaption>
    </figure>
  )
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

/** The number of segments that fit on the timeline. */
const maxSegments = 100

/** If there are more segments than fit on the timeline, merges adjacent segments that would be too narrow to see. */
const mergeNarrowSegments = (segments: readonly Segment[]): readonly Segment[] => {
  if (segments.length <= maxSegments) {
    return segments
  }
  const minDurationMs = (Date.parse(segments.at(-1)!.to) - Date.parse(segments[0]!.from)) / maxSegments
  const groups: Segment[][] = []
  for (const segment of segments) {
    const group = groups.at(-1)
    if (group && Date.parse(segment.to) - Date.parse(group[0]!.from) < minDurationMs) {
      group.push(segment)
    } else {
      groups.push([segment])
    }
  }
  return groups.map((group) => ({
    from: group[0]!.from,
    to: group.at(-1)!.to,
    isKnown: group.every(({ isKnown }) => isKnown),
    owners: [...new Set(group.flatMap(({ owners }) => owners))],
  }))
}
