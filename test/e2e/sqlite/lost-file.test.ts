import { copyFileSync, renameSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { createWorld, eventually, type World } from '../../support/service/world.js'

describe('a running service that loses its ledger file', () => {
  let world: World
  let file: string
  beforeEach(async () => {
    world = await createWorld()
    file = join(world.directory, 'room-ledger.db')
  })
  afterEach(() => world.close())

  let eventTime = 1_790_000_000_000
  const sendCallback = () => {
    const info = { RoomId: 'told', RoomName: `Name ${(eventTime += 1000)}` }
    return world.callback({ CallbackCommand: 'Live.CallbackAfterUpdateRoomInfo', EventTime: eventTime, RoomInfo: info })
  }
  const getReadinessStatus = async (): Promise<number> => (await world.anonymous.get('/health/ready')).status

  it.each<[string, () => void]>([
    ['deleted', () => rmSync(file)],
    [
      'deleted along with its auxiliary files',
      () => ['', '-wal', '-shm', '-head', '-lock'].forEach((suffix) => rmSync(`${file}${suffix}`)),
    ],
    ['moved away', () => renameSync(file, `${file}.old`)],
    [
      'replaced by a backup',
      () => {
        copyFileSync(file, `${file}.backup`)
        renameSync(`${file}.backup`, file)
      },
    ],
  ])('fails commands and readiness checks when the file is %s, but keeps callbacks and serves reads', async (_, loseFile) => {
    expect([(await sendCallback()).status, await getReadinessStatus()]).toEqual([200, 200])
    loseFile()
    const response = await eventually(sendCallback, ({ headers }) => headers['ledger-position'] === undefined)
    expect(response.status).toBe(200)
    await eventually(getReadinessStatus, (status) => status === 503)
    expect((await world.api('post', '/v1/rooms').send({ roomId: 'wanted', seatTemplate: 'Karaoke', owner: 'anna' })).status).toBe(503)
    expect((await world.api('get', '/v1/rooms/told')).status).toBe(200)
    expect((await world.anonymous.get('/health/live')).status).toBe(200)
    await sendCallback().expect(200)
    expect((await world.api('get', '/v1/callbacks')).body.inbox.waiting).toBe(2)
  })

  it('recovers automatically once the file is restored', async () => {
    await sendCallback().expect(200)
    renameSync(file, `${file}.away`)
    await eventually(getReadinessStatus, (status) => status === 503)
    renameSync(`${file}.away`, file)
    await eventually(getReadinessStatus, (status) => status === 200)
    await sendCallback().expect(200)
  })
})
