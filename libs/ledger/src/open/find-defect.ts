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

/** Returns why the ledger cannot have written an event in a room's streams, a callback stream, or the access log. */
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
