import { buildSignedQuery } from '../../../support/vendors/signed-query.js'
import { data, type MarkedLedger } from './marked-ledger.js'

export interface RouteRequest {
  readonly query?: string
  readonly body?: object
  /** Replaces the usual values of the path parameters. */
  readonly parameters?: Readonly<Record<string, string>>
  /** The status with which a permitted request may fail, because there is nothing to do or another credential has done it. */
  readonly failsWith?: number
}

export const buildPathParameters = ({ ids }: MarkedLedger, path: string): Readonly<Record<string, string>> => ({
  ...ids,
  roomId: data.room,
  account: data.account,
  name: path.startsWith('/v1/consumers') ? data.consumer : data.webhook,
  id: crypto.randomUUID(),
  slug: 'not-found',
  type: 'OwnerChanged',
  version: '1',
})

/** The requests that need more than their path, by operation ID. */
export const buildRequests = ({ ids, gap, cursor, headers, webhookUrl }: MarkedLedger): Readonly<Record<string, RouteRequest>> => {
  const reason = 'A test'
  const now = Date.now()
  const update = { CallbackCommand: 'Live.CallbackAfterUpdateRoomInfo', EventTime: now, RoomInfo: { RoomId: 'other', RoomName: 'Other' } }
  return {
    createRoom: { body: { roomId: 'new', seatTemplate: 'Karaoke', owner: 'anna' } },
    updateRoom: { body: { maxMemberCount: 9 } },
    changeOwner: { body: { newOwner: 'ben' } },
    listRoomOperations: { query: 'include=room' },
    listOperations: { query: 'include=room' },
    listAuditOperations: { query: 'include=room' },
    search: { query: 'q=mark' },
    decideDrift: { body: { decision: 'accept' }, failsWith: 409 },
    importCallbacks: { body: { lines: [JSON.stringify(update)] } },
    replayCallback: { parameters: { eventId: ids.quarantined }, failsWith: 422 },
    sumBroadcasts: { query: 'by=owner' },
    getBroadcastSeries: { query: `from=${now - 3_600_000}&to=${now}&step=hour` },
    declareCoverageGap: { body: { ...gap, reason } },
    resolveCoverageGaps: { body: { ...gap, reason } },
    declareInstanceGone: { query: 'reason=Gone', failsWith: 404 },
    proveInclusion: { query: `eventId=${ids.eventId}` },
    proveConsistency: { query: 'from=1' },
    acknowledgeRestore: { body: { reason }, failsWith: 409 },
    getEvidence: { query: `roomId=${data.room}` },
    listActivity: { query: `person=${data.key}` },
    findOwner: { query: `roomId=${data.room}` },
    getReport: { query: `roomId=${data.room}` },
    listAccesses: { query: 'limit=500&automatic=true' },
    reviewAnomalies: { body: { note: reason, eventIds: [ids.eventId] } },
    reviewAnomaly: { body: { note: reason } },
    eraseAccounts: { query: 'dryRun=true', body: { accounts: ['mark'], reason } },
    eraseAccount: { query: 'dryRun=true', body: { account: 'mark', reason } },
    placeLegalHold: { body: { roomId: 'other', reason } },
    releaseLegalHold: { body: { reason } },
    streamEvents: { query: 'after=start' },
    registerConsumer: { body: { from: 'start' }, failsWith: 409 },
    acknowledgeEvents: { body: { cursor } },
    seekConsumer: { body: { to: 'start' } },
    setWebhook: { body: { url: webhookUrl, from: 'start' }, failsWith: 409 },
    seekWebhook: { body: { to: 'now' } },
    skipEvent: { body: { cursor } },
    renewWebhookSecret: { body: {} },
    moveWebhook: { body: { url: webhookUrl } },
    replaceWebhookHeaders: { body: { headers } },
    deleteWebhook: { failsWith: 404 },
    skipCallback: { parameters: { name: ids.backend }, body: { callback: '0@room-other' } },
    resumeRetention: { body: { reason }, failsWith: 409 },
    signIn: { body: { apiKey: 'a guess' } },
    receiveCallback: { query: String(buildSignedQuery({ CallbackCommand: update.CallbackCommand })), body: update },
  }
}
