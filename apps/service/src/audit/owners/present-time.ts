import type { RoomTimeline } from '#ledger'
import { maxTimestamp } from '#room'
import type { Clock } from '../../infrastructure/clock.js'

/** Returns the time for a lookup without `at`. A cached `Date` can put the estimate of the vendor's clock before the room's newest fact. */
export const getPresentTime = (clock: Clock, { room }: RoomTimeline): string =>
  maxTimestamp(clock.latestVendorTime(), room.facts.at(-1)?.metadata.occurredAt ?? '')
