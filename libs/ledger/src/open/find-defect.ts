import { getStreamPrefix, type RecordedEvent } from '#store'
import {
  findOnAirEventDefect,
  findRoomEventDefect,
  onAirStreamPrefix,
  parseOnAirStreamName,
  parseRoomStreamName,
  roomStreamPrefix,
} from '#room'
import { streamFormats } from './stream-formats.js'

/**
 * Checks that an event has the format that the ledger writes. Returns a description of the problem, or undefined if there is none. The
 * streams of other applications are not checked.
 */
export const findEventDefect = (event: RecordedEvent): string | undefined => {
  const { stream } = event
  if (stream.startsWith(roomStreamPrefix)) {
    return findRoomEventDefect(parseRoomStreamName(stream), event)
  }
  if (stream.startsWith(onAirStreamPrefix)) {
    return findOnAirEventDefect(parseOnAirStreamName(stream), event)
  }
  return streamFormats.get(getStreamPrefix(stream))?.(event)
}
