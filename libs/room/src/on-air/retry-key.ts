import type { RoomEventMetadata } from '../events/events.js'
import type { OnAirReport } from './events.js'

/**
 * Returns a value that is the same for every delivery of a report: the vendor's timestamp. Without one, it is the ID of a seat event, and
 * empty for a presence report, whose ID depends on which accounts were new.
 */
export const getOnAirRetryKey = (
  { type, id = '' }: Pick<OnAirReport, 'type'> & { readonly id?: string },
  {
    occurredAt,
    timeSource,
    claimedAt,
  }: Pick<RoomEventMetadata, 'occurredAt'> & Partial<Pick<RoomEventMetadata, 'timeSource' | 'claimedAt'>>,
): string => {
  if (timeSource !== 'received') {
    return occurredAt
  }
  return claimedAt ?? (type === 'SeatsChanged' ? id : '')
}
