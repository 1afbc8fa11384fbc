import { randomBytes } from 'node:crypto'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, it } from 'vitest'
import { buildCreateCallback, buildDestroyCallback, sendCallbacks } from '../../support/steps/on-air-steps.js'
import { expectInboxToDrain } from '../../support/faults/store-outage.js'
import { startTcpProxy, type TcpProxy } from '../../support/faults/tcp-proxy.js'
import { createWorld, type World } from '../../support/service/world.js'

let first: World
let second: World
/** Between the second instance and the store. */
let proxy: TcpProxy

// Each test has its own ledger. The last two seconds before an instance is cut off do not count as covered, so an earlier test's restart
// of the other instance could appear as an extra gap.
beforeEach(async () => {
  const settings = { EVENT_STORE_PREFIX: randomBytes(6).toString('hex') }
  first = await createWorld(settings, {}, 'eventstoredb')
  proxy = await startTcpProxy(() => first.store.url)
  second = await createWorld({ ...settings, EVENT_STORE_URL: `esdb://${new URL(proxy.url).host}?tls=false` })
})
afterEach(async () => {
  await second.close()
  await proxy.close()
  await first.close()
})

const listGaps = async () => (await first.api('get', '/v1/coverage').expect(200)).body.items
const broadcast = (world: World, roomId: string, owner: string) =>
  sendCallbacks(world, buildCreateCallback(roomId, owner, Date.now() - 1000), buildDestroyCallback(roomId, Date.now()))
const erase = async (account: string): Promise<string> =>
  (await first.api('post', '/v1/erasures').send({ account, reason: 'Requested' })).body.remaining.join(' ')

it('reports no gap and no doubt after a rolling restart', async () => {
  await broadcast(first, 'stage', 'benedict')
  await second.restart()
  await first.restart()

  expect(await erase('benedict')).not.toContain('did not confirm')
  expect(await listGaps()).toEqual([])
})

it('names an instance that is cut off, in an erasure and as a gap, until it has returned and drained', async () => {
  await broadcast(first, 'hall', 'annabelle')
  proxy.setBlocked(true)
  proxy.resetConnections()
  const cutOffAt = new Date().toISOString()
  await broadcast(second, 'garden', 'annabelle')

  expect(await erase('annabelle')).toMatch(/The instance \w+ on .+ did not confirm.+repeat the erasure/)
  expect(await listGaps()).toEqual([{ from: expect.toSatisfy((from) => from <= cutOffAt), to: null, cause: 'instance-silent' }])
  await first.api('get', '/v1/owner-changes').expect('Ledger-Coverage-Gaps', '1')

  proxy.setBlocked(false)
  await expect.poll(listGaps).toEqual([])
  await expectInboxToDrain(second)
  await first.api('get', '/v1/rooms/garden').expect(200)
  expect((await first.api('get', '/v1/erasures')).text).toContain('did not confirm')
  expect(await erase('annabelle')).not.toContain('did not confirm')
})

it('reports a silent instance until an administrator declares it gone, and counts it again when it returns', async () => {
  const { instance: id } = JSON.parse(await readFile(join(second.directory, 'instance.json'), 'utf8'))
  const declareGone = (query = '') => first.api('delete', `/v1/instances/${id}?reason=Replaced${query}`)
  const listSilent = async () => (await first.api('get', '/v1/status').expect(200)).body.silentInstances
  await declareGone().expect(409)
  await first.api('delete', '/v1/instances/unknown?reason=Replaced').expect(404)
  await first.api('delete', `/v1/instances/${id}`).expect(400)
  proxy.setBlocked(true)
  proxy.resetConnections()

  await declareGone('&goneAt=2020-01-01T00:00:00Z').expect(400)
  await declareGone('&goneAt=2999-01-01T00:00:00Z').expect(400)
  const [{ lastReportAt, ...silent }] = await listSilent()
  expect(silent).toMatchObject({ id })
  await declareGone(`&goneAt=${lastReportAt}`).expect(204)

  const to = new Date(Date.parse(lastReportAt) + 70_000).toISOString()
  expect([await listGaps(), await listSilent()]).toEqual([[{ from: lastReportAt, to, cause: 'instance-silent' }], []])
  expect((await first.api('get', '/v1/audit/access-log')).text).toContain('Replaced')
  proxy.setBlocked(false)
  await expect.poll(listGaps).toEqual([])
  await declareGone().expect(409)
})
