import { randomUUID } from 'node:crypto'
import { binaryEvent, jsonEvent, type EventData, type EventStoreDBClient } from '@eventstore/db-client'
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { createApiClientEventMetadata } from '#ledger'
import { deriveOperationId } from '../../../libs/ledger/src/operations/idempotency.js'
import {
  buildCreateCallback,
  buildDestroyCallback,
  buildMemberCallback,
  buildSeatsCallback,
  sendCallbacks,
} from '../../support/steps/on-air-steps.js'
import { startReceiver } from '../../support/servers/receiver.js'
import { startSharedServer, type SharedServer } from '../../support/servers/shared-server.js'
import { downloadAndVerifyExport } from '../../support/checks/export-verification.js'

/** Builds events that use the ledger's event types, but not its formats. */
const createForeignEvents = (types: readonly string[]): EventData[] => {
  const ledgerMetadata = createApiClientEventMetadata('other', () => new Date().toISOString())
  const wrongFields = { name: 7, account: 'anna', erasureId: 7, rewritingId: 'x', events: [null], streams: 7 }
  return types.flatMap((type) => [
    binaryEvent({ type, data: Buffer.from([255, 0]), metadata: Buffer.from([255, 0]) }),
    jsonEvent({ type, data: [1, 2], metadata: ledgerMetadata }),
    jsonEvent({ type, data: wrongFields, metadata: ledgerMetadata }),
    jsonEvent({ type, data: { hotel: 'x' } }),
  ])
}
const appendForeignEvents = async (admin: EventStoreDBClient, typesByStream: Record<string, readonly string[]>): Promise<void> => {
  for (const [stream, types] of Object.entries(typesByStream)) {
    await admin.appendToStream(stream, createForeignEvents(types))
  }
}

const startupStreams = { ledger: ['LedgerBegun'], auditKeys: ['AuditKeyAdopted'], projectionDeployments: ['TurnTaken'] }

