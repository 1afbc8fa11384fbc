// Records one of everything that an erasure changes. It uses only HTTP, so that it also runs against earlier releases.
import { eventually } from '../runner/eventually.js'
import { buildMemberCallback, buildSeatsCallback } from './on-air-steps.js'
import { buildSignedQuery } from '../vendors/signed-query.js'

export const storySettings = { LIVE_CALLBACK_KEEP: 'Live.CallbackAfterSendGift', LIVE_RECORD_ON_AIR: 'true' }
/** In the order of their erasures: two hosts, an admin, someone who is only mentioned, and a viewer who only sent gifts. */
export const storyAccounts = ['annabelle', 'siti@example.org', '144115216631667826', '张三丰', 'viewer_77']
const [host, secondHost, admin, mentioned, viewer] = storyAccounts

const buildBroadcast = (RoomId: string, owners: readonly string[], daysAgo: number) => {
  const start = Date.now() - daysAgo * 86_400_000
  const build = (name: string, seconds: number, fields: object) => ({
    CallbackCommand: `Live.CallbackAfter${name}`,
    EventTime: start + seconds * 1000,
    Operator_Account: 'moderator',
    RoomId,
    ...fields,
  })
  const CoverURL = `https://${host}.cdn.test/${encodeURIComponent(secondHost)}.png`
  const Metadata = [
    { Key: `${host}_score`, Value: `{"admin": ${admin}, "guest": "\\u5f20\\u4e09\\u4e30 \\/ ${host}"}` },
    { Key: `${secondHost}_score`, Value: '7' },
  ]
  return [
    build('CreateRoom', 0, { RoomInfo: { RoomId, Owner_Account: owners[0], RoomName: 'Evening show' }, Operator_Account: owners[0] }),
    build('UpdateRoomInfo', 1, { RoomInfo: { RoomId, RoomName: `With ${mentioned} and ${host}`, CoverURL } }),
    build('SetMetadata', 2, { Metadata }),
    build('ModifyAdmin', 3, { opType: 'add', Admin_Account: [admin, 'carla'] }),
    buildSeatsCallback(RoomId, { 0: `live_obs_${owners[0]}`, 1: 'carla', 2: secondHost }, start + 4000),
    buildMemberCallback(RoomId, 'Leave', [secondHost], start + 5000),
    build('SendGift', 6, { Operator_Account: viewer, Count: 3 }),
    // The transfers are simultaneous, so their IDs matter.
    ...owners
      .slice(1)
      .map((owner, index) => build('ChangeOwner', 7, { OriginalOwner_Account: owners[index], CurrentOwner_Account: owner })),
    build('DestroyRoom', 9, { EventType: 'DestroyByUser', Statistic: { TotalViewers: 40, TotalGiftCoins: 900 } }),
  ]
}

/** Returns an export from before the erasures, and one from after each. `RETENTION_DAYS=30` would then empty two broadcasts. */
export const playErasureStory = async ({ url, secret }): Promise<string[]> => {
  const send = async (path: string, body?: object, method = 'POST', extraHeaders = {}) => {
    const headers = { Authorization: `Bearer ${secret}`, 'Content-Type': 'application/json', ...extraHeaders }
    const response = await fetch(url + path, body ? { method, headers, body: JSON.stringify(body) } : { headers })
    return { ok: response.ok, text: await response.text() }
  }
  const call = async (...request: Parameters<typeof send>) => {
    const { ok, text } = await send(...request)
    if (!ok) {
      throw new Error(`${request[0]} failed: ${text}`)
    }
    return text
  }
  const callbacks = [
    ...buildBroadcast('last-year', ['olga'], 400),
    ...buildBroadcast(`live_${host}`, [host], 300),
    ...buildBroadcast(`live_${host}`, [host], 3),
    ...buildBroadcast('duet', ['ben', host, secondHost, 'dana'], 2),
    ...buildBroadcast('solo', ['emil'], 1),
  ]
  for (const body of callbacks) {
    await call(`/callbacks/live?${buildSignedQuery({ CallbackCommand: body.CallbackCommand, ClientIP: '192.0.2.1' })}`, body)
  }
  // The ledger quarantines this callback, and the vendor rejects this request. Both are recorded.
  await send(`/callbacks/live?${buildSignedQuery({ CallbackCommand: 'Live.CallbackAfterChangeOwner' })}`, { Operator_Account: host })
  await send('/v1/rooms/office/owner', { newOwner: host, reason: 'Ticket 7' }, 'PUT', { 'On-Behalf-Of': secondHost })
  const { items } = await eventually(
    async () => JSON.parse(await call('/v1/audit/anomalies?roomId=duet')),
    (page) => page.items.length > 0,
  )
  const eventId = items[0].eventIds.at(-1)
  await call(`/v1/audit/anomalies/${eventId}/reviews`, { note: `Asked ${host}` })
  await send(`/v1/audit/proofs/inclusion?eventId=${eventId}`)
  await call(`/v1/audit/export?roomId=live_${host}&account=${encodeURIComponent(secondHost)}`)

  const exports = [await call('/v1/audit/export')]
  for (const account of storyAccounts) {
    const mentions = Buffer.byteLength(account) < 8 ? 'keep' : 'replace'
    await call('/v1/erasures', { account, mentions, reason: account === host ? `Request sent by ${secondHost}` : 'Request 17' })
    await eventually(
      async () => JSON.parse(await call('/v1/erasures')).items,
      (erasures) => erasures.every(({ status }) => status === 'done'),
    )
    exports.push(await call('/v1/audit/export'))
  }
  return exports
}
