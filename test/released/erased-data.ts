import { eventually } from '../support/runner/eventually.js'
import { buildMemberCallback, buildSeatsCallback } from '../support/steps/on-air-steps.js'
import { buildSignedQuery } from '../support/vendors/signed-query.js'

/** A running release, with an API key that has every scope. */
export interface ReleaseApi {
  readonly url: string
  readonly key: string
}

export const erasedAccount = 'erased-host'
/** A room that is old enough for `RETENTION_DAYS=30` to empty it. */
export const expiredRoomId = 'last-years-show'
/** A room with on-air events that neither the erasure nor retention changes. */
export const onAirRoomId = 'duet'
/** A room whose callbacks are all in the inbox. */
export const backlogRoomId = 'waiting-room'

const hourMs = 3_600_000
const dayMs = 24 * hourMs

export const call = async <Body>({ url, key }: ReleaseApi, path: string, body?: object): Promise<Body> => {
  const headers = { Authorization: `Bearer ${key}`, 'Content-Type': 'application/json' }
  const response = await fetch(url + path, body ? { method: 'POST', headers, body: JSON.stringify(body) } : { headers })
  if (!response.ok) {
    throw new Error(`${path} returned ${response.status}: ${await response.text()}`)
  }
  return (await response.json()) as Body
}

/** Builds the import lines for a two-hour broadcast whose ownership changes from `owner` to ben halfway through. Both are on air. */
const buildBroadcastLines = (roomId: string, owner: string, daysAgo: number): string[] => {
  const startedAt = Date.now() - daysAgo * dayMs
  const buildLine = (command: string, hour: number, fields: object): string =>
    JSON.stringify({
      CallbackCommand: `Live.CallbackAfter${command}`,
      EventTime: startedAt + hour * hourMs,
      Operator_Account: owner,
      ...fields,
    })
  return [
    buildLine('CreateRoom', 0, { RoomInfo: { RoomId: roomId, RoomName: 'Evening show', RoomType: 'Live', Owner_Account: owner } }),
    JSON.stringify(buildSeatsCallback(roomId, { 0: owner }, startedAt + 1000)),
    JSON.stringify(buildSeatsCallback(roomId, { 1: 'ben' }, startedAt + hourMs / 4)),
    JSON.stringify(buildMemberCallback(roomId, 'Leave', [owner], startedAt + 1.5 * hourMs)),
    buildLine('ChangeOwner', 1, { RoomId: roomId, OriginalOwner_Account: owner, CurrentOwner_Account: 'ben' }),
    buildLine('DestroyRoom', 2, { RoomId: roomId, EventType: 'DestroyByUser', Statistic: { TotalViewers: 40, TotalGiftCoins: 900 } }),
  ]
}

/** Erases an account, and imports a room that retention empties in its next run. */
export const eraseAccountAndAddExpiredRoom = async (release: ReleaseApi): Promise<void> => {
  const lines = [
    ...buildBroadcastLines(`live_${erasedAccount}`, erasedAccount, 3),
    ...buildBroadcastLines(expiredRoomId, 'anna', 400),
    ...buildBroadcastLines(onAirRoomId, 'carla', 2),
  ]
  await call(release, '/v1/callbacks/import', { lines })
  await call(release, '/v1/erasures', { account: erasedAccount, reason: 'Request 17' })
  await eventually(
    () => call<{ items: { status: string }[] }>(release, '/v1/erasures'),
    ({ items }) => items[0]?.status === 'done',
  )
}

/** Ends the pause that follows a restore, and waits until retention has emptied a room. */
export const resumeRetention = async (release: ReleaseApi): Promise<void> => {
  await call(release, '/v1/retention/resume', { reason: 'No hold was lost' })
  await eventually(
    () => call<{ retention: { rooms: number } }>(release, '/v1/status'),
    ({ retention }) => retention.rooms > 0,
  )
}

/** Places two legal holds that stay active, and one that is released. */
export const placeLegalHolds = async (release: ReleaseApi): Promise<void> => {
  await call(release, '/v1/legal-holds', { roomId: onAirRoomId, reason: 'Dispute 4' })
  await call(release, '/v1/legal-holds', { account: 'carla', scope: 'broadcasts', reason: 'Dispute 6' })
  const { holdId } = await call<{ holdId: string }>(release, '/v1/legal-holds', { account: 'ben', reason: 'Dispute 5' })
  await call(release, `/v1/legal-holds/${holdId}/release`, { reason: 'Withdrawn' })
}

/** Sends the callbacks of one broadcast to a release that runs with `--inbox-only`. */
export const sendBacklog = async (url: string, token: string): Promise<void> => {
  for (const line of buildBroadcastLines(backlogRoomId, 'emil', 1)) {
    const body = JSON.parse(line) as { CallbackCommand: string }
    const query = buildSignedQuery({ SdkAppid: '1400000000', CallbackCommand: body.CallbackCommand }, token)
    await call({ url, key: '' }, `/callbacks/live?${query}`, body)
  }
}
