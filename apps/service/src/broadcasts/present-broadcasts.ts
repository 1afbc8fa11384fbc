import type { Broadcast } from '#room'
import type { ListBroadcastsDto } from './dto/list-broadcasts.dto.js'
import { roundDurations } from './whole-seconds.js'

/** A list may be passed to a host, so it names staff and their reasons only on request. */
const withoutStaff = (broadcast: Broadcast): Broadcast => {
  if (broadcast.ending?.kind !== 'command' && broadcast.ending?.kind !== 'other') {
    return broadcast
  }
  const { requestedBy: _requestedBy, reason: _reason, reasonErased: _reasonErased, actor, ...ending } = broadcast.ending
  return { ...broadcast, ending: ending.kind === 'other' ? ending : { ...ending, actor } }
}

/** Prepares the broadcasts of a list or of its file. */
export const presentBroadcasts = (broadcasts: readonly Broadcast[], { include, wholeSeconds }: ListBroadcastsDto): readonly Broadcast[] =>
  roundDurations(include?.includes('requester') ? broadcasts : broadcasts.map(withoutStaff), wholeSeconds)
