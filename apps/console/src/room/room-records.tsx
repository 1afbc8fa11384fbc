import { useMemo, useState } from 'react'
import type { Schemas } from '../api/client.js'
import { flattenPages } from '../api/pagination.js'
import { useFilters } from '../components/filters.js'
import { LoadingIndicator } from '../components/page.js'
import { RoomOperations } from './room-operations.js'
import { useUiStrings } from '../preferences/preferences.js'
import { createBroadcastScope, type BroadcastScope } from './broadcast-scope.js'
import { RoomHistory } from './history.js'
import { useOwnerTrail } from './owner-trail.js'
import { usePointInTimeParams } from './url-selection.js'

interface RoomRecordsProps {
  readonly room: Schemas['Room']
  readonly life: number | 'all'
}

/** Shows the operations and the history of the broadcast that the URL selects, or of the whole room if it selects none. */
export const RoomRecords = ({ room, life }: RoomRecordsProps) => {
  const texts = useUiStrings().trail
  const { roomId, position, life: latestLife } = room
  const [search] = useFilters()
  const { knownAt } = usePointInTimeParams()
  const trail = useOwnerTrail(room)
  // Each new event reloads the trail page by page. The lists must not change meanwhile.
  const [wholeTrail, setWholeTrail] = useState<typeof trail.data>()
  if (trail.data !== wholeTrail && trail.data?.pages.at(-1)?.nextCursor === null) {
    setWholeTrail(trail.data)
  }
  const hasSelection = latestLife > 1 && search['life'] !== undefined && life !== 'all'
  const scope = useMemo(
    () => (hasSelection && wholeTrail ? createBroadcastScope(flattenPages(wholeTrail), life, latestLife) : undefined),
    [hasSelection, wholeTrail, life, latestLife],
  )
  if (hasSelection && !scope && !trail.error) {
    return <LoadingIndicator />
  }
  const toScopeProps = (listScope: BroadcastScope | undefined) => ({
    scope: listScope,
    description: latestLife > 1 && (listScope ? texts.broadcastNumber(listScope.life) : texts.allBroadcasts),
  })
  return (
    <>
      {/* Operations are always current, so a trail as it was known earlier cannot divide them. */}
      <RoomOperations roomId={roomId} {...toScopeProps(knownAt ? undefined : scope)} />
      {/* The history grows as the user scrolls, so it comes last. */}
      <RoomHistory roomId={roomId} position={position} namesBroadcasts={latestLife > 1 && !scope} {...toScopeProps(scope)} />
    </>
  )
}
