import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { createEventIdReader, verifyConsumerErasure } from '../../support/clients/consumer.js'
import { findFreePort } from '../../support/runner/free-port.js'
import { readCodeBlock, startExternalProgram, type ExternalProgram } from '../../support/programs/documented-programs.js'
import { createWorld, eventually, type World } from '../../support/service/world.js'

const page = 'docs/how-to/receive-webhooks.md'

describe('the guide to receiving webhooks', () => {
  let world: World
  beforeAll(async () => void (world = await createWorld({ DELIVERY_ALLOW: '127.0.0.1' })))
  afterAll(() => world.close())

  const recordUpdates = async (roomId: string, from: number, to: number): Promise<void> => {
    for (let n = from; n < to; n += 1) {
      const body = {
        CallbackCommand: 'Live.CallbackAfterUpdateRoomInfo',
        RoomInfo: { RoomId: roomId, RoomName: `Name ${n} – 房间` },
        EventTime: 1_774_546_156_000 + n,
      }
      await world.callback(body).expect(200)
    }
  }

  /** Runs a receiver exactly as the page prints it, kills it, and then sends all events again. */
  const verifyReceiver = async (file: string, command: string): Promise<void> => {
    const directory = await mkdtemp(join(tmpdir(), 'room-ledger-receiver-'))
    await writeFile(join(directory, file), await readCodeBlock(page, `${file}:`))
    const port = await findFreePort()
    const url = `http://127.0.0.1:${port}/events`
    const roomId = `sent-to-${file}`
    const name = file
    const callWebhookApi = (method: 'put' | 'post', subpath = '') => world.api(method, `/v1/webhooks/${name}${subpath}`)
    const { secret } = (await callWebhookApi('put').send({ url, from: 'now', roomId }).expect(201)).body
    const receivers: ExternalProgram[] = []
    const start = async (): Promise<void> => {
      receivers.push(startExternalProgram(command, [file], { cwd: directory, env: { WEBHOOK_SECRET: secret, PORT: String(port) } }))
      await eventually(async () => (await callWebhookApi('post', '/test').expect(200)).body.ok)
    }
    const readStoredIds = async () => (await world.store.events(`room-${roomId}`)).map(({ id }) => id)
    const readReceivedIds = () => createEventIdReader('events.db')(directory).filter((id) => storedIds.includes(id))
    let storedIds: readonly string[] = []
    const expectAllReceived = async (): Promise<void> => {
      storedIds = await readStoredIds()
      await eventually(readReceivedIds, (ids) => ids.length === storedIds.length)
      expect(readReceivedIds()).toEqual(storedIds)
    }
    try {
      await start()
      await recordUpdates(roomId, 0, 20)
      await expectAllReceived()
      await receivers[0]!.kill()
      await recordUpdates(roomId, 20, 40)
      await start()
      await callWebhookApi('post', '/resume').expect(200)
      await expectAllReceived()
      await callWebhookApi('post', '/seek').send({ to: 'start' }).expect(200)
      await eventually(
        async () => (await world.api('get', `/v1/webhooks/${name}`)).body,
        ({ lag, position }) => lag === 0 && position !== 'start',
      )
      await expectAllReceived()

      const headers = { 'webhook-id': 'forged', 'webhook-timestamp': String(Math.floor(Date.now() / 1000)), 'webhook-signature': 'v1,AAAA' }
      expect((await fetch(url, { method: 'POST', headers, body: '{"id":"forged"}' })).status).toBe(401)
      expect((await fetch(url, { method: 'POST', body: 'no JSON' })).status).toBe(401)
      expect(createEventIdReader('events.db')(directory)).not.toContain('forged')

      await world.api('put', `/v1/webhooks/${name}-all`).send({ url, from: 'now', secret }).expect(201)
      await verifyConsumerErasure(world, `owner-${name}`, () => createEventIdReader('events.db')(directory))
    } catch (error) {
      throw new Error(`${(error as Error).message}\nThe receiver said:\n${receivers.map((receiver) => receiver.output()).join('\n--\n')}`, {
        cause: error,
      })
    } finally {
      await Promise.all(receivers.map((receiver) => receiver.kill()))
      await rm(directory, { recursive: true, force: true })
    }
  }

  it('has a Node receiver that handles each event once and in order despite kills and redelivery, and honors erasures', () =>
    verifyReceiver('receive.mjs', process.execPath))
})
