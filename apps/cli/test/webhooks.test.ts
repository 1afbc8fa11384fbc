import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Webhook } from 'standardwebhooks'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { callProgram } from '../../../test/support/programs/call-program.js'
import { serve, waitForUrl, type Program } from '../../../test/support/programs/program.js'
import { startReceiver } from '../../../test/support/servers/receiver.js'
import { startRoomReceiver } from '../../../test/support/servers/room-receiver.js'
import { buildTestSettings, writeKey } from '../../../test/support/service/test-settings.js'
import { createCallbackClient } from '../../../test/support/vendors/vendor-load.js'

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
    service = serve(directory, { ...buildTestSettings(directory), DELIVERY_ALLOW: '127.0.0.1', LOG_LEVEL: 'debug' })
    url = await waitForUrl(service)
  })
  afterAll(async () => {
    service.kill('SIGTERM')
    await service.ended
    await receiver.close()
    rmSync(directory, { recursive: true, force: true })
  })
  const runWebhooks = (...args: string[]) =>
    callProgram(['webhooks', ...args, '--service', url, '--key-file', join(directory, 'key')], {}, directory)

  it('creates, tests, pauses, moves, repositions, and deletes a webhook without logging secrets', async () => {
    const target = `${receiver.url}?token=only-for-us`
    const setResult = await runWebhooks('set', 'warehouse', '--url', target, '--types', 'RoomCreated,OwnerChanged', '--batch', '10')
    expect(setResult).toMatchObject({ code: 0, stderr: '' })
    // By default, `express.json()` parses only `application/json` and silently leaves any other body unset (see expressjs.com).
    expect(setResult.stdout).toContain('express.raw(')
    const secret = /^secret +(whsec_\S+)$/m.exec(setResult.stdout)![1]!

    expect(await runWebhooks('test', 'warehouse')).toMatchObject({
      code: 0,
      stdout: expect.stringMatching(/^Delivered: 204, after \d+ ms\n$/),
    })
    const [{ body, headers }] = receiver.deliveries as [(typeof receiver.deliveries)[0]]
    expect(new Webhook(secret).verify(body, headers as Record<string, string>)).toMatchObject([{ type: 'room-ledger.Test' }])
    expect(await runWebhooks('test', 'warehouse')).toMatchObject({ code: 1, stdout: expect.stringMatching(/^Not delivered: 500/) })

    expect((await runWebhooks('pause', 'warehouse')).stdout).toMatch(/^state +paused$/m)
    expect((await runWebhooks('seek', 'warehouse', 'start')).stdout).toMatch(/^cursor +start$/m)
    expect((await runWebhooks('resume', 'warehouse')).stdout).toMatch(/^state +active$/m)
    const newTarget = `${receiver.url}?token=moved-for-us`
    expect(await runWebhooks('set', 'warehouse', '--url', newTarget)).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('webhooks move'),
    })
    expect((await runWebhooks('move', 'warehouse', '--url', newTarget)).stdout).toContain(`url      ${newTarget}\n`)
    expect(await runWebhooks('move', 'warehouse', '--url', 'nowhere')).toMatchObject({
      code: 1,
      stderr: expect.stringMatching(/must be a URL/),
    })
    const rotatedSecret = /^secret +(whsec_\S+)$/m.exec((await runWebhooks('secret', 'warehouse')).stdout)![1]!
    expect(rotatedSecret).not.toBe(secret)

    expect(await runWebhooks('skip', 'warehouse', 'a-room')).toMatchObject({
      code: 1,
      stderr: expect.stringMatching(/No event is waiting in a-room/),
    })
    expect((await runWebhooks('list')).stdout).toMatch(/^name +state .*\nwarehouse +active +0 +0 +- +http.*\n$/)
    expect(JSON.parse((await runWebhooks('show', 'warehouse', '--json')).stdout)).toMatchObject({ name: 'warehouse', batch: 10 })
    expect((await runWebhooks('attempts', 'warehouse')).stdout).toMatch(/^at +delivered/)
    expect(await runWebhooks('delete', 'warehouse')).toMatchObject({ code: 0, stdout: 'Deleted: warehouse\n' })
    for (const sensitiveValue of [secret, rotatedSecret, 'only-for-us', 'moved-for-us']) {
      expect(service.output()).not.toContain(sensitiveValue)
    }
  })

  it('says that a move has worked, without the responses of the former URL', async () => {
    await runWebhooks('set', 'failing', '--url', `${receiver.url}/former`, '--from', 'start')
    const client = createCallbackClient(url, 1)
    await client.send({ CallbackCommand: 'Live.CallbackAfterDestroyRoom', RoomId: 'hall', EventTime: Date.now() })
    await client.close()
    await expect.poll(async () => (await runWebhooks('show', 'failing')).stdout).toMatch(/ no .* 500$/m)
    const newReceiver = await startRoomReceiver()

    const { stdout } = await runWebhooks('move', 'failing', '--url', newReceiver.url)

    expect(stdout).toMatch(/^Moved: failing\n/)
    expect(stdout).not.toMatch(/ 500$/m)
  })

  it('takes headers from a file as Windows saves it, and prints only their names', async () => {
    const runWithFile = (content: string | Buffer, ...args: string[]) => {
      writeFileSync(join(directory, 'headers.txt'), content)
      return runWebhooks(...args, '--headers-file', 'headers.txt')
    }
    const [first, second] = [await startRoomReceiver(), await startRoomReceiver()]

    const created = await runWithFile(Buffer.from('\uFEFFX-Key: first-token\r\n', 'utf16le'), 'set', 'gated', '--url', first.url)
    await runWebhooks('test', 'gated')
    const refused = await runWebhooks('move', 'gated', '--url', second.url)
    await runWithFile(Buffer.from('# Büro\nAuthorization: Bearer second-token\n', 'latin1'), 'move', 'gated', '--url', second.url)
    await runWebhooks('test', 'gated')

    expect(created.stdout).toMatch(/^headers +x-key$/m)
    expect(refused).toMatchObject({ code: 1, stderr: expect.stringContaining('--headers-file') })
    expect(first.deliveries).toMatchObject([{ headers: { 'x-key': 'first-token' } }])
    expect(second.deliveries).toMatchObject([{ headers: { authorization: 'Bearer second-token' } }])
    for (const [content, message] of [
      ['X-Key: a\nthird-token', 'line 2 of headers.txt'],
      ['X-Key: third-token\nx-key: third-token', 'repeats the header x-key'],
      ['Host: third-token', '"Host"'],
      [Buffer.from('# Gateway\nX-Key: third-token', 'utf16le'), 'UTF-16 without a byte order mark'],
      [Buffer.from('X-Key: third-tokené', 'latin1'), 'is not valid UTF-8'],
    ] as const) {
      const { code, stderr } = await runWithFile(content, 'headers', 'gated')
      expect([code, stderr]).toEqual([1, expect.stringContaining(message)])
      expect(stderr).not.toContain('third-token')
    }
    expect((await runWebhooks('show', 'gated')).stdout).toMatch(/^headers +authorization$/m)
    expect((await runWithFile('', 'headers', 'gated')).stdout).toMatch(/^Removed the headers of gated\n/)
  })

  it('prints the error and exits with code 1 if the service rejects a request', async () => {
    const result = await runWebhooks('set', 'hostile', '--url', 'https://169.254.169.254/')
    expect(result).toMatchObject({ code: 1, stdout: '', stderr: expect.stringMatching(/must not point to a private/) })
    expect(await runWebhooks('show', 'nobody')).toMatchObject({ code: 1, stderr: expect.stringMatching(/nobody/) })
  })
})
