import { expect, it, onTestFinished, vi } from 'vitest'
import { VendorClock } from '#live-engine'
import { signCallback } from '#live-engine/wire'
import { CallbackMonitor } from '../../../src/callbacks/monitoring/callback-monitor.js'

const sdkAppId = 1400000000
const token = 'a-callback-token'
const dateErrorMs = 120_000

/** The `Date` of the vendor's responses is two minutes ahead, and an accepted callback that agrees with our clock outvotes it. */
const createClockWithWrongDate = (): VendorClock => {
  vi.useFakeTimers({ toFake: ['Date', 'performance'], now: Date.parse('2026-03-01T10:00:00Z') })
  onTestFinished(() => vi.useRealTimers())
  const clock = new VendorClock()
  clock.noteResponse(Date.now() + dateErrorMs, performance.now())
  clock.noteResponse(Date.now() + dateErrorMs, performance.now())
  clock.noteCallback(Date.now())
  return clock
}

const rejectRequest = (vendor: VendorClock, query: object): void => {
  const settings = { live: { sdkAppId, callbackTokens: [token], callbackKeep: [] } }
  const runTracker = { recordSignature: () => undefined }
  const monitor = new CallbackMonitor(settings, { warn: () => undefined }, {}, { vendor }, {}, runTracker)
  monitor.recordRejected({ status: 401, message: 'The signature is not valid.' }, { ip: '203.0.113.1', headers: {}, query })
}

it.each([
  ['keeps trusting our clock if it has no signature', undefined, true],
  ['keeps trusting our clock if it was signed with another token', 'another-token', true],
  ['stops trusting our clock if it is correctly signed', token, false],
])('after a rejected request with the time of a wrong Date, %s', (_, signingToken, isConfirmed) => {
  const clock = createClockWithWrongDate()
  const RequestTime = String((Date.now() + dateErrorMs) / 1000)
  const Sign = signingToken ? signCallback(signingToken, RequestTime) : ''

  rejectRequest(clock, { SdkAppid: String(sdkAppId), CallbackCommand: 'Live.CallbackAfterCreateRoom', RequestTime, Sign })

  expect(clock.isSystemClockConfirmed()).toBe(isConfirmed)
  expect(clock.now() === Date.now()).toBe(isConfirmed)
})
