import type { Schemas } from '../api/client.js'
import { Time, useTexts, useTimeFormat } from '../preferences/preferences.js'

/** A colour for an account: always the same hue, lighter in every other part, so that neighbours differ. White text can be read on each. */
const colourOf = (account: string, index: number): string => {
  let hue = 0
  for (const character of account) {
    hue = (hue * 31 + character.codePointAt(0)!) % 360
  }
  return `oklch(${index % 2 === 0 ? 0.38 : 0.5} 0.09 ${hue})`
}

/** No account's. */
const ofSeveral = 'oklch(0.44 0 0)'
/** Owners that a part names, where it may have been any of them. */
const maxNamed = 5

interface OwnerBandProps {
  readonly owners: readonly Schemas['OwnersItem'][]
  /** Milliseconds: when the owners were read. */
  readonly readAt: number
}

/** The owners as a band over time. Where nobody knows, it is hatched and names who it may have been. */
export const OwnerBand = ({ owners, readAt }: OwnerBandProps) => {
  const texts = useTexts().trail
  const time = useTimeFormat()
  // The service's clock may be ahead of the browser's.
  const now = [new Date(readAt).toISOString(), ...owners.flatMap(({ since }) => since ?? [])].toSorted().at(-1)!
  const stretches = drawable(stretchesOf(owners, now))
  const [begin, end] = [stretches[0]?.from, stretches.at(-1)?.to]
  if (!begin || !end || begin >= end) {
    return null
  }
  const share = (at: string) => ((Date.parse(at) - Date.parse(begin)) / (Date.parse(end) - Date.parse(begin))) * 100
  const nameOf = ({ owners, isKnown }: Stretch) => {
    if (owners.length > (isKnown ? 1 : maxNamed)) {
      return texts.several(owners.length)
    }
    return isKnown ? owners[0]! : texts.unknown(owners)
  }
  return (
    <figure>
      <ol className="band" aria-label={texts.band}>
        {stretches.map((stretch, index) => (
          <li
            key={`${stretch.from} ${stretch.to}`}
            className={stretch.isKnown ? '' : 'unknown'}
            title={`${nameOf(stretch)}: ${time(stretch.from)} – ${time(stretch.to)}`}
            style={{
              left: `${share(stretch.from)}%`,
              width: `${share(stretch.to) - share(stretch.from)}%`,
              ...(stretch.isKnown && { background: stretch.owners.length > 1 ? ofSeveral : colourOf(stretch.owners[0]!, index) }),
            }}
          >
            <span className="line cut">{nameOf(stretch)}</span>
          </li>
        ))}
      </ol>
      <figcaption className="apart quiet small">
        <Time at={begin} />
        <Time at={end} />
      </figcaption>
    </figure>
  )
}

/** A part of a room's life with one owner, or one in which it is not known which of several it was. */
interface Stretch {
  readonly from: string
  readonly to: string
  readonly isKnown: boolean
  readonly owners: readonly string[]
}

type Owner = Pick<Schemas['OwnersItem'], 'to' | 'since' | 'until' | 'sinceWithin' | 'untilWithin'>

/**
 * Cuts the trail of one life where an owner begins or ends, or may have begun or ended.
 * @param owners in the order of their times
 * @param now the end of what is still so
 */
const stretchesOf = (owners: readonly Owner[], now: string): readonly Stretch[] => {
  const spans = owners.map(({ to, since, until, sinceWithin, untilWithin }, index) => {
    // From `earliest` on it may have been the owner, from `sure` on it was; and so at the end.
    const sure = since ?? sinceWithin?.by ?? until ?? now
    const gone = until ?? untilWithin?.by ?? now
    const last = untilWithin ? (untilWithin.after ?? sure) : gone
    return { index, owner: to, earliest: since ?? sinceWithin?.after ?? sure, sure, last, gone }
  })
  const cuts = [...new Set(spans.flatMap(({ earliest, sure, last, gone }) => [earliest, sure, last, gone]))].toSorted()
  const beginning = Map.groupBy(spans, ({ earliest }) => earliest)
  // Those that may have been the owner: a few at a time, of thousands.
  let open: typeof spans = []
  return cuts
    .slice(1)
    .map((to, index): Stretch => {
      const from = cuts[index]!
      open = [...open, ...(beginning.get(from) ?? [])].filter(({ gone }) => to <= gone).toSorted((a, b) => a.index - b.index)
      const certain = open.findLast(({ sure, last }) => sure <= from && to <= last)
      return { from, to, isKnown: certain !== undefined, owners: certain ? [certain.owner] : [...new Set(open.map(({ owner }) => owner))] }
    })
    .filter(({ owners }) => owners.length > 0)
}

/** Parts that a band has room for. */
const most = 100

/** Joins neighbours that are too short to be seen, where there are more than a band has room for. */
const drawable = (stretches: readonly Stretch[]): readonly Stretch[] => {
  if (stretches.length <= most) {
    return stretches
  }
  const least = (Date.parse(stretches.at(-1)!.to) - Date.parse(stretches[0]!.from)) / most
  const joined: Stretch[][] = []
  for (const stretch of stretches) {
    const group = joined.at(-1)
    if (group && Date.parse(stretch.to) - Date.parse(group[0]!.from) < least) {
      group.push(stretch)
    } else {
      joined.push([stretch])
    }
  }
  return joined.map((group) => ({
    from: group[0]!.from,
    to: group.at(-1)!.to,
    isKnown: group.every(({ isKnown }) => isKnown),
    owners: [...new Set(group.flatMap(({ owners }) => owners))],
  }))
}
