import type { RecordedEvent } from '#store'
import {
  findMetadataDefect,
  findOnAirEventDefect,
  findRoomEventDefect,
  onAirStreamPrefix,
  parseOnAirStreamName,
  parseRoomStreamName,
  roomStreamPrefix,
} from '#room'
import { accessLogStream, allowlistedCallbackStreamPrefix, erasuresStream, quarantinePrefix } from '../streams.js'

/**
 * Checks that an event has the format that the ledger writes. Returns a description of the problem, or undefined if there is none. Only
 * room, on-air, callback, access log, and erasure streams are checked.
 */
export const findEventDefect = (event: RecordedEvent): string | undefined => {
  const { stream } = event
  if (stream.startsWith(roomStreamPrefix)) {
    return findRoomEventDefect(parseRoomStreamName(stream), event)
  }
  if (stream.startsWith(onAirStreamPrefix)) {
    return findOnAirEventDefect(parseOnAirStreamName(stream), event)
  }
  if (
    stream.startsWith(quarantinePrefix) ||
    stream.startsWith(allowlistedCallbackStreamPrefix) ||
    stream === accessLogStream ||
    stream === erasuresStream
  ) {
    return findMetadataDefect(event)
  }
  return undefined
}
