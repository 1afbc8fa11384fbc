import { once } from 'node:events'
import { writeFile } from 'node:fs/promises'
import { request } from 'node:http'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest'
import { KeyChangeLog } from '../../../libs/ledger/src/auditing/key-change-log.js'
import { callProgram } from '../../support/programs/call-program.js'
import { startReceiver } from '../../support/servers/receiver.js'
import { allScopes, buildKeyEntry } from '../../support/service/keys-file.js'
import { buildTestSettings } from '../../support/service/test-settings.js'
import { createWorld, type World } from '../../support/service/world.js'
import { buildCreateCallback, sendCallbacks } from '../../support/steps/on-air-steps.js'

describe('keys rotate', () => {
  let world: World
  let receiver: Awaited<ReturnType<typeof startReceiver>>
  const ids = ['leaked', 'routine', 'slow', 'lagging']
  const requestAs = (secret: string, method, path: string) =>
    world.anonymous[method](`/v1/webhooks/${path}`).auth(secret, { type: 'bearer' })
  const getWebhook = async (name: string) => (await world.api('get', `/v1/webhooks/${name}`).expect(200)).body
  const countDeliveries = (name: string) => receiver.deliveries.filter(({ url }) => url.endsWith(`/${name}`)).length
  const rotate = async (id: string, ...options: string[]) => {
    const env = { ...buildTestSettings(world.directory, world.sandbox.url), ...world.store.env }
    const { stdout, stderr } = await callProgram(['keys', 'rotate', id, ...options], env, world.directory)
    await expect.poll(async () => (await requestAs(stdout.trim(), 'get', id)).status).toBe(200)
    return { secret: stdout.trim(), stderr }
  }

  beforeAll(async () => {
    receiver = await startReceiver()
    world = await createWorld({ DELIVERY_ALLOW: '127.0.0.1' })
    const keys = [buildKeyEntry(world.secret, allScopes, 'operator'), ...ids.map((id) => buildKeyEntry(id, ['events:read']))]
    await writeFile(join(world.directory, 'keys.json'), JSON.stringify(keys))
    await world.restart()
    for (const id of ids) {
      await requestAs(id, 'put', id)
        .send({ url: `${receiver.url}/${id}`, from: 'now' })
        .expect(201)
    }
  })
  afterAll(async () => {
    await world.close()
    await receiver.close()
  })

  it("names and pauses the key's webhooks, unless it is told to keep them", async () => {
    const leaked = await rotate('leaked')
    const routine = await rotate('routine', '--keep-webhooks')
    await sendCallbacks(world, buildCreateCallback('hall', 'anna', Date.now()))

    expect(leaked.stderr.match(/^The webhook \S+/gm)).toEqual(['The webhook leaked'])
    expect(routine.stderr).not.toContain('webhook')
    await expect.poll(() => countDeliveries('routine')).toBe(1)
    await expect.poll(() => getWebhook('leaked')).toMatchObject({ state: 'paused', keyRemoved: true, lag: 1 })
    expect(countDeliveries('leaked')).toBe(0)

    await requestAs(leaked.secret, 'post', 'leaked/resume').expect(200)
    await expect.poll(() => countDeliveries('leaked')).toBe(1)
    await rotate('routine')
    await expect.poll(() => getWebhook('routine')).toMatchObject({ state: 'paused', removedKeys: ['routine'] })
  })

  it('rejects a write whose body arrives after the rotation', async () => {
    const headers = { Authorization: 'Bearer slow', 'Content-Type': 'application/json' }
    const write = request(`${world.url}/v1/webhooks/late`, { method: 'PUT', headers })
    write.write('{')
    const responded = once(write, 'response')
    await world.api('get', '/v1/webhooks').expect(200)

    await rotate('slow')
    write.end(JSON.stringify({ url: receiver.url, from: 'now' }).slice(1))

    const [response] = await responded
    expect(response.resume().statusCode).toBe(401)
    await world.api('get', '/v1/webhooks/late').expect(404)
  })

  it('rejects a write with a secret that another instance has already logged as replaced', async () => {
    const record = vi.spyOn(KeyChangeLog.prototype, 'record')
    onTestFinished(() => record.mockRestore())
    await world.restart()
    const [keys] = record.mock.lastCall!
    await record.mock.contexts.at(-1)!.record(keys.map((key) => (key.id === 'lagging' ? { ...key, fingerprint: 'newer' } : key)))
    await expect.poll(() => getWebhook('lagging')).toMatchObject({ state: 'paused' })

    await requestAs('lagging', 'post', 'lagging/resume').expect(403)

    expect((await getWebhook('lagging')).state).toBe('paused')
  })
})
