import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest'
import { StoreUnavailableError } from '#store'
import { AccessRecorder } from '../../../apps/service/src/audit/access-log/access-recorder.service.js'
import { KeyChangeRecorder } from '../../../apps/service/src/audit/access-log/key-change-recorder.service.js'
import { routes } from '../../../libs/client/src/generated/routes.js'
import { startReceiver } from '../../support/servers/receiver.js'
import { allScopes, buildKeyEntry } from '../../support/service/keys-file.js'
import { createWorld, type World } from '../../support/service/world.js'

describe('writes to a webhook, in the access log', () => {
  let world: World
  let receiver: Awaited<ReturnType<typeof startReceiver>>
  beforeAll(async () => {
    receiver = await startReceiver()
    world = await createWorld({ DELIVERY_ALLOW: '127.0.0.1' })
    const readers = ['owner', 'stranger', 'clumsy', 'reader', 'stubborn'].map((id) => buildKeyEntry(id, ['events:read']))
    const keys = [buildKeyEntry(world.secret, allScopes, 'all'), { ...buildKeyEntry('admin', ['admin']), mayActFor: true }, ...readers]
    await writeFile(join(world.directory, 'keys.json'), JSON.stringify(keys))
    await world.restart()
  })
  afterAll(async () => {
    await world.close()
    await receiver.close()
  })
  const requestAs = (key: string, method, path: string) => world.anonymous[method](`/v1/webhooks/${path}`).auth(key, { type: 'bearer' })
  const create = (key: string, name: string) => requestAs(key, 'put', name).send({ url: receiver.url, from: 'now' })
  const readOldestFirst = async (path: string) => (await world.api('get', path).expect(200)).body.items.toReversed()
  const listEntries = (key: string) => readOldestFirst(`/v1/audit/access-log?by=${key}`)
  const listActivity = (person: string) => readOldestFirst(`/v1/audit/activity?person=${person}`)

  it("has each kind of write once, also in its requester's activity, and no URL or secret", async () => {
    await world.callback({ CallbackCommand: 'Live.CallbackAfterCreateRoom', RoomInfo: { RoomId: 'hall', Owner_Account: 'ann' } })
    const { cursor } = (await world.api('get', '/v1/events')).body.events[0]
    const url = `${receiver.url}/marked-path?token=marked-query`
    const secret = `whsec_${'marked'.repeat(6)}`
    const writes = [
      ['put', '', { url, from: 'now', secret }],
      ['post', '/pause', {}],
      ['post', '/seek', { to: 'start' }],
      ['post', '/skip', { cursor }],
      ['post', '/resume', {}],
      ['post', '/test', {}],
      ['post', '/secret', { secret }],
      ['post', '/move', { url: `${url}2` }],
      ['post', '/headers', { headers: { Authorization: 'marked' } }],
      ['delete', '', undefined],
    ] as const
    const calls = writes.map(([method, suffix]) => `${method.toUpperCase()} /v1/webhooks/{name}${suffix}`)
    const allCalls = Object.values(routes).map(({ method, path }) => `${method.toUpperCase()} ${path}`)
    expect(calls.toSorted()).toEqual(allCalls.filter((call) => /^(?!GET)\w+ \/v1\/webhooks/.test(call)).toSorted())

    for (const [method, suffix, body] of writes) {
      expect((await requestAs('owner', method, `crm${suffix}`).send(body)).ok, `${method} ${suffix}`).toBe(true)
    }

    const [entries, activity] = [await listEntries('owner'), await listActivity('owner')]
    expect(entries).toMatchObject(calls.map((call) => ({ call, path: call.split(' ')[1]!.replace('{name}', 'crm'), status: null })))
    expect(activity).toMatchObject(entries.map(({ call, eventId }) => ({ type: 'AuditAccessed', call, eventId, webhook: 'crm' })))
    expect(activity.filter(({ status }) => status !== undefined)).toEqual([])
    expect(JSON.stringify((await world.store.events('auditAccess')).map(({ data }) => data))).not.toContain('marked')
    const { text } = await world.api('get', '/v1/audit/activity?person=owner&format=csv').expect(200)
    expect(text).toMatch(/,webhook\r\n.*DELETE \/v1\/webhooks\/\{name\},false,crm\r\n/)
  })

  it("has an administrator's write under the key and under the person that it acts for", async () => {
    await create('owner', 'managed').expect(201)

    await requestAs('admin', 'delete', 'managed').set('On-Behalf-Of', 'mia').expect(204)

    expect(await listEntries('admin')).toMatchObject([{ path: '/v1/webhooks/managed', by: { id: 'admin', onBehalfOf: 'mia' } }])
    expect(await listActivity('mia')).toMatchObject([{ role: 'on-behalf-of', webhook: 'managed' }])
  })

  it('has a write that changes nothing once, with its status', async () => {
    await create('owner', 'private').expect(201)
    await create('stranger', 'own').expect(201)

    await create('stranger', 'own').expect(200)
    await requestAs('stranger', 'post', 'private/pause').expect(403)
    await create('stranger', 'private').expect(409)
    await requestAs('stranger', 'delete', 'missing').expect(404)
    await requestAs('stranger', 'post', 'own/move').send({ url: 'nowhere' }).expect(400)

    expect((await listEntries('stranger')).map(({ status }) => status)).toEqual([null, 200, 403, 409, 404, 400])
    const statuses = (await listActivity('stranger')).map(({ status }) => status ?? 'allowed')
    expect(statuses).toEqual(['allowed', 'allowed', 'rejected', 'rejected', 'rejected', 'rejected'])
  })

  it('leaves out a URL or a secret that was sent in the query or as the name', async () => {
    const url = encodeURIComponent('https://receiver.example/misplaced')

    await requestAs('clumsy', 'post', `private/move?url=${url}`).expect(400)
    const names = [url, 'receiver.example%2Fmisplaced', 'Bearer%20misplaced', 'whsec_misplaced%2B1']
    for (const name of names) {
      await requestAs('clumsy', 'delete', name).expect(400)
    }

    const paths = (await listEntries('clumsy')).map(({ path }) => path)
    expect(paths).toEqual(['/v1/webhooks/private/move', ...names.map(() => '/v1/webhooks/[redacted]')])
    expect(JSON.stringify((await world.store.events('auditAccess')).map(({ data }) => data))).not.toContain('misplaced')
  })

  it('has at most 100 rejected or denied writes of a credential in a minute, and each write that runs', async () => {
    await create('owner', 'coveted').expect(201)
    const now = vi.spyOn(performance, 'now').mockReturnValue(performance.now())
    onTestFinished(() => now.mockRestore())

    for (let count = 0; count < 101; count += 1) {
      await requestAs('stubborn', 'put', 'invalid').send({ url: 5 }).expect(400)
    }
    await requestAs('stubborn', 'delete', 'coveted').expect(403)
    now.mockRestore()
    await create('stubborn', 'valid').expect(201)

    const entries = await readOldestFirst('/v1/audit/access-log?by=stubborn&limit=500')
    expect(entries.map(({ status }) => status)).toEqual([...Array.from({ length: 100 }, () => 400), null])
  })

  it('gives a rejected write its error while the store does not respond', async () => {
    const spy = vi.spyOn(AccessRecorder.prototype, 'recordActivity').mockReturnValue(new Promise(() => undefined))
    onTestFinished(() => spy.mockRestore())

    const { status } = await requestAs('owner', 'put', 'invalid').send({ url: 5 })

    expect(status).toBe(400)
  })

  it('has no read', async () => {
    await create('reader', 'read').expect(201)

    await requestAs('reader', 'get', 'read').expect(200)
    await requestAs('reader', 'get', 'read/attempts').expect(200)
    await requestAs('reader', 'get', 'private').expect(403)

    expect(await listEntries('reader')).toHaveLength(1)
  })

  it('logs the pending changes of API keys before a write that runs, but not before a rejected one', async () => {
    const spy = vi.spyOn(KeyChangeRecorder.prototype, 'recordNow')
    onTestFinished(() => spy.mockRestore())

    await requestAs('owner', 'delete', 'missing').expect(404)
    expect(spy).not.toHaveBeenCalled()

    await create('owner', 'after-the-keys').expect(201)
    expect(spy).toHaveBeenCalledOnce()
  })

  it('changes nothing if the entry cannot be written', async () => {
    const { secret: _, ...before } = (await create('owner', 'guarded').expect(201)).body
    const spy = vi.spyOn(AccessRecorder.prototype, 'recordWrite').mockRejectedValue(new StoreUnavailableError('The disk is full'))
    onTestFinished(() => spy.mockRestore())

    await requestAs('owner', 'post', 'guarded/move')
      .send({ url: `${receiver.url}/moved` })
      .expect(503)
    await requestAs('owner', 'delete', 'guarded').expect(503)
    await create('owner', 'unlogged').expect(503)

    expect((await requestAs('owner', 'get', 'guarded').expect(200)).body).toEqual(before)
    await requestAs('owner', 'get', 'unlogged').expect(404)
  })

  it('gives a rejected write its own error if the entry cannot be written', async () => {
    await create('owner', 'repeated').expect(201)
    const spy = vi.spyOn(AccessRecorder.prototype, 'recordActivity').mockRejectedValue(new StoreUnavailableError('The disk is full'))
    onTestFinished(() => spy.mockRestore())
    const put = () => requestAs('owner', 'put', 'invalid')

    const responses = [
      await put().send({ url: 5 }),
      await put().type('json').send('{"url":'),
      await put().type('xml').send('<url/>'),
      await requestAs('owner', 'delete', 'missing'),
    ]

    expect(responses.map(({ status, type }) => [status, type])).toEqual(
      [400, 400, 415, 404].map((status) => [status, 'application/problem+json']),
    )
    await create('owner', 'repeated').expect(503)
    await requestAs('stranger', 'delete', 'repeated').expect(503)
  })
})
