import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { RewriteJob } from '../../../libs/ledger/src/rewrite/rewrite-job.js'
import { createWorld } from '../../support/service/world.js'
import { createAuditSteps } from '../../support/steps/audit-steps.js'
import { buildCreateCallback, buildDestroyCallback, sendCallbacks } from '../../support/steps/on-air-steps.js'

describe.each(['zq_host_77', 'zq_ann'])('the access log during the erasure of %s', (account) => {
  it('does not get the name again, and still names other people and new data', async () => {
    const world = await createWorld({ RECONCILE_RATE: '0' })
    onTestFinished(() => world.close())
    const broadcast = (host: string, time: number) =>
      sendCallbacks(world, buildCreateCallback(`live_${host}`, host, time), buildDestroyCallback(`live_${host}`, time + 1))
    const lookUp = (host: string) => world.api('get', `/v1/audit/owner-changes?account=${host}&roomId=live_${host}&limit=5`).expect(200)
    const listLookups = async () =>
      (await world.api('get', '/v1/audit/access-log')).body.items.flatMap(({ query }) => (query.account ? [query] : []))
    await broadcast(account, Date.now() - 9_000)
    await broadcast('ben', Date.now() - 9_000)
    const spy = vi.spyOn(RewriteJob.prototype, 'rewriteStream').mockImplementationOnce(async function (this: RewriteJob, ...args) {
      await lookUp(account)
      await lookUp('ben')
      await world.api('get', `/v1/audit/operations?requestedBy=${account}`).expect(200)
      return this.rewriteStream(...args)
    })
    onTestFinished(() => spy.mockRestore())

    await world.api('post', '/v1/erasures').send({ account, reason: 'Request 17' }).expect(202)

    expect(await listLookups()).toEqual([
      { account: 'ben', roomId: 'live_ben', limit: '5' },
      { account: '[unknown]', roomId: '[unknown]', limit: '5' },
    ])
    expect((await createAuditSteps(world).download('/v1/audit/export')).text).not.toContain(account)

    await broadcast(account, Date.now())
    await lookUp(account)
    expect((await listLookups())[0]).toMatchObject({ account, roomId: `live_${account}` })
  })
})
