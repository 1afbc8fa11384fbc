import { randomBytes } from 'node:crypto'
import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { callbackStreams } from '#ledger'
import { openEsdbStoreWithoutProjections } from '#store/eventstoredb'
import { createAuditSteps } from '../../support/steps/audit-steps.js'
import { downloadAndVerifyExport } from '../../support/checks/export-verification.js'
import {
  buildCreateCallback,
  buildDestroyCallback,
  buildMemberCallback,
  buildSeatsCallback,
  sendCallbacks,
} from '../../support/steps/on-air-steps.js'
import { createRoomSteps } from '../../support/steps/room-steps.js'
import { openTestStore } from '../../support/service/test-store.js'
import { createWorld, eventually, type World } from '../../support/service/world.js'

const start = Date.now() - 3_600_000
const atMinute = (minute: number): number => start + minute * 60_000
const buildOwnerChange = (RoomId: string, from: string, to: string, EventTime?: number) => ({
  CallbackCommand: 'Live.CallbackAfterChangeOwner',
  RoomId,
  OriginalOwner_Account: from,
  CurrentOwner_Account: to,
  Operator_Account: from,
  EventTime,
})

const paths = [
  ...['show', 'untimed', 'commanded'].flatMap((roomId) =>
    ['', '/history?include=operations', '/owners', '/operations', '/on-air'].map((path) => `/v1/rooms/${roomId}${path}`),
  ),
  `/v1/rooms/show?at=${atMinute(11)}`,
  `/v1/audit/owner?roomId=show&at=${atMinute(11)}`,
  '/v1/rooms?sort=roomId',
  '/v1/operations',
  '/v1/accounts/ben/ownerships',
  '/v1/broadcasts?roomId=show',
  '/v1/broadcasts/summary?by=owner&roomId=show',
  '/v1/audit/anomalies',
  '/v1/quarantine',
  '/v1/owner-changes',
  '/v1/audit/activity?person=annabelle',
  '/v1/audit/activity?person=all',
]

describe('a ledger in which two instances stored events twice', () => {
  let world: World
  let expected: Record<string, unknown>

  /** Leaves out the values that follow the clock or the end of the log. */
  const readResponses = async (): Promise<Record<string, unknown>> => {
    // A CSV list succeeds only when the room index has the whole log.
    await eventually(
      async () => (await world.api('get', '/v1/broadcasts?format=csv')).status,
      (status) => status === 200,
    )
    const omitVolatile = (key: string, value: unknown) => (['recordedUntil', 'position', 'coverageGaps'].includes(key) ? undefined : value)
    const read = async (path: string) => [path, JSON.parse((await world.api('get', path).expect(200)).text, omitVolatile)]
    return Object.fromEntries(await Promise.all(paths.map(read)))
  }

  /** A copy has the same ID, but its own salt and time of receipt. */
  const storeEveryEventAgain = async (): Promise<void> => {
    const store = await openEsdbStoreWithoutProjections({ connectionString: world.store.url })
    const events = await Array.fromAsync(store.readAll({ prefixes: callbackStreams }))
    const revisions = new Map(events.map(({ stream, revision }) => [stream, revision]))
    for (const { stream, id, type, data, metadata } of events) {
      const recordedAt = new Date().toISOString()
      const occurredAt = metadata['timeSource'] === 'received' ? recordedAt : metadata['occurredAt']!
      const copy = { id, type, data, metadata: { ...metadata, recordedAt, occurredAt, salt: randomBytes(32).toString('base64') } }
      await store.append(stream, [copy], revisions.get(stream)!)
      revisions.set(stream, revisions.get(stream)! + 1)
    }
    expect(await Array.fromAsync(store.readAll({ prefixes: callbackStreams }))).toHaveLength(2 * events.length)
    await store.close()
  }

  beforeAll(async () => {
    world = await createWorld({ LIVE_RECORD_ON_AIR: 'true' }, {}, 'eventstoredb')
    await sendCallbacks(
      world,
      buildCreateCallback('show', 'annabelle', atMinute(0)),
      buildSeatsCallback('show', { 0: 'annabelle' }, atMinute(1)),
      buildMemberCallback('show', 'HeartbeatInterrupt', ['annabelle'], atMinute(5)),
      buildMemberCallback('show', 'HeartbeatRecover', ['annabelle'], atMinute(6)),
      buildOwnerChange('show', 'annabelle', 'ben', atMinute(10)),
      buildDestroyCallback('show', atMinute(20)),
      buildCreateCallback('untimed', 'cara', atMinute(0)),
      buildOwnerChange('untimed', 'cara', 'ben'),
      { CallbackCommand: 'Live.Unknown', EventTime: start },
      { CallbackCommand: 'Live.Unknown', EventTime: start + 1 },
    )
    await createRoomSteps(world).prepare('change-owner', 'commanded')
    expected = await readResponses()
    await storeEveryEventAgain()
  })
  afterAll(() => world?.close())

  it('counts each event once', async () => {
    expect(await readResponses()).toEqual(expected)
  })

  it('counts each event once after the read models are rebuilt', async () => {
    await world.restart({}, () => rm(join(world.directory, 'derived'), { recursive: true }))
    expect(await readResponses()).toEqual(expected)
  })

  it('does not list the copy of a quarantined callback on a later page', async () => {
    const { body } = await world.api('get', '/v1/quarantine?limit=1').expect(200)
    expect((await world.api('get', `/v1/quarantine?cursor=${body.nextCursor}`)).body.items).toHaveLength(1)
  })

  it.each(['', '?roomId=show', '?account=ben'])('verifies the export "%s"', async (query) => {
    expect(await downloadAndVerifyExport(world, query)).toMatchObject({ ok: true })
  })

  it.each(['sqlite', 'eventstoredb'] as const)('can be migrated to %s, where an erasure covers both copies', async (engine) => {
    const target = await openTestStore(world.directory, engine)
    const { run, signCheckpoint, download } = createAuditSteps(world)
    const { note } = await signCheckpoint()
    try {
      await world.restart(target.env, async () => {
        expect(await run(['migrate', '--from', world.store.url, '--to', target.url])).toMatchObject({ code: 0 })
      })
      expect(await readResponses()).toEqual(expected)
      await world.api('post', '/v1/erasures').send({ account: 'annabelle', reason: 'Request' }).expect(202)
      expect(await createRoomSteps(world).getHistory('show')).toHaveLength(3)
      expect((await download('/v1/audit/export')).text).not.toContain('annabelle')
      expect(await downloadAndVerifyExport(world, '', note)).toMatchObject({ ok: true })
    } finally {
      await world.restart()
      await target.close()
      // The source lacks the erasure that this data directory has seen, so it waits for a confirmation.
      await world.api('post', '/v1/retention/resume').send({ reason: 'The erasure was a test' }).expect(200)
    }
  })
})
