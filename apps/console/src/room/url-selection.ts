import { useFilters } from '../components/filters.js'
import { parseTime } from '../preferences/time-input.js'
import { usePreferences } from '../preferences/preferences.js'

/** `at` selects the time of the room state to show. `knownAt` excludes events that were stored later. Both default to now. */
export interface PointInTimeParams {
  readonly at?: string | undefined
  readonly knownAt?: string | undefined
}

/** Reads `at` and `knownAt` from the URL. An invalid time in a hand-edited URL is ignored here and reported by `PointInTimeForm`. */
export const usePointInTimeParams = (): PointInTimeParams => {
  const { zone } = usePreferences()
  const [{ at: atText = '', knownAt: knownAtText = '' }] = useFilters()
  const [at, knownAt] = [parseTime(atText, zone), parseTime(knownAtText, zone)]
  return { ...(at && { at }), ...(knownAt && { knownAt }) }
}

/** Returns the broadcast number from the URL, or `latestLife` if the URL does not select one of the room's broadcasts. */
export const useSelectedLife = (latestLife: number): number | 'all' => {
  const [{ life }] = useFilters()
  if (life === 'all') {
    return life
  }
  return /^[1-9]\d*$/.test(life ?? '') ? Math.min(Number(life), latestLife) : latestLife
}
