import { describe, expect, it } from 'vitest'
import { startReceiver } from './support/receiver.js'
import { startSandbox } from './support/vendor.js'

describe('the callback configuration', () => {
  it('can be created, updated, and read, and determines which callbacks are sent', async () => {
    const [{ sandbox, vendor }, receiver] = await Promise.all([startSandbox(), startReceiver()])
    const callConfigApi = (command: string, body: unknown = {}) => vendor.call(command, body, { service: 'live_config' })
    const getErrorCode = async (command: string, body: unknown = {}) => (await callConfigApi(command, body)).ErrorCode
    const callbackConfig = { Url: receiver.url, CallbackCommandList: ['Live.CallbackAfterDestroyRoom'] }

    expect(await getErrorCode('get_callback')).toBe(100301)
    expect(await getErrorCode('update_callback', callbackConfig)).toBe(100301)
    expect(await getErrorCode('set_callback', { ...callbackConfig, Url: 'ftp://x' })).toBe(100002)
    expect(await getErrorCode('set_callback', { Url: receiver.url })).toBe(100002)
    expect(await getErrorCode('set_callback', callbackConfig)).toBe(0)
    expect(await getErrorCode('set_callback', callbackConfig)).toBe(100300)
    expect(await getErrorCode('update_callback', callbackConfig)).toBe(0)
    expect((await callConfigApi('get_callback')).Response).toEqual(callbackConfig)

    expect(await getErrorCode('get_callback_token')).toBe(100302)
    expect(await getErrorCode('set_callback_token', { Token: 't' })).toBe(100002)
    expect(await getErrorCode('set_callback_token', { Token: 't', IsTokenEnable: false })).toBe(0)
    expect((await callConfigApi('get_callback_token')).Response).toEqual({ Token: 't', IsTokenEnable: false })
    expect(await getErrorCode('set_callback_token', { Token: 'x'.repeat(129) })).toBe(100002)
    expect(await getErrorCode('set_callback_token', { Token: 'x'.repeat(128) })).toBe(0)
    expect((await callConfigApi('get_callback_token')).Response).toEqual({ Token: 'x'.repeat(128), IsTokenEnable: false })

    await vendor.create('r')
    await vendor.code('destroy_room', { RoomId: 'r' })
    await sandbox.idle()
    expect(receiver.commands()).toEqual(['Live.CallbackAfterDestroyRoom'])
    expect(receiver.received[0]?.query).not.toHaveProperty('Sign')
    await Promise.all([sandbox.close(), receiver.close()])
  })
})
