import type { RoomEventMetadata } from './events.js'

/**
 * True for a fact that records the vendor's OK to a command whose callback is missing. It is dated by that response, whereas the other facts
 * of a reconciliation check are dated by a read.
 */
export const isOkFinding = ({ source, timeSource }: Pick<RoomEventMetadata, 'source' | 'timeSource'>): boolean =>
  source === 'reconciliation' && timeSource === 'received'
