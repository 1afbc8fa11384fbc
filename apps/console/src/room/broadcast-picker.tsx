import type { Schemas } from '../api/client.js'
import { useFilters } from '../components/filters.js'
import { useMinuteFormat, useUiStrings } from '../preferences/preferences.js'
import { useSelectedLife } from './url-selection.js'

interface BroadcastPickerProps {
  /** The room's whole owner trail, oldest first. */
  readonly owners: readonly Schemas['OwnersItem'][]
  readonly latestLife: number
}

/** Selects one of a room's broadcasts, or all of them. Each choice shows when the broadcast started and how often it changed hands. */
export const BroadcastPicker = ({ owners, latestLife }: BroadcastPickerProps) => {
  const texts = useUiStrings().trail
  const formatMinute = useMinuteFormat()
  const [search, setFilters] = useFilters()
  const selectedLife = useSelectedLife(latestLife)
  const ownersByLife = Map.groupBy(owners, ({ life }) => life)
  // Retention may have emptied the broadcasts before the first known owner.
  const firstLife = Math.min(owners[0]?.life ?? 1, selectedLife === 'all' ? latestLife : selectedLife)
  const lives = Array.from({ length: latestLife - firstLife + 1 }, (_, index) => latestLife - index)
  const describe = (life: number): string => {
    const [firstOwner, ...laterOwners] = ownersByLife.get(life) ?? []
    const latestStart = firstOwner?.sinceWithin && texts.timeRange(null, formatMinute(firstOwner.sinceWithin.by))
    const start = firstOwner?.since ? formatMinute(firstOwner.since) : latestStart
    return [texts.broadcastNumber(life), start, laterOwners.length > 0 && texts.handovers(laterOwners.length)].filter(Boolean).join(' · ')
  }
  return (
    <select aria-label={texts.broadcast} value={selectedLife} onChange={({ target }) => setFilters({ ...search, life: target.value })}>
      <option value="all">{texts.allBroadcasts}</option>
      {lives.map((life) => (
        <option key={life} value={life}>
          {describe(life)}
        </option>
      ))}
    </select>
  )
}
