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
 * Once a read has found a room, the second in which that room was created ends within this time: one second, plus the error in our
 * estimate of the vendor's clock.
 */
const maxWaitMs = 1_000 + estimateErrorMs
/** Without a limit, a room that is created again before each read would keep the check from ending. */
const maxReads = 3

/**
 * Reads a room. A read that may lie in the second of a new room's creation is repeated after that second, because the room can change or
 * end before then. After `maxReads` reads, the last one is used, and dated at the end of that second.
 * @param isNewRoom Returns true if the ledger has no open life for this `CreateTime`.
 * @param options.isForCommand If a repetition fails, the read before it counts, because it may be the only evidence of the command's effect.
 */
export const readAfterCreationSecond = async (
  readRoom: () => Promise<RoomRead>,
  isNewRoom: (createdAt: string) => boolean,
  { isForCommand = false } = {},
): Promise<RoomRead> => {
  let postponed: RoomRead | undefined
  for (let count = 0; count < maxReads; count += 1) {
    const startedAt = performance.now()
    const read = await readRoom()
    const { response, times } = read
    if (response.outcome !== 'ok') {
      const isNotFound = response.outcome === 'refused' && isRoomNotFound(response.vendor)
      return postponed && isForCommand && !isNotFound ? postponed : read
    }
    const { createdAt } = response.room
    const end = createdAt !== undefined && isNewRoom(createdAt) ? addMilliseconds(createdAt, 999) : undefined
    if (end === undefined || !mayPrecede(times, end)) {
      return read
    }
    const remainingMs = Date.parse(end) - Date.parse(getEarliestReadTime(times)) - (performance.now() - startedAt)
    await sleep(Math.max(0, Math.min(remainingMs, maxWaitMs)) + 2)
    postponed = { response, times: { ...times, vendorTime: { earliest: end, latest: maxTimestamp(end, getLatestReadTime(times)) } } }
  }
  return postponed!
}

/**
 * True if the vendor may have read the room before `endOfSecond`. If that time is more than `maxWaitMs` after the response, a clock or
 * `CreateTime` is wrong and waiting would not help, so the result is false.
 */
const mayPrecede = (times: ReadTimes, endOfSecond: string): boolean =>
  getEarliestReadTime(times) < endOfSecond && endOfSecond <= addMilliseconds(getLatestReadTime(times), maxWaitMs)
