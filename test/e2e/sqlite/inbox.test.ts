import { once } from 'node:events'
import { connect } from 'node:net'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { findFilesContaining } from '../../support/checks/file-search.js'
import {
  buildCreateCallback,
  buildDestroyCallback,
  buildMemberCallback,
  buildSeatsCallback,
  describePeriods,
  sendCallbacks,
} from '../../support/steps/on-air-steps.js'
import { startReceiver } from '../../support/servers/receiver.js'
import { expectInboxToDrain, readBacklog, whileStoreIsLocked } from '../../support/faults/store-outage.js'
import { buildSignedQuery } from '../../support/vendors/signed-query.js'
import { createWorld, type World } from '../../support/service/world.js'

const giftHook = 'Live.CallbackBeforeSendGift'
const refusal = { ActionStatus: 'OK', ErrorInfo: '', ErrorCode: 7 }
const start = Date.now() - 3_600_000
const minute = (count: number): number => start + count * 60_000

let world: World
let backend: Awaited<ReturnType<typeof startReceiver>>
let backendStatus = 200
const acceptedBodies: string[] = []
const listForwarded = (roomId: string) => acceptedBodies.filter((body) => body.includes(`"${roomId}"`)).map((body) => JSON.parse(body))

beforeAll(async () => {
  backend = await startReceiver(({ body }) => {
    if (backendStatus === 200) {
      acceptedBodies.push(body)
    }
    return { status: backendStatus, body: JSON.stringify(refusal) }
  })
  world = await createWorld({
    LIVE_RECORD_ON_AIR: 'true',
    LIVE_CALLBACK_KEEP: giftHook,
    LIVE_CALLBACK_FORWARD_URL: backend.url,
    LIVE_CALLBACK_INBOX_MB: '1',
  })
})
afterAll(async () => {
  await world.close()
  await backend.close()
})

/** Sends a callback and closes the connection without waiting for the response. */
const sendAndDisconnect = async (body: { CallbackCommand: string; [field: string]: unknown }): Promise<void> => {
  const query = buildSignedQuery({ CallbackCommand: body.CallbackCommand })
  const text = JSON.stringify(body)
  const socket = connect(Number(new URL(world.url).port), '127.0.0.1')
  socket.write(`POST /callbacks/live?${query} HTTP/1.1\r\nHost: x\r\nContent-Length: ${text.length}\r\n\r\n${text}`, () => socket.destroy())
  await once(socket, 'close')
}

describe('callbacks while another program locks the store', () => {
  it('are acknowledged, reported, forwarded once, and then recorded in order without a trace of viewers', async () => {
    const create = buildCreateCallback('show', 'anna', minute(0))
    const seats = buildSeatsCallback('show', { 0: 'anna' }, minute(1))
    const backlog = await whileStoreIsLocked(world, async () => {
      const { headers } = await world.callback(create).expect(200)
      expect(headers['ledger-position']).toBeUndefined()
      await sendCallbacks(world, create, seats, buildMemberCallback('lobby', 'Enter', ['passer-by'], minute(2)))
      await world.callback({ CallbackCommand: giftHook, RoomId: 'gifts' }).expect(200, refusal)
      await world.anonymous.get('/health/callbacks').expect(200)
      await expect.poll(async () => (await world.anonymous.get('/metrics')).text).toContain('room_ledger_inbox_waiting 5')
      await expect.poll(() => listForwarded('show')).toEqual([create, seats])
      return readBacklog(world)
    })
    await expectInboxToDrain(world)
    const destroy = buildDestroyCallback('show', minute(5))
    await world.callback(destroy).expect(200).expect('Ledger-Position', /./)

    const events = (await world.store.events('')).filter(({ metadata }) => metadata['source'] === 'callback')
    expect(events).toMatchObject([
      {
        type: 'RoomCreated',
        metadata: { callback: { receivedAt: backlog.oldestReceivedAt, body: JSON.stringify(create), receivedFrom: '127.0.0.1' } },
      },
      { type: 'SeatsChanged' },
      { type: 'CallbackKept', data: { response: { status: 200, body: JSON.stringify(refusal) } } },
      { type: 'RoomDestroyed' },
    ])
    await expect.poll(() => listForwarded('show')).toEqual([create, seats, destroy])
    expect([listForwarded('lobby').length, listForwarded('gifts').length]).toEqual([1, 1])
    // Reading the files of a running in-process service would release its SQLite locks.
    await world.restart({}, () => expect(findFilesContaining(world.directory, 'passer-by')).toEqual([]))
  })

  it('are forwarded from the store, in order, if the target was down too', async () => {
    const callbacks = [buildCreateCallback('late', 'anna', minute(0)), buildDestroyCallback('late', minute(1))]
    backendStatus = 500
    await whileStoreIsLocked(world, () => sendCallbacks(world, ...callbacks))
    await expectInboxToDrain(world)
    backendStatus = 200

    await expect.poll(() => listForwarded('late')).toEqual(callbacks)
  })

  it('are never missing from a CSV', async () => {
    const download = () => world.api('get', '/v1/broadcasts?format=csv')
    await whileStoreIsLocked(world, async () => {
      await sendCallbacks(world, buildCreateCallback('exported', 'anna', minute(0)))
      await download().expect(503).expect('Retry-After', /\d/)
    })

    await download().expect(200, /exported/)
  })

  it('get a 503 that names the limit once the inbox is full, and the others are kept', async () => {
    const send = (index: number) => world.callback({ ...buildCreateCallback(`big-${index}`, 'anna', start), Padding: 'x'.repeat(240_000) })
    await whileStoreIsLocked(world, async () => {
      for (const index of [0, 1, 2, 3]) {
        await send(index).expect(200)
      }
      const { body } = await send(4).expect(503)
      expect(body.detail).toContain('the inbox is full (LIVE_CALLBACK_INBOX_MB is 1)')
      await expect.poll(async () => (await world.anonymous.get('/health/callbacks')).status).toBe(503)
    })
    await expectInboxToDrain(world)

    expect((await world.store.events('room-big-')).map(({ data }) => data['roomId'])).toEqual(['big-0', 'big-1', 'big-2', 'big-3'])
    await world.anonymous.get('/health/callbacks').expect(200)
  })

  it('are drained before an erasure, which keeps the buffered presence of other accounts', async () => {
    await sendCallbacks(world, buildCreateCallback('duet', 'anna', minute(0)), buildMemberCallback('duet', 'Leave', ['noah'], minute(3)))
    await whileStoreIsLocked(world, () =>
      sendCallbacks(world, buildCreateCallback('solo', 'forgotten-host', minute(0)), buildDestroyCallback('solo', minute(1))),
    )

    const { body } = await world.api('post', '/v1/erasures').send({ account: 'forgotten-host', reason: 'request' }).expect(202)
    await sendCallbacks(world, buildSeatsCallback('duet', { 1: 'noah' }, minute(1)))

    expect(body.rooms).toBe(1)
    expect(await describePeriods(world, 'duet', start)).toEqual(['noah 1-3 offline'])
  })
})

describe('a sender that has disconnected', () => {
  it('still has its callback recorded, but its before-hook is not forwarded', async () => {
    await sendAndDisconnect(buildCreateCallback('hasty', 'anna', start))
    await sendAndDisconnect({ CallbackCommand: giftHook, RoomId: 'blocked-gift' })

    await expect.poll(() => world.store.events('room-hasty')).toHaveLength(1)
    await expect.poll(async () => JSON.stringify((await world.store.events('callbackKept-')).at(-1)?.metadata)).toContain('blocked-gift')
    expect(listForwarded('blocked-gift')).toEqual([])
  })
})
