import { constants, deflateRawSync, inflateRawSync } from 'node:zlib'
import type { OwnerTrailItem, TimelineSegment } from '#room'

/** The approximate size of a compressed owner trail item. */
export const bytesPerOwnership = 50

/**
 * An owner trail has no default limit, so one request needs the items of every segment. They are compressed, which makes them small enough
 * to live as long as their segment. The bytes are kept in a string, because zlib's buffer is a view of a much larger allocation.
 */
const compressedItems = new WeakMap<TimelineSegment, string>()

/** Returns the ownership periods that begin in a segment. They are built only once, because a segment never changes. */
export const getOrBuildOwnerships = async (
  segment: TimelineSegment,
  build: () => Promise<readonly OwnerTrailItem[]>,
): Promise<readonly OwnerTrailItem[]> => {
  const compressed = compressedItems.get(segment)
  if (compressed !== undefined) {
    return JSON.parse(inflateRawSync(Buffer.from(compressed, 'latin1')).toString()) as OwnerTrailItem[]
  }
  const json = JSON.stringify(await build())
  compressedItems.set(segment, deflateRawSync(json, { level: constants.Z_BEST_SPEED }).toString('latin1'))
  // Parse the first result too, so that every response has its fields in the same order.
  return JSON.parse(json) as OwnerTrailItem[]
}
