import { join } from 'node:path'
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from 'vitest'
import { DownloadSender } from '../../../apps/service/src/common/streaming/download-sender.js'
import { startService } from '../../../apps/service/src/startup/start.js'
import { createAuditSteps } from '../../support/steps/audit-steps.js'
import { buildTestSettings } from '../../support/service/test-settings.js'
import { createWorld, eventually, type World } from '../../support/service/world.js'

let world: World
const download = (path: string) => createAuditSteps(world).download(`/v1/audit/${path}`)
const erase = (account: string) => world.api('post', '/v1/erasures').send({ account, reason: 'Requested' }).expect(202)

const recordBroadcast = async (owner: string, startedAt = Date.now() - 60_000) => {
  const RoomId = `live_${owner}`
  const fields = { RoomId, Operator_Account: owner, RoomInfo: { RoomId, Owner_Account: owner } }
  await world.callback({ ...fields, CallbackCommand: 'Live.CallbackAfterCreateRoom', EventTime: startedAt }).expect(200)
  await world.callback({ ...fields, CallbackCommand: 'Live.CallbackAfterDestroyRoom', EventTime: startedAt + 5000 }).expect(200)
}

/** Runs a task in the middle of the next download, as if the client had paused after the first line. */
const interruptNextDownload = (task: () => Promise<unknown>) => {
  const outcome = { hasRun: false }
  vi.spyOn(DownloadSender.prototype, 'send').mockImplementationOnce(function (this: DownloadSender, request, reply, lines, ...rest) {
    async function* interrupted() {
      yield (await lines.next()).value
      await task()
      outcome.hasRun = true
      yield* lines
    }
    return this.send(request, reply, interrupted(), ...rest)
  })
  return outcome
}
afterEach(() => vi.restoreAllMocks())

describe('an export during an erasure', () => {
  beforeAll(async () => {
    world = await createWorld()
  })
  afterAll(() => world.close())

  it.each([
    ['annabelle', 'export?roomId=live_annabelle'],
    ['benedict', 'export?roomId=live_benedict&format=csv'],
    ['carlotta', 'export?account=carlotta'],
    ['dorothea', 'export?subject=dorothea'],
    ['emmanuel', 'evidence?roomId=live_emmanuel'],
  ])('is cut off if erasing %s overtakes %s', async (account, path) => {
    await recordBroadcast(account)
    const outcome = interruptNextDownload(() => erase(account))
    await expect(download(path)).rejects.toThrow(/terminated|fetch failed/)
    expect(outcome.hasRun).toBe(true)
  })

  it('is complete if the erasure concerns another room', async () => {
    await recordBroadcast('fernando')
    await recordBroadcast('gabriela')
    interruptNextDownload(() => erase('gabriela'))
    expect((await createAuditSteps(world).verify('roomId=live_fernando')).stdout).toMatch(/^Verified: 2 events/)
  })
})

describe("an export during another instance's retention run", () => {
  beforeAll(async () => {
    world = await createWorld({}, {}, 'eventstoredb')
  })
  afterAll(() => world.close())

  const expireOldLife = async () => {
    const other = await startService({
      ...buildTestSettings(world.directory, world.sandbox.url),
      ...world.store.env,
      DATA_DIR: join(world.directory, 'other'),
      LOG_LEVEL: 'fatal',
      RETENTION_DAYS: '30',
      RETENTION_SCOPE: 'all',
    })
    try {
      await eventually(async () => (await world.api('get', '/v1/rooms/live_hanna/owners')).body.items?.length === 1)
    } finally {
      await other.stop()
    }
  }

  it('is cut off, and cannot be resumed', async () => {
    await recordBroadcast('hanna')
    await recordBroadcast('hanna', Date.parse('2025-01-01'))
    const path = 'export?types=RoomCreated'
    const [header, row] = (await download(path)).text.split('\n', 2).map((line) => JSON.parse(line))
    const outcome = interruptNextDownload(expireOldLife)
    await expect(download(path)).rejects.toThrow(/terminated|fetch failed/)
    expect(outcome.hasRun).toBe(true)
    expect(await download(`${path}&size=${header.size}&after=${row.content.id}`)).toMatchObject({ status: 400 })
  })
})
