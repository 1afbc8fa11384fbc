import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Webhook } from 'standardwebhooks'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { callProgram } from '../../../test/support/call-program.js'
import { serve, urlOf, type Program } from '../../../test/support/program.js'
import { startReceiver } from '../../../test/support/receiver.js'
import { settingsFor, writeKey } from '../../../test/support/settings-for.js'

describe('room-ledger webhooks', () => {
  let directory: string
  let service: Program
  let url: string
  let receiver: Awaited<ReturnType<typeof startReceiver>>
  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), 'room-ledger-webhooks-'))
    await writeKey(directory)
    writeFileSync(join(directory, 'key'), 'a-key-for-trying\n')
    receiver = await startReceiver((_delivery, count) => (count === 1 ? 204 : 500))
    service = serve(directory, { ...settingsFor(directory), DELIVERY_ALLOW: '127.0.0.1', LOG_LEVEL: 'debug' })
    url = await urlOf(service)
  })
  afterAll(async () => {
    service.kill('SIGTERM')
    await service.ended
    await receiver.close()
    rmSync(directory, { recursive: true, force: true })
  })
  const webhooks = (...args: string[]) =>
    callProgram(['webhooks', ...args, '--service', url, '--key-file', join(directory, 'key')], {}, directory)

  it('creates, tests, pauses, repositions, and deletes a webhook without logging secrets', async () => {
    const target = `${receiver.url}?token=only-for-us`
    const set = await webhooks('set', 'warehouse', '--url', target, '--types', 'RoomCreated,OwnerChanged', '--batch', '10')
    expect(set).toMatchObject({ code: 0, stderr: '' })
    // By default, `express.json()` parses only `application/json` and silently leaves any other body unset (see expressjs.com).
    expect(set.stdout).toContain('express.raw(')
    const secret = /^secret +(whsec_\S+)$/m.exec(set.stdout)![1]!

    expect(await webhooks('test', 'warehouse')).toMatchObject({
      code: 0,
      stdout: expect.stringMatching(/^Delivered: 204, after \d+ ms\n$/),
    })
    const [{ body, headers }] = receiver.deliveries as [(typeof receiver.deliveries)[0]]
    expect(new Webhook(secret).verify(body, headers as Record<string, string>)).toMatchObject([{ type: 'room-ledger.Test' }])
    expect(await webhooks('test', 'warehouse')).toMatchObject({ code: 1, stdout: expect.stringMatching(/^Not delivered: 500/) })

    expect((await webhooks('pause', 'warehouse')).stdout).toMatch(/^state +paused$/m)
    expect((await webhooks('seek', 'warehouse', 'start')).stdout).toMatch(/^cursor +start$/m)
    expect((await webhooks('resume', 'warehouse')).stdout).toMatch(/^state +active$/m)
    const renewed = /^secret +(whsec_\S+)$/m.exec((await webhooks('secret', 'warehouse')).stdout)![1]!
    expect(renewed).not.toBe(secret)

    expect(await webhooks('skip', 'warehouse', 'a-room')).toMatchObject({
      code: 1,
      stderr: expect.stringMatching(/No event is waiting in a-room/),
    })
    expect((await webhooks('list')).stdout).toMatch(/^name +state .*\nwarehouse +active +0 +0 +- +http.*\n$/)
    expect(JSON.parse((await webhooks('show', 'warehouse', '--json')).stdout)).toMatchObject({ name: 'warehouse', batch: 10 })
    expect((await webhooks('attempts', 'warehouse')).stdout).toMatch(/^at +delivered/)
    expect(await webhooks('delete', 'warehouse')).toMatchObject({ code: 0, stdout: 'Deleted: warehouse\n' })
    for (const hidden of [secret, renewed, 'only-for-us']) {
      expect(service.output()).not.toContain(hidden)
    }
  })

  it('prints the error and exits with code 1 if the service rejects a request', async () => {
    const hostile = await webhooks('set', 'hostile', '--url', 'https://169.254.169.254/')
    expect(hostile).toMatchObject({ code: 1, stdout: '', stderr: expect.stringMatching(/must not point to a private/) })
    expect(await webhooks('show', 'nobody')).toMatchObject({ code: 1, stderr: expect.stringMatching(/nobody/) })
  })
})