describe("the service, when non-room streams contain other programs' events", () => {
  let server: SharedServer
  beforeAll(async () => {
    const settings = { DELIVERY_ALLOW: '127.0.0.1', LIVE_RECORD_ON_AIR: 'true', RECONCILE_RATE: '0', AUDIT_CHECKPOINT_INTERVAL_MS: '200' }
    const beforeStart = (admin: EventStoreDBClient) =>
      appendForeignEvents(admin, { ...startupStreams, rewrittenEvents: ['EventsRewritten'] })
    server = await startSharedServer(beforeStart, settings)
    await server.create('first')
  })
  afterAll(() => server.close())

  const listReportedStreams = async (): Promise<string[]> =>
    (await server.get('/v1/status')).streamProblems
      .filter(({ kind }: { kind: string }) => kind === 'foreign-events')
      .map(({ stream }: { stream: string }) => stream)
  const expectReported = async (streams: readonly string[]): Promise<void> => {
    await expect.poll(listReportedStreams).toEqual(expect.arrayContaining([...streams]))
  }
  /** Appends foreign events to the streams, runs the check, and then expects the streams to be reported. */
  const withForeignEvents = async (typesByStream: Record<string, readonly string[]>, check: () => Promise<void>): Promise<void> => {
    await appendForeignEvents(server.admin, typesByStream)
    await check()
    await expectReported(Object.keys(typesByStream))
  }
  const eraseAccount = async (account: string): Promise<void> => {
    const { body } = await server.world.api('post', '/v1/erasures').send({ account, reason: 'Request 12' }).expect(202)
    await expect.poll(async () => (await server.get(`/v1/erasures/${body.erasureId}`)).status).toBe('done')
  }
  const recordEndedLife = (roomId: string, owner: string): Promise<void> =>
    sendCallbacks(server.world, buildCreateCallback(roomId, owner, Date.now() - 9_000), buildDestroyCallback(roomId, Date.now() - 8_000))

  it('starts a new ledger, and reports the affected streams in the status endpoint and the doctor command', async () => {
    expect((await server.get('/v1/audit/public-keys')).items).toHaveLength(1)
    await expect.poll(listReportedStreams).toEqual(Object.keys(startupStreams).toSorted())
    expect((await server.runCommand('doctor')).stdout).toMatch(/^note .* auditKeys .* did not write/m)
  })

  it("keeps a consumer's registration and progress", async () => {
    const { api } = server.world
    await api('put', '/v1/consumers/reader').send({ from: 'start' }).expect(201)
    const { cursor } = await server.get('/v1/consumers/reader/events')
    await api('post', '/v1/consumers/reader/ack').send({ cursor }).expect(200)

    await withForeignEvents({ feedConsumers: ['ConsumerRegistered'], 'feedConsumer-reader': ['ConsumerAcknowledged'] }, async () => {
      await server.create('consumed')
      const page = await server.get('/v1/consumers/reader/events')
      expect(page.events).toMatchObject([{ subject: 'consumed' }])
      await api('post', '/v1/consumers/reader/ack').send({ cursor: page.cursor }).expect(200)
      expect((await server.get('/v1/consumers')).items).toMatchObject([{ name: 'reader' }])
    })
  })

  it('keeps delivering webhooks, without repeating earlier events', async () => {
    const receiver = await startReceiver()
    onTestFinished(() => receiver.close())
    const listSubjects = (): string[] => receiver.deliveries.map(({ body }) => JSON.parse(body).subject)
    await server.world.api('put', '/v1/webhooks/hook').send({ url: receiver.url, from: 'now' }).expect(201)
    await server.create('before')
    await expect.poll(listSubjects).toEqual(['before'])

    const streams = {
      webhooks: ['ConsumerRegistered', 'ConsumerChanged'],
      'webhook-hook': ['ConsumerPushed'],
      forwards: ['ConsumerRegistered'],
    }
    await server.world.restart({}, () => appendForeignEvents(server.admin, streams))
    await server.create('after')

    await expect.poll(listSubjects).toEqual(['before', 'after'])
    expect((await server.get('/v1/webhooks')).items).toMatchObject([{ name: 'hook' }])
    await expectReported(Object.keys(streams))
    await server.world.api('delete', '/v1/webhooks/hook').expect(204)
  })

  it('keeps signing and listing checkpoints', () =>
    withForeignEvents({ auditCheckpoints: ['CheckpointSigned'], restores: ['RestoreAcknowledged'] }, async () => {
      await server.create('signed')
      expect(await downloadAndVerifyExport(server.world)).toMatchObject({ ok: true })
      const { items } = await server.get('/v1/audit/checkpoints?limit=500')
      expect(items.filter(({ size }: { size: unknown }) => !Number.isInteger(size))).toEqual([])
      await server.get(`/v1/audit/proofs/consistency?from=${items.at(-1).size}&to=${items[0].size}`)
      expect((await server.get('/v1/audit/restores')).items).toEqual([])
    }))

  it('finds the entries of the access log that follow the foreign events', async () => {
    const foreignEvents = Array.from({ length: 20 }, () => 'AuditAccessed')
    await withForeignEvents({ auditAccess: foreignEvents }, async () => {
      await server.get('/v1/audit/anomalies?roomId=first')
      const { items } = await server.get(`/v1/audit/access-log?roomId=first&to=${new Date(Date.now() + 60_000).toISOString()}`)
      expect(items).toContainEqual(expect.objectContaining({ call: 'GET /v1/audit/anomalies' }))
    })
  })

  it('neither places nor releases a legal hold', async () => {
    const { body: hold } = await server.world.api('post', '/v1/legal-holds').send({ roomId: 'first', reason: 'Dispute' }).expect(201)
    await server.admin.appendToStream('legalHolds', jsonEvent({ type: 'LegalHoldReleased', data: { holdId: hold.holdId } }))

    await withForeignEvents({ legalHolds: ['LegalHoldPlaced'] }, async () => {
      expect((await server.get('/v1/legal-holds')).items).toMatchObject([{ holdId: hold.holdId, releasedAt: null }])
      await server.world.api('post', `/v1/legal-holds/${hold.holdId}/release`).send({ reason: 'Settled' }).expect(200)
    })
  })

  it('does not put the drift scan on hold', () =>
    withForeignEvents({ drift: ['DriftDecided', 'DriftHeld'], imports: ['CallbacksImported'] }, async () => {
      expect(await server.get('/v1/drift')).toMatchObject({ state: 'running', hold: null })
    }))

  it('honors an idempotency key', async () => {
    const send = (key: string, roomId: string) =>
      server.world.api('post', '/v1/rooms').set('Idempotency-Key', key).send({ roomId, seatTemplate: 'VideoDynamicGrid9Seats' })
    const { requestedBy } = (await send(randomUUID(), 'commanded')).body

    await withForeignEvents({ [`idempotency-${deriveOperationId(requestedBy, 'key')}`]: ['IdempotencyKeyClaimed'] }, async () => {
      const responses = [await send('key', 'repeated'), await send('key', 'repeated')]
      expect(responses.map(({ status }) => status < 300)).toEqual([true, true])
      await send('key', 'another').expect(422)
    })
  })

  it('lists only real callbacks in the quarantine', () =>
    withForeignEvents({ 'callbackQuarantine-Live.New': ['CallbackQuarantined'], 'callbackKept-x': ['CallbackKept'] }, async () => {
      await server.world.callback({ CallbackCommand: 'Live.CallbackAfterCreateRoom', RoomInfo: 7 }).expect(200)
      expect((await server.get('/v1/quarantine')).items).toMatchObject([{ command: 'Live.CallbackAfterCreateRoom' }])
    }))

  it.each(['erasures', 'erasuresOfHotel'])('exports at an earlier checkpoint after another program appends to %s', async (stream) => {
    await server.create(`before-${stream}`)
    await downloadAndVerifyExport(server.world)
    const [{ size }] = (await server.get('/v1/audit/checkpoints')).items

    await appendForeignEvents(server.admin, { [stream]: ['ErasureRequested'] })

    expect(await downloadAndVerifyExport(server.world, `?size=${size}`)).toMatchObject({ ok: true })
  })

  it('erases only the requested account', async () => {
    await recordEndedLife('erasable', 'xyzzy')
    await recordEndedLife('untouched', 'anna')
    const streams = {
      erasing: ['ErasureBegun', 'RoomsEmptied', 'EventsEmptied'],
      erasures: ['ErasureRequested', 'SubjectErased'],
      resumedErasures: ['ErasureResumed'],
      retentionPauses: ['RetentionPaused', 'RetentionResumed'],
      retentionBatches: ['RetentionBatchFinished'],
      'emptied-x': ['Emptied', 'AuditAccessed'],
    }
    await withForeignEvents(streams, async () => {
      expect((await server.get('/v1/erasures')).items).toEqual([])
      await eraseAccount('xyzzy')
      await server.world.restart({ RETENTION_DAYS: '30', RETENTION_SCOPE: 'all' })
      expect((await server.get('/v1/erasures')).items).toMatchObject([{ status: 'done', rooms: 1 }])
      expect((await server.get('/v1/rooms/untouched')).owner).toBe('anna')
      expect(await downloadAndVerifyExport(server.world)).toMatchObject({ ok: true })
    })
  })

  it('keeps reporting the foreign events of a room after an erasure, under the new room ID', async () => {
    await recordEndedLife('live_plugh', 'plugh')
    await recordEndedLife('stage', 'plugh')
    await appendForeignEvents(server.admin, { 'room-live_plugh': ['RoomCreated'], 'room-stage': ['RoomCreated'] })
    await expectReported(['room-live_plugh', 'room-stage'])

    await eraseAccount('plugh')

    const roomStreams = (await listReportedStreams()).filter((stream) => stream.startsWith('room-'))
    expect(roomStreams).toEqual([expect.stringMatching(/^room-live_erased:\d+$/), 'room-stage'])
  })

  it('keeps recording seats', () =>
    withForeignEvents({ 'onAir-first': ['SeatsChanged', 'PresenceChanged'] }, async () => {
      await sendCallbacks(server.world, buildSeatsCallback('first', { 0: 'anna' }, Date.now()))
      expect((await server.get('/v1/rooms/first/on-air')).items).toMatchObject([{ account: 'anna' }])
    }))

  it.each([
    ['limited', (stream: string) => server.admin.setStreamMetadata(stream, { maxCount: 1 })],
    ['soft-deleted', (stream: string) => server.admin.deleteStream(stream)],
  ])('does not store a redelivered callback again in an on-air stream that is %s', async (roomId, hideEvents) => {
    const stream = `onAir-${roomId}`
    const countEvents = async (): Promise<number> =>
      (await Array.fromAsync(server.admin.readAll())).filter(({ event }) => event?.streamId === stream).length
    const start = Date.now() - 20_000
    const bodies = [
      buildCreateCallback(roomId, 'anna', start),
      buildSeatsCallback(roomId, { 0: 'anna', 1: 'ben' }, start + 1),
      // The member callback about carla is buffered, and is stored as a separate event once she takes a seat.
      buildMemberCallback(roomId, 'Leave', ['anna', 'ben', 'carla', 'viewer'], start + 3),
      buildSeatsCallback(roomId, { 2: 'carla' }, start + 2),
      buildSeatsCallback(roomId, { 0: 'anna', 1: 'ben', 2: 'carla' }, start + 4),
    ]
    await sendCallbacks(server.world, ...bodies)
    expect(await countEvents()).toBe(5)
    await hideEvents(stream)
    await server.restartWithoutReadModels()
    await expect
      .poll(() => server.get('/v1/status'))
      .toMatchObject({
        streamProblems: expect.arrayContaining([expect.objectContaining({ stream, kind: roomId })]) as object,
      })

    await sendCallbacks(server.world, ...bodies)
    expect(await countEvents()).toBe(5)

    await sendCallbacks(
      server.world,
      buildSeatsCallback(roomId, { 0: null }, start + 5),
      buildMemberCallback(roomId, 'Enter', ['anna'], start + 6),
    )
    expect(await countEvents()).toBe(7)
  })

  it('restarts without its read models, and reports the same streams', async () => {
    const streams = await listReportedStreams()
    await server.restartWithoutReadModels()
    expect(await listReportedStreams()).toEqual(streams)
    await server.world.anonymous.get('/health/ready').expect(200)
  })
})
