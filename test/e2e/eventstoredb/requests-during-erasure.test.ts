import { randomBytes } from 'node:crypto'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { ListOwnerChangesHandler } from '../../../apps/service/src/audit/owners/list-owner-changes.handler.js'
import { ErasureSync } from '../../../apps/service/src/erasure/erasure-sync.service.js'
import { RewriteJournal } from '../../../libs/ledger/src/rewrite/rewrite-journal.js'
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

/** Runs a task when the second instance has checked its next access log entry, and is about to send it to the store. */
const beforeNextEntry = async (task: () => Promise<unknown>): Promise<void> => {
  const waitUntilCurrent = vi.spyOn(ErasureSync.prototype, 'waitUntilCurrent')
  await second.api('get', '/v1/rooms').expect(200)
  const { store } = waitUntilCurrent.mock.contexts[0]
  const { append } = store
  const spy = vi.spyOn(store, 'append').mockImplementation(async (stream, events, expected) => {
    if (events[0].data.query?.account) {
      spy.mockRestore()
      await task()
    }
    return append(stream, events, expected)
  })
}

it('does not log an account whose erasure overtakes the entry on its way to the store', async () => {
  const [isWaiting, isErased] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()]
  const { begin } = RewriteJournal.prototype
  let lookup: Promise<unknown> | undefined
  // The entry of the erasure's own request comes before this point.
  vi.spyOn(RewriteJournal.prototype, 'begin').mockImplementationOnce(async function (this: RewriteJournal, ...args) {
    await beforeNextEntry(() => (isWaiting.resolve(), isErased.promise))
    lookup = Promise.resolve(lookUp(account))
    await isWaiting.promise
    return begin.apply(this, args)
  })

  await erase()
  isErased.resolve()
  await lookup

  expect(await listLookups()).toEqual([maskedLookup])
})
