import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest'
import { StoreUnavailableError } from '#store'
import { KeyChangeLog } from '../../../libs/ledger/src/auditing/key-change-log.js'
import { callProgram } from '../../support/programs/call-program.js'
import { startReceiver } from '../../support/servers/receiver.js'
import { buildKeyEntry } from '../../support/service/keys-file.js'
import { buildTestSettings } from '../../support/service/test-settings.js'
import { createWorld, type World } from '../../support/service/world.js'
import { buildCreateCallback, sendCallbacks } from '../../support/steps/on-air-steps.js'

const fullScopes = ['events:read', 'admin', 'rooms:read']
/** The versions through which a key passes after it has created, moved, or set the headers of a webhook. Null is a file without the key. */
const histories = {
  removed: { isReported: true, versions: [null] },
  narrowed: { isReported: true, versions: [{ scopes: ['admin', 'rooms:read'] }] },
  replaced: { isReported: true, versions: [null, { secret: 'successor' }] },
  inherited: { isReported: true, versions: [null, { secret: 'successor', scopes: ['events:read'] }] },
  leaked: { isReported: true, versions: [{ secret: 'rotated' }] },
  rotated: { isReported: false, versions: [{ secret: 'rotated', keeps: true }] },
  // The permission to keep the webhooks of the first secret does not cover the second.
  twice: {
    isReported: true,
    versions: [
      { secret: 'second', keeps: true },
      { secret: 'third', keeps: true },
    ],
  },
  trimmed: { isReported: false, versions: [{ scopes: ['events:read'] }] },
  reinstated: { isReported: false, versions: [{ scopes: ['admin'] }, {}] },
}
const keyIds = Object.keys(histories)

