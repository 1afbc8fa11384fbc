import { failingLanes, settingsOf, standingOf, type Attempt } from '#feed/deliveries'
import type { Found, Registration } from '#feed'
import { roomIdOf, type Requester as RoomRequester } from '#room'
import type { Readers } from '../feed/readers.js'
import { waitingFor } from '../health/deliveries.js'

/** Writes that are searched for the last attempts. */
const lookedThrough = 100

/** Newest first. */
export const attemptsOf = async (registered: Readers, registration: Registration, limit: number): Promise<readonly Attempt[]> =>
  (await registered.past(registration, lookedThrough))
    .flatMap(({ standing }) => ((standing as { attempts?: readonly Attempt[] } | undefined)?.attempts ?? []).toReversed())
    .slice(0, limit)

/** A webhook as the API shows it, without its secrets. */
export const presentWebhook = async (registered: Readers, found: Found) => {
  const { registration } = found
  const { name, from, types, createdAt, createdBy } = registration
  const { url, roomId, batch, state, why } = settingsOf(registration)
  const standing = standingOf(found)
  const { lag, since } = waitingFor(await registered.countOne(found))
  return {
    name,
    url,
    types: types ?? null,
    roomId: roomId ?? null,
    batch: batch ?? null,
    from,
    state,
    /** Why it is not active, if no client has paused it. */
    why: why ?? null,
    createdAt,
    createdBy: createdBy as unknown as RoomRequester,
    position: standing.place,
    /** Events that wait, including those of `waitingRooms`. After `position` up to 10,000 are counted. Null if the position is not in the ledger. */
    lag: lag ?? null,
    oldestWaiting: since ?? null,
    /** Rooms whose next event is not taken, the one that has waited longest first. Other rooms are not affected. */
    waitingRooms: failingLanes(standing).map(({ lane, after, since, failures, retryAt, why }) => ({
      roomId: roomIdOf(lane),
      /** The room is delivered up to here. */
      position: after,
      since,
      failures,
      retryAt,
      answer: why,
    })),
    lastAnswers: await attemptsOf(registered, registration, 5),
  }
}
export interface PresentedWebhook extends Awaited<ReturnType<typeof presentWebhook>> {}
