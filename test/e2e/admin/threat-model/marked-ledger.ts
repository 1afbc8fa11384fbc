import { hash } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { scopes } from '#platform/settings'
import { startReceiver } from '../../../support/servers/receiver.js'
import { ensureTestSigningKey } from '../../../support/service/audit-key.js'
import { buildKeyEntry } from '../../../support/service/keys-file.js'
import { createWorld, eventually, secretKey, token } from '../../../support/service/world.js'

const dataClasses =
  'room title account reason person body sender quarantine hold erasure review search gap key consumer webhook webhookUrl headerName backend'
/** One marker for each class of data. `who-sees-what.md` explains them. */
export const data = Object.fromEntries(dataClasses.split(' ').map((name) => [name, `mark-${name.toLowerCase()}-x`]))

/** The credentials that the test uses. Each has one scope, and `owner` has created the webhook and the consumer. */
export const credentials = [...scopes, 'owner']
export const getApiKey = (credential: string): string => `mark-api-key-${credential.replace(':', '-')}`

const pathSecret = 'mark-path-secret-of-16-bytes'
export const callbackPath = `/callbacks/live/${pathSecret}`
const webhookSecret = `whsec_${'MarkWebhookSecret000'.repeat(2)}`

/** Every form of each value that no response may have. */
export const secrets = {
  apiKey: 'mark-api-key-',
  keyHash: credentials.flatMap((credential) => {
    const keyHash = hash('sha256', getApiKey(credential), 'buffer')
    return [keyHash.toString('hex'), hash('sha256', keyHash)]
  }),
  vendorKey: secretKey,
  callbackToken: token,
  pathSecret,
  signingKey: readFileSync(ensureTestSigningKey(), 'utf8').split('\n')[1]!,
  webhookSecret: webhookSecret.slice('whsec_'.length),
  headerValue: 'mark-header-value',
  backendQuery: 'mark-backend-query',
  erasedAccount: 'mark-erased-account',
}

/** Starts a service whose ledger has each marker, and returns the IDs that the routes need. */
export const createMarkedLedger = async () => {
  const receiver = await startReceiver()
  const world = await createWorld({
    DELIVERY_ALLOW: '127.0.0.1',
    LIVE_CALLBACK_PATH_SECRET: pathSecret,
    LIVE_CALLBACK_FORWARD_URL: `${receiver.url}/${data.backend}?token=${secrets.backendQuery}`,
    LIVE_RECORD_ON_AIR: 'true',
  })
  const keys = [
    { ...buildKeyEntry(world.secret, scopes, data.key), mayActFor: true },
    ...credentials.map((id) => buildKeyEntry(getApiKey(id), [id === 'owner' ? 'events:read' : id], id)),
  ]
  await writeFile(join(world.directory, 'keys.json'), JSON.stringify(keys))
  await world.restart()
  const get = async (path: string) => (await world.api('get', path).expect(200)).body
  const post = async (path: string, body: object) =>
    (
      await world
        .api('post', path)
        .send(body)
        .ok(({ status }) => status < 300)
    ).body
  const putAsOwner = (path: string, body: object) =>
    world.anonymous.put(path).auth(getApiKey('owner'), { type: 'bearer' }).send(body).expect(201)
  const sendCallback = (type: string, fields: object) =>
    world
      .callback(
        { CallbackCommand: `Live.CallbackAfter${type}`, EventTime: Date.now(), ...fields },
        { path: callbackPath, query: { OptPlatform: data.sender } },
      )
      .set('X-Original-URL', callbackPath)
      .expect(200)

  await sendCallback('CreateRoom', { RoomInfo: { RoomId: 'ended', Owner_Account: secrets.erasedAccount } })
  await sendCallback('DestroyRoom', { RoomId: 'ended', EventType: 'DestroyByUser' })
  const { erasureId } = await post('/v1/erasures', { account: secrets.erasedAccount, reason: data.erasure })
  await eventually(async () => (await get(`/v1/erasures/${erasureId}`)).status === 'done')

  const room = { roomId: data.room, seatTemplate: 'Karaoke', owner: 'anna', roomName: data.title, isPublicVisible: true }
  await world.api('post', '/v1/rooms').set('Prefer', 'wait=30').send(room).expect(200)
  const { body: transfer } = await world
    .api('put', `/v1/rooms/${data.room}/owner`)
    .set({ Prefer: 'wait=30', 'On-Behalf-Of': data.person })
    .send({ newOwner: data.account, reason: data.reason })
    .expect(200)
  await sendCallback('UpdateRoomInfo', { RoomInfo: { RoomId: data.room, RoomName: data.title }, Operator_Account: 'zoe', Extra: data.body })
  await sendCallback('News', { Text: data.quarantine })
  // Zoe is new to the room, so her update is an anomaly.
  const { eventId } = (await get('/v1/audit/activity?person=zoe')).items[0]
  await post(`/v1/audit/anomalies/${eventId}/reviews`, { note: data.review })
  const { holdId } = await post('/v1/legal-holds', { roomId: data.room, reason: data.hold })
  const gap = { from: '2026-01-01T00:00:00Z', to: '2026-01-02T00:00:00Z' }
  await post('/v1/coverage', { ...gap, reason: data.gap })
  await world.api('get', `/v1/audit/access-log?${data.search}=1`).expect(400)

  const headers = { [data.headerName]: secrets.headerValue }
  const webhookUrl = `${receiver.url}/${data.webhookUrl}`
  await putAsOwner(`/v1/webhooks/${data.webhook}`, { url: webhookUrl, from: 'start', secret: webhookSecret, headers })
  await putAsOwner(`/v1/consumers/${data.consumer}`, { from: 'start' })
  await eventually(async () => (await get(`/v1/webhooks/${data.webhook}`)).lag === 0)

  const { events } = await get('/v1/events?limit=500')
  return {
    world,
    gap,
    headers,
    webhookUrl,
    cursor: events.at(-1).cursor,
    /** The values of the path parameters. */
    ids: {
      erasureId,
      holdId,
      operationId: transfer.operationId,
      eventId,
      quarantined: (await get('/v1/quarantine')).items[0].eventId,
      backend: (await get('/v1/forwards')).items[0].name,
    },
    close: async (): Promise<void> => {
      await world.close()
      await receiver.close()
    },
  }
}
export type MarkedLedger = Awaited<ReturnType<typeof createMarkedLedger>>