describe('a webhook whose key loses its access', () => {
  let world: World
  let receiver: Awaited<ReturnType<typeof startReceiver>>
  const requestAs = (secret: string, method, path: string) =>
    world.anonymous[method](`/v1/webhooks/${path}`).auth(secret, { type: 'bearer' })
  const create = (secret: string, name: string) =>
    requestAs(secret, 'put', name)
      .send({ url: `${receiver.url}/${name}`, from: 'now' })
      .expect(201)
  const move = (secret: string, name: string) =>
    requestAs(secret, 'post', `${name}/move`)
      .send({ url: `${receiver.url}/moved` })
      .expect(200)
  const getWebhook = async (name: string) => (await requestAs('steady', 'get', name).expect(200)).body

  /** @param step How many versions each key has passed through. */
  const applyKeys = async (step: number): Promise<void> => {
    const keys = Object.entries(histories).flatMap(([id, { versions }]) => {
      const version = [{}, ...versions].slice(0, step + 1).at(-1)
      const keeping = version?.keeps && { keepsWebhooksOf: buildKeyEntry(id, []).sha256 }
      return version
        ? [{ ...buildKeyEntry(version.secret ? `${id}-${version.secret}` : id, version.scopes ?? fullScopes, id), ...keeping }]
        : []
    })
    await writeFile(
      join(world.directory, 'keys.json'),
      JSON.stringify([buildKeyEntry('steady', fullScopes), buildKeyEntry('operator', ['admin']), ...keys]),
    )
    await world.restart()
    // A write waits until the service has compared its webhooks with the keys.
    await create('steady', `after-step-${step}`)
  }

  beforeAll(async () => {
    receiver = await startReceiver()
    world = await createWorld({ DELIVERY_ALLOW: '127.0.0.1' })
    await applyKeys(0)
    for (const id of keyIds) {
      await create(id, `created-by-${id}`)
      await create('steady', `moved-by-${id}`)
      await move(id, `moved-by-${id}`)
      await requestAs('steady', 'post', `moved-by-${id}/pause`).expect(200)
      await create('steady', `headers-by-${id}`)
      await requestAs(id, 'post', `headers-by-${id}/headers`)
        .send({ headers: { Authorization: id } })
        .expect(200)
    }
    await create('removed', 'both')
    await move('narrowed', 'both')
    await create('steady', 'moved-back')
    await move('removed', 'moved-back')
    await move('steady', 'moved-back')
    await applyKeys(1)
    await applyKeys(2)
    await create('replaced-successor', 'of-successor')
  })
  afterAll(async () => {
    await world.close()
    await receiver.close()
  })

  it.each(Object.entries(histories))('reports the webhooks of a %s key only if its access has ended', async (id, { isReported }) => {
    const report = { keyRemoved: isReported, removedKeys: isReported ? [id] : [] }

    expect(await getWebhook(`created-by-${id}`)).toMatchObject({ ...report, movedBy: null })
    expect(await getWebhook(`moved-by-${id}`)).toMatchObject({ ...report, createdBy: { id: 'steady' }, movedBy: { kind: 'apiKey', id } })
    expect(await getWebhook(`headers-by-${id}`)).toMatchObject({ ...report, authorizedBy: [{ id: 'steady' }, { id }] })
  })

  it('names both keys, and neither a former mover nor a successor who has created its own webhook', async () => {
    expect((await getWebhook('both')).removedKeys).toEqual(['removed', 'narrowed'])
    expect(await getWebhook('moved-back')).toMatchObject({ keyRemoved: false, movedBy: { id: 'steady' } })
    expect((await getWebhook('of-successor')).keyRemoved).toBe(false)
  })

  it("does not belong to a new key with the removed key's ID", async () => {
    await requestAs('inherited-successor', 'get', 'created-by-inherited').expect(403)
    await requestAs('inherited-successor', 'post', 'created-by-inherited/resume').expect(403)
  })

  it('has the same webhooks and keys in doctor as in the list', async () => {
    const { items } = (await world.anonymous.get('/v1/webhooks').auth('steady', { type: 'bearer' }).expect(200)).body
    const env = { ...buildTestSettings(world.directory, world.sandbox.url), ...world.store.env, PORT: new URL(world.url).port }

    const { stdout } = await callProgram(['doctor'], env, world.directory)

    const notes = Array.from(stdout.matchAll(/^note +webhooks +(\S+) depends on the API key (\w+)/gm), ([, name, id]) => `${name} ${id}`)
    expect(notes).toHaveLength(20)
    expect(stdout).toMatch(/^note +webhooks +created-by-reinstated is paused, because the API key reinstated lost access/m)
    expect(notes.toSorted()).toEqual(items.flatMap(({ name, removedKeys }) => removedKeys.map((id) => `${name} ${id}`)).toSorted())
  })

  it('keeps its events until another credential resumes it and takes the place of the key', async () => {
    const countDeliveries = (name: string) => receiver.deliveries.filter(({ url }) => url.endsWith(`/${name}`)).length
    const namesOf = (ids: readonly string[]) => ids.flatMap((id) => [`created-by-${id}`, `headers-by-${id}`])
    const paused = namesOf(['removed', 'narrowed', 'replaced', 'reinstated', 'leaked', 'twice'])

    await sendCallbacks(world, buildCreateCallback('after-the-removal', 'anna', Date.now()))

    await expect.poll(() => namesOf(['rotated', 'trimmed']).map(countDeliveries)).toEqual([1, 1, 1, 1])
    for (const name of paused) {
      expect(await getWebhook(name)).toMatchObject({ state: 'paused', why: expect.stringContaining(name.split('-')[2]), lag: 1 })
      expect(countDeliveries(name)).toBe(0)
    }

    await requestAs('operator', 'post', 'created-by-removed/resume').expect(200)
    await requestAs('steady', 'post', 'headers-by-replaced/resume').expect(200)
    await move('steady', 'created-by-narrowed')

    await expect.poll(() => ['created-by-removed', 'headers-by-replaced'].map(countDeliveries)).toEqual([1, 1])
    const resumed = { state: 'active', keyRemoved: false }
    expect(await getWebhook('created-by-removed')).toMatchObject({ ...resumed, authorizedBy: [{ id: 'operator' }] })
    expect(await getWebhook('created-by-narrowed')).toMatchObject({ ...resumed, authorizedBy: [{ id: 'steady' }] })
  })

  it('is named by keys remove, and pauses without a restart, once the key that resumed it is removed', async () => {
    const env = { ...buildTestSettings(world.directory, world.sandbox.url), ...world.store.env }

    const { stdout } = await callProgram(['keys', 'remove', 'operator'], env, world.directory)

    expect(stdout.match(/^The webhook \S+/gm)).toEqual(['The webhook created-by-removed'])
    await expect.poll(() => getWebhook('created-by-removed')).toMatchObject({ state: 'paused', removedKeys: ['operator'] })
  })

  it('gets no later event if the removal of its key cannot be logged at first', async () => {
    const env = { ...buildTestSettings(world.directory, world.sandbox.url), ...world.store.env }
    const hasLaterEvent = (name: string) =>
      receiver.deliveries.some(({ url, body }) => url.endsWith(`/${name}`) && body.includes('later-room'))
    const record = vi.spyOn(KeyChangeLog.prototype, 'record').mockRejectedValue(new StoreUnavailableError('The store is down'))
    onTestFinished(() => record.mockRestore())
    await callProgram(['keys', 'remove', 'trimmed'], env, world.directory)
    await expect.poll(() => record.mock.calls).not.toEqual([])

    await sendCallbacks(world, buildCreateCallback('later-room', 'anna', Date.now()))
    record.mockRestore()

    await expect.poll(() => getWebhook('created-by-trimmed')).toMatchObject({ state: 'paused', removedKeys: ['trimmed'] })
    await expect.poll(() => hasLaterEvent('after-step-2')).toBe(true)
    expect(hasLaterEvent('created-by-trimmed')).toBe(false)
  })

  it('gets no later event if its key was removed before a startup that cannot log the keys', async () => {
    const env = { ...buildTestSettings(world.directory, world.sandbox.url), ...world.store.env }
    const hasLaterEvent = (name: string) =>
      receiver.deliveries.some(({ url, body }) => url.endsWith(`/${name}`) && body.includes('after-startup'))
    const record = vi.spyOn(KeyChangeLog.prototype, 'record').mockRejectedValue(new StoreUnavailableError('The store is down'))
    onTestFinished(() => record.mockRestore())
    await world.restart({}, () => callProgram(['keys', 'remove', 'rotated'], env, world.directory))

    await sendCallbacks(world, buildCreateCallback('after-startup', 'anna', Date.now()))
    // A write starts the webhooks without waiting for the periodic sync.
    await create('steady', 'while-unlogged')
    record.mockRestore()

    await expect.poll(() => getWebhook('created-by-rotated')).toMatchObject({ state: 'paused', removedKeys: ['rotated'] })
    await expect.poll(() => hasLaterEvent('after-step-2')).toBe(true)
    expect(hasLaterEvent('created-by-rotated')).toBe(false)
  })
})
