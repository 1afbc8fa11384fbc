/**
 * `CreateTime` is rounded down, so a check that finds a new room is dated no earlier than the end of that second. Otherwise, it could sort
 * before the create callback that is on its way, as a life of its own.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import { isRoomNotFound, type LiveEngineClient } from '#live-engine'
import { addMilliseconds, estimateErrorMs, getEarliestReadTime, getLatestReadTime, maxTimestamp, type ReadTimes } from '#room'

interface RoomRead {
  readonly response: Awaited<ReturnType<LiveEngineClient['getRoomInfo']>>
  readonly times: ReadTimes
}

/**
 * One second, plus the error in our estimate of the vendor's clock. The creation second of a room that a read has found is over this long
 * after the response. If that second seems to end later, a time is wrong, so the wait is skipped.
 */
const maxWaitMs = 1_000 + estimateErrorMs

/**
 * Reads a room. A read in the second of a new room's creation is repeated after that second, because the room can change or end before
 * then. If the repetition fails, the first read counts.
 * @param isNewRoom Returns true if the ledger has no open life for this `CreateTime`.
 */
export const readAfterCreationSecond = async (
  readRoom: () => Promise<RoomRead>,
  isNewRoom: (createdAt: string) => boolean,
): Promise<RoomRead> => {
  const first = await readRoom()
  const createdAt = getCreateTime(first)
  const postponed = createdAt !== undefined && isNewRoom(createdAt) && (await postponeToEndOfSecond(first))
  if (!postponed) {
    return first
  }
  const second = await readRoom()
  const { response } = second
  if (response.outcome === 'ok') {
    // The room may have been created again meanwhile.
    return (await postponeToEndOfSecond(second)) ?? second
  }
  return response.outcome === 'refused' && isRoomNotFound(response.vendor) ? second : postponed
}

const getCreateTime = ({ response }: RoomRead): string | undefined => (response.outcome === 'ok' ? response.room.createdAt : undefined)

/** Waits for the end of the creation second, and returns the read with that time. Returns undefined if there is nothing to wait for. */
const postponeToEndOfSecond = async (read: RoomRead): Promise<RoomRead | undefined> => {
  const { response, times } = read
  const createdAt = getCreateTime(read)
  if (createdAt === undefined) {
    return undefined
  }
  const end = addMilliseconds(createdAt, 999)
  const remainingMs = Date.parse(end) - Date.parse(getEarliestReadTime(times))
  // A slow read can have begun long before the room was created, so only its end shows whether `CreateTime` is plausible.
  const isPlausible = end <= addMilliseconds(getLatestReadTime(times), maxWaitMs)
  if (remainingMs <= 0 || !isPlausible) {
    return undefined
  }
  await sleep(Math.min(remainingMs, maxWaitMs) + 2)
  return { response, times: { ...times, vendorTime: { earliest: end, latest: maxTimestamp(end, getLatestReadTime(times)) } } }
}
