import { fork, type ChildProcess } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { createSandbox } from '../src/index.js'
import { eventually, startReceiver } from './support/receiver.js'
import { startSandbox, createVendorClient } from './support/vendor.js'

let directory: string
let stateFile: string
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'sandbox-'))
  stateFile = join(directory, 'inner', 'state.json')
})
afterEach(() => rmSync(directory, { recursive: true, force: true }))

const readStateText = () => {
  try {
    return readFileSync(stateFile, 'utf8')
  } catch {
    return undefined
  }
}
const resolvePath = (path: string) => fileURLToPath(new URL(path, import.meta.url))
const waitForExit = (child: ChildProcess) => once(child, 'close').then(([code]) => code as number | null)
const waitForUrl = async (child: ChildProcess) => ((await once(child, 'message')) as [{ url: string }])[0].url

describe('the state file', () => {
  it('preserves active and destroyed rooms, timers, and the callback configuration across a restart', async () => {
    const receiver = await startReceiver()
    const first = await startSandbox({ stateFile })
    await first.vendor.call(
      'set_callback',
      { Url: receiver.url, CallbackCommandList: ['Live.CallbackAfterDestroyRoom'] },
      { service: 'live_config' },
    )
    await first.vendor.create('r', { Owner_Account: 'alice', Category: [1] })
    await first.vendor.code('set_room_metadata', { RoomId: 'r', Metadata: [{ Key: '__proto__', Value: 'v' }] })
    await first.vendor.act('r', 'bob', 'enter')
    await first.vendor.create('gone')
    await first.vendor.code('destroy_room', { RoomId: 'gone' })
    await first.vendor.control('PUT', 'timers', { afterNoUsersMs: null })
    const before = await first.vendor.rooms()
    await first.sandbox.close()
    receiver.received.length = 0

    const second = await startSandbox({ stateFile })
    expect(await second.vendor.rooms()).toEqual(before)
    expect((await second.vendor.control('GET', 'timers')).body).toMatchObject({ afterNoUsersMs: null })
    await second.vendor.code('destroy_room', { RoomId: 'r' })
    await second.vendor.create('gone')
    await second.sandbox.idle()
    expect(receiver.commands()).toEqual(['Live.CallbackAfterDestroyRoom'])
    expect((await second.vendor.rooms()).find((room) => room['roomId'] === 'gone')).toMatchObject({ life: 2 })
    await Promise.all([second.sandbox.close(), receiver.close()])
  })

  it('is written shortly after a change, without waiting for shutdown', async () => {
    const { sandbox, vendor } = await startSandbox({ stateFile })
    await vendor.create('r')
    expect(await eventually(() => readStateText()?.includes('"r"'))).toBe(true)
    await sandbox.close()
  })

  it('preserves timers, so a room that expired while the sandbox was stopped is destroyed on restart', async () => {
    const first = await startSandbox({ stateFile })
    await first.vendor.control('PUT', 'timers', { afterNoUsersMs: 400 })
    await first.vendor.create('r')
    await first.vendor.act('r', 'bob', 'enter')
    await first.vendor.act('r', 'bob', 'leave')
    await first.sandbox.close()
    const second = await startSandbox({ stateFile })
    expect(await eventually(async () => (await second.vendor.rooms())[0]?.['destroyCause'])).toBe('DestroyBySystem')
    await second.sandbox.close()
  })

  it('counts as missing if it is empty', async () => {
    const stateFile = join(directory, 'empty.json')
    writeFileSync(stateFile, '')
    const { sandbox, vendor } = await startSandbox({ stateFile })
    expect(await vendor.rooms()).toEqual([])
    await sandbox.close()
  })

  it('is rejected and left unchanged if it does not contain sandbox state', () => {
    const unrelatedFile = join(directory, 'other.json')
    writeFileSync(unrelatedFile, '{"mine":true}')
    expect(() => createSandbox({ stateFile: unrelatedFile })).toThrow('is not a sandbox state file')
    expect(readFileSync(unrelatedFile, 'utf8')).toBe('{"mine":true}')
  })
})

describe('the sandbox process', () => {
  const children: ChildProcess[] = []
  const start = (env: Record<string, string>) => {
    const child = fork(resolvePath('../src/main.ts'), {
      env: { SANDBOX_PORT: '0', SANDBOX_STATE_FILE: stateFile, ...env },
      execArgv: ['--conditions=source', '--import', resolvePath('../../../test/support/programs/run-typescript.mjs')],
      silent: true,
    })
    children.push(child)
    const output = { text: '' }
    child.stdout?.on('data', (chunk: Buffer) => (output.text += chunk))
    child.stderr?.on('data', (chunk: Buffer) => (output.text += chunk))
    return { child, output }
  }
  afterEach(() => children.splice(0).forEach((child) => child.kill('SIGKILL')))

  it('reports its URL, and saves its rooms when it exits on SIGTERM', async () => {
    const { child, output } = start({})
    const url = await waitForUrl(child)
    await createVendorClient(url).create('r')
    child.kill('SIGTERM')
    expect(await waitForExit(child)).toBe(0)
    expect(output.text).toBe(`Vendor sandbox listening at ${url}\n`)
    expect(readFileSync(stateFile, 'utf8')).toContain('"roomId":"r"')
  })

  it('exits when its parent disconnects', async () => {
    const { child } = start({})
    await waitForUrl(child)
    child.disconnect()
    // Wait for `exit`, because `close` is never emitted after the IPC channel has been disconnected.
    expect(await once(child, 'exit')).toEqual([0, null])
  })

  it('lists the invalid settings and exits with code 78', async () => {
    const { child, output } = start({ SANDBOX_PORT: 'x', SANDBOX_CALLBACK_URL: 'y' })
    expect(await waitForExit(child)).toBe(78)
    expect(output.text).toContain('SANDBOX_PORT')
    expect(output.text).toContain('SANDBOX_CALLBACK_URL')
  })

  it('prints a short error and exits with code 78 when the port is in use', async () => {
    const { port } = new URL(await waitForUrl(start({}).child))
    const { child, output } = start({ SANDBOX_PORT: port })
    expect(await waitForExit(child)).toBe(78)
    expect(output.text).toMatch(new RegExp(`^Port ${port} .* SANDBOX_PORT .*\\.\n$`))
  })
})
