import { describe, expect, it } from 'vitest'
import { BeforeHookRecorder } from '#ledger'
import { createCallbackReader } from '#live-engine'
import { isPlausibleTime } from '#room'
import { StoreUnavailableError, type EventStore } from '#store'
import { createMemoryStore } from '../../../libs/store/test/memory-store.js'
import { BeforeHookService } from '../src/callbacks/before-hook.service.js'
import { collectMessages } from '../../../test/support/test-logger.js'

const command = 'Live.CallbackBeforeSendGift'
const body = JSON.stringify({ CallbackCommand: command, RoomId: 'gifts' })
const request = { callback: { command, body, receivedFrom: '::1' }, original: { query: '', headers: {}, body }, requestId: 'request-1' }
const declineResponse = { status: 200, headers: {}, body: Buffer.from('{"ErrorCode":102100}') }

/** @param wrapAppend replaces each append to the store */
const setUp = (wrapAppend: (append: () => ReturnType<EventStore['append']>) => ReturnType<EventStore['append']>) => {
  const memoryStore = createMemoryStore()
  const store: EventStore = { ...memoryStore, append: (...args) => wrapAppend(() => memoryStore.append(...args)) }
  const now = (): string => new Date().toISOString()
  const errors: string[] = []
  const recorder = new BeforeHookRecorder(store, { sdkAppId: 1, now }, collectMessages(errors))
  const readCallback = createCallbackReader({ sdkAppId: 1, adminAccount: 'admin', keep: [command], isPlausible: isPlausibleTime })
  const service = new BeforeHookService(readCallback, { send: async () => declineResponse, close: async () => undefined }, recorder, now)
  return { service, errors, readEvents: () => Array.fromAsync(memoryStore.readAll()) }
}

describe('the handler for approval callbacks (before-hooks), during a store outage', () => {
  it('responds while the write is still pending, and finishes the write before shutting down', async () => {
    const storeResumed = Promise.withResolvers<void>()
    const { service, readEvents } = setUp((append) => storeResumed.promise.then(append))
    expect(await service.handle(request)).toEqual({ result: 'kept', response: declineResponse })
    const closed = service.close()
    storeResumed.resolve()
    await closed
    expect(await readEvents()).toHaveLength(1)
  })

  it.each([false, true])('stores the callback exactly once when a failed write is retried (first write saved: %s)', async (wasStored) => {
    let attempts = 0
    const { service, errors, readEvents } = setUp(async (append) => {
      attempts += 1
      if (attempts > 1) {
        return append()
      }
      if (wasStored) {
        await append()
      }
      throw new StoreUnavailableError('down')
    })
    expect((await service.handle(request)).response).toEqual(declineResponse)
    await expect.poll(() => attempts).toBe(2)
    await service.close()
    expect(await readEvents()).toMatchObject([{ data: { response: { status: 200, body: '{"ErrorCode":102100}' } } }])
    expect(errors).toEqual([])
  })

  it('logs how many callbacks could not be stored before shutdown', async () => {
    const { service, errors } = setUp(() => Promise.reject(new StoreUnavailableError('down')))
    await service.handle(request)
    await service.handle(request)
    await service.close()
    expect(errors).toEqual([
      '2 approval callbacks (before-hooks) were handled but could not be stored: the store was unavailable at shutdown',
    ])
  })

  it('logs how many callbacks were dropped because the write queue was full', async () => {
    const { service, errors, readEvents } = setUp((append) => append())
    const largeBody = JSON.stringify({ CallbackCommand: command, Padding: 'x'.repeat(250_000) })
    const largeRequest = { ...request, callback: { ...request.callback, body: largeBody } }
    await Promise.all(Array.from({ length: 140 }, () => service.handle(largeRequest)))
    await service.close()
    const lostCount = 140 - (await readEvents()).length
    expect(errors).toEqual([
      `${lostCount} approval callbacks (before-hooks) were handled but could not be stored: too many were waiting for the store`,
    ])
  })
})
