import { randomBytes } from 'node:crypto'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { ListOwnerChangesHandler } from '../../../apps/service/src/audit/owners/list-owner-changes.handler.js'
import { RewriteJob } from '../../../libs/ledger/src/rewrite/rewrite-job.js'
import { createWorld, type World } from '../../support/service/world.js'
import { buildCreateCallback, buildDestroyCallback, sendCallbacks } from '../../support/steps/on-air-steps.js'

const account = 'zq_host_77'
let first: World
let second: World

beforeEach(async () => {
  const settings = { EVENT_STORE_PREFIX: randomBytes(6).toString('hex'), RECONCILE_RATE: '0' }
  first = await createWorld(settings, {}, 'eventstoredb')
  second = await createWorld({ ...settings, EVENT_STORE_URL: first.store.url })
  for (const host of [account, 'ben']) {
    const time = Date.now() - 9_000
    await sendCallbacks(second, buildCreateCallback(`live_${host}`, host, time), buildDestroyCallback(`live_${host}`, time + 1))
  }
  await second.api('get', '/v1/rooms').expect(200)
})
afterEach(async () => {
  vi.restoreAllMocks()
  await second.close()
  await first.close()
})

const erase = () => first.api('post', '/v1/erasures').send({ account, reason: 'Request 17' }).expect(202)
const lookUp = (host: string) => second.api('get', `/v1/audit/owner-changes?account=${host}&roomId=live_${host}`).expect(200)
const listLookups = async () =>
  (await first.api('get', '/v1/audit/access-log')).body.items.flatMap(({ query }) => (query.account ? [query] : []))
const maskedLookup = { account: '[unknown]', roomId: '[unknown]' }

it('does not log an account that another instance is erasing, and still names other people', async () => {
  vi.spyOn(RewriteJob.prototype, 'rewriteStream').mockImplementationOnce(async function (this: RewriteJob, ...args) {
    await lookUp(account)
    await lookUp('ben')
    return this.rewriteStream(...args)
  })

  await erase()

  expect(await listLookups()).toEqual([{ account: 'ben', roomId: 'live_ben' }, maskedLookup])
})

it('does not log an account that another instance has just erased', async () => {
  await erase()
  await lookUp(account)

  expect(await listLookups()).toEqual([maskedLookup])
})

it('does not log an account whose erasure began while the request was in flight', async () => {
  vi.spyOn(ListOwnerChangesHandler.prototype, 'execute').mockImplementationOnce(async function (this: ListOwnerChangesHandler, query) {
    await erase()
    return this.execute(query)
  })

  await lookUp(account)

  expect(await listLookups()).toEqual([maskedLookup])
})
