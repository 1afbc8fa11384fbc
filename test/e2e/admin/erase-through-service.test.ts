import { once } from 'node:events'
import { writeFile } from 'node:fs/promises'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { json } from 'node:stream/consumers'
import { describe, expect, it, onTestFinished } from 'vitest'
import { buildCreateCallback } from '../../support/steps/on-air-steps.js'
import { expectErased, startOwnRestorableWorld } from '../../support/steps/restore-steps.js'

const start = async (accounts: readonly string[]) => {
  const steps = await startOwnRestorableWorld()
  const [list, key] = [join(steps.backups, 'accounts.txt'), join(steps.backups, 'admin.key')]
  await writeFile(list, accounts.join('\n'))
  await writeFile(key, steps.world.secret)
  const erase = (...args: string[]) => steps.run(['erase', '--reason', 'Request 17', ...args])
  const eraseThroughService = (...args: string[]) => erase(...args, '--service', steps.world.url, '--key-file', key)
  const post = (body: object) => steps.world.api('post', '/v1/erasures-batch').send({ reason: 'Request 17', ...body })
  return { ...steps, list, key, erase, eraseThroughService, post }
}

describe('erase --service', () => {
  it('previews a list as the offline command does, and erases it while callbacks arrive', async () => {
    const steps = await start(['annabelle', 'heldback', 'stillonair', 'nobody-here', 'benjamin'])
    const { world, list, get, erase, eraseThroughService, recordOldBroadcast } = steps
    await recordOldBroadcast('live_annabelle', 'annabelle', 'benjamin')
    await recordOldBroadcast('hall', 'heldback')
    await steps.hold({ account: 'heldback' })
    await world.callback(buildCreateCallback('stage', 'stillonair', Date.now())).expect(200)
    let offline
    await world.restart({}, async () => void (offline = await erase('--file', list, '--dry-run')))
    expect(await eraseThroughService('--file', list, '--dry-run')).toMatchObject({ code: 1, stdout: offline.stdout })

    const erasing = eraseThroughService('--file', list)
    for (let index = 0; index < 20; index += 1) {
      await world.callback(buildCreateCallback(`new${index}`, 'zoe', Date.now())).expect(200)
    }
    const { code, stdout, stderr } = await erasing

    expect(code).toBe(1)
    expect(JSON.parse(stdout)).toMatchObject([
      { line: 1, status: 'done', rooms: 1, requestedBy: { id: 'all' }, remaining: expect.any(Array) },
      { line: 2, error: expect.stringContaining('legal hold') },
      { line: 3, error: expect.stringContaining('in use') },
      { line: 4, status: 'done', events: 0 },
      { line: 5, status: 'done', rooms: 1 },
    ])
    expect(stderr).toContain('1 of 5 entries matched nothing (line 4)')
    expect(stdout + stderr).not.toMatch(/annabelle|benjamin/)
    expect((await get('/v1/rooms?owner=zoe')).items).toHaveLength(20)
    await expectErased(steps, 'annabelle')
  })

  it('prints the results of earlier batches if a later one fails', async () => {
    const { list, key, erase } = await start(Array.from({ length: 10_001 }, (_, index) => `account-${index}`))
    const service = createServer(async (request, response) => {
      const { accounts = [] } = request.method === 'POST' ? ((await json(request)) as { accounts: string[] }) : {}
      const results = accounts.map(() => ({ status: 'done', events: 1 }))
      response.writeHead(200, { 'Content-Type': 'application/json', 'Cache-Control': 'no-store' })
      response.end(
        JSON.stringify(accounts.length === 1 ? { done: 0, error: 'The store is unavailable.' } : { done: results.length, results }),
      )
    }).listen(0, '127.0.0.1')
    onTestFinished(() => void service.close())
    await once(service, 'listening')
    const url = `http://127.0.0.1:${(service.address() as AddressInfo).port}`

    const { code, stdout, stderr } = await erase('--file', list, '--service', url, '--key-file', key)

    expect(stderr).toContain('The accounts from line 10001 on have no result. The store is unavailable.')
    expect([code, JSON.parse(stdout).length]).toEqual([1, 10_000])
  })

  it('prints one object for one account', async () => {
    const { eraseThroughService, recordOldBroadcast } = await start([])
    await recordOldBroadcast('hall', 'annabelle')

    const { code, stdout } = await eraseThroughService('annabelle')

    expect([code, JSON.parse(stdout)]).toMatchObject([0, { status: 'done', rooms: 1, events: 1 }])
  })

  it('rejects bad input by either way in, and records nothing', async () => {
    const { world, get, run, post } = await start([])
    for (const accounts of [[], 'ann', [''], [7], ['a\tb'], ['x'.repeat(1025)], Array.from({ length: 10_001 }, () => 'a')]) {
      expect(JSON.stringify((await post({ accounts }).expect(400)).body)).toContain('accounts')
    }
    const badReasons = [' ', 'two\nlines', 'x'.repeat(1025)]
    for (const reason of [...badReasons, 'Sent by benjamin']) {
      await post({ accounts: ['annabelle', 'benjamin'], reason }).expect(400)
    }
    await world
      .reader('post', '/v1/erasures-batch')
      .send({ accounts: ['annabelle'], reason: 'Request 17' })
      .expect(403)
    await world.restart({}, async () => {
      for (const reason of badReasons) {
        expect(await run(['erase', 'annabelle', '--reason', reason])).toMatchObject({
          code: 1,
          stderr: expect.stringContaining('--reason must be one line'),
        })
      }
    })

    expect((await get('/v1/erasures')).items).toEqual([])
  })

  it('begins no further account once the client has left, and finishes the others', async () => {
    const accounts = Array.from({ length: 2_000 }, (_, index) => `account-${index}`)
    const { world, get } = await start([])
    const leaving = new AbortController()
    await fetch(`${world.url}/v1/erasures-batch`, {
      method: 'POST',
      headers: { Authorization: `Bearer ${world.secret}`, 'Content-Type': 'application/json' },
      body: JSON.stringify({ accounts, reason: 'Request 17' }),
      signal: leaving.signal,
    })
    const listStatuses = async () => new Set((await get('/v1/erasures?limit=500')).items.map(({ status }) => status))
    await expect.poll(listStatuses).not.toEqual(new Set())

    leaving.abort()

    await expect.poll(listStatuses).toEqual(new Set(['done']))
    expect((await get('/v1/erasures?limit=500')).nextCursor).toBeNull()
  })
})
