import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'
import { expect, it, onTestFinished, vi } from 'vitest'
import { RewriteJob } from '../../../libs/ledger/src/rewrite/rewrite-job.js'
import { findFilesContaining } from '../../support/checks/file-search.js'
import { buildCreateCallback, buildDestroyCallback, sendCallbacks } from '../../support/steps/on-air-steps.js'
import { createWorld, eventually } from '../../support/service/world.js'

it('delivers other rooms while an erasure renames a room, and neither loses nor repeats anything', async () => {
  const accepted: Record<string, string[]> = { '/forward': [], '/hook': [] }
  let rejections = 0
  const target = createServer(async (request, response) => {
    const path = request.url!.split('?')[0]!
    const { subject, RoomInfo, RoomId = RoomInfo?.RoomId } = JSON.parse(await text(request))
    // The webhook has a backlog for the room when it is renamed.
    const isRejected = subject === 'live_annabelle'
    rejections += Number(isRejected)
    accepted[path]!.push(...(isRejected ? [] : [subject ?? RoomId]))
    response.writeHead(isRejected ? 500 : 200).end()
  }).listen(0, '127.0.0.1')
  await once(target, 'listening')
  onTestFinished(() => void target.close())
  const url = `http://127.0.0.1:${(target.address() as AddressInfo).port}`
  const world = await createWorld({ LIVE_CALLBACK_FORWARD_URL: `${url}/forward`, DELIVERY_ALLOW: '127.0.0.1' })
  onTestFinished(() => world.close())
  await world
    .api('put', '/v1/webhooks/hook')
    .send({ url: `${url}/hook`, from: 'now' })
    .expect(201)
  const deliverRoom = async (roomId: string): Promise<void> => {
    await sendCallbacks(world, buildCreateCallback(roomId, 'ben', Date.now()))
    await eventually(async () => Object.values(accepted).every((roomIds) => roomIds.includes(roomId)))
  }
  await deliverRoom('before')
  await sendCallbacks(
    world,
    buildCreateCallback('live_annabelle', 'annabelle', Date.now() - 1_000),
    buildDestroyCallback('live_annabelle', Date.now()),
  )
  await eventually(async () => rejections > 0 && accepted['/forward']!.length === 3)

  const { rewriteStream } = RewriteJob.prototype
  const spy = vi.spyOn(RewriteJob.prototype, 'rewriteStream').mockImplementation(async function (this: RewriteJob, stream, pages) {
    await rewriteStream.call(this, stream, pages)
    if (stream === 'room-live_annabelle') {
      await deliverRoom('during')
    }
  })
  onTestFinished(() => spy.mockRestore())
  const { headers } = await world.api('post', '/v1/erasures').send({ account: 'annabelle', reason: 'Request 17' }).expect(202)
  await deliverRoom('after')
  await eventually(async () => accepted['/hook']!.length >= 6 && (await world.api('get', headers['location']!)).body.status === 'done')

  expect(accepted['/forward']).toEqual(['before', 'live_annabelle', 'live_annabelle', 'during', 'after'])
  expect(accepted['/hook']!.toSorted()).toEqual(['after', 'before', 'during', 'live_erased:1', 'live_erased:1', 'live_erased:1'])
  await world.restart({}, () => expect(findFilesContaining(world.directory, 'annabelle')).toEqual([]))
})
