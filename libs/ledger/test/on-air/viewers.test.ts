import { afterEach, describe, expect, it, vi } from 'vitest'
import type { PresenceCallback } from '#live-engine'
import { StoreUnavailableError, type EventStore } from '#store'
import { createMemoryStore } from '../../../store/test/support/memory-store.js'
import { createCallbackReceiver } from '../../src/index.js'
import type { ParticipantIndex } from '../../src/on-air/participants.js'
import { PresenceBuffer } from '../../src/on-air/presence-buffer.js'
import { PresenceFilter } from '../../src/on-air/presence-filter.js'
import { createRoomLedger } from '../../src/rooms/room-ledger.js'
import { withRawView } from '../../../../test/support/fixtures/raw-view.js'

const report: PresenceCallback = {
  type: 'PresenceChanged',
  data: { roomId: 'show', accounts: ['viewer'], online: true, cause: 'Enter' },
  occurredAt: '2026-11-10T13:00:00.000Z',
  timeSource: 'eventTime',
  actor: { kind: 'system', id: 'unknown' },
  ignored: [],
}

const receiveReport = (storeMethods: Partial<EventStore>, caughtUp: boolean) => {
  const store = { ...createMemoryStore(), peekRevision: () => undefined, ...storeMethods }
  const stamp = { sdkAppId: 1, now: () => report.occurredAt }
  const ledger = createRoomLedger(store, stamp)
  const roomIndex = {
    status: () => ({ caughtUp }),
    isParticipant: () => false,
    readOnAirHistory: () => undefined,
  } as unknown as ParticipantIndex
  const read = () => ({ kind: 'ignored', command: '', onAir: report }) as const
  return createCallbackReceiver({ store, ledger, ...stamp, roomIndex, read, recordOnAir: true }).receive({ body: '', receivedFrom: '::1' })
}

describe('the handling of member callbacks about viewers', () => {
  afterEach(() => vi.useRealTimers())

  it('ignores a viewer who enters or leaves, and does not access the store', async () => {
    const useStore = vi.fn<() => never>()

    expect(await receiveReport(withRawView({ readStream: useStore, append: useStore, head: useStore }), true)).toEqual({ kind: 'ignored' })
    expect(useStore).not.toHaveBeenCalled()
  })

  it('queries the store while the room index is catching up, and ignores the callback if the query fails', async () => {
    const readStream = vi.fn<() => never>(() => {
      throw new StoreUnavailableError('The store is down')
    })

    expect(await receiveReport(withRawView({ readStream }), false)).toEqual({ kind: 'ignored' })
    expect(readStream).toHaveBeenCalled()
  })

  it('records a buffered report within 250 ms of its account becoming a participant, and does not poll the index before', async () => {
    vi.useFakeTimers()
    const participants: object[] = []
    const fileId = vi.fn<() => string>(() => 'file')
    const roomIndex = {
      status: () => ({ caughtUp: true }),
      fileId,
      isParticipant: () => false,
      lastParticipantId: () => 0,
      hurry: () => undefined,
      listParticipants: () => participants.splice(0),
    }
    const record = vi.fn<() => Promise<void>>()
    const filter = new PresenceFilter({ roomIndex, record, onError: () => undefined })
    filter.start()
    await vi.advanceTimersByTimeAsync(1_000)
    expect(fileId).toHaveBeenCalledOnce()

    await filter.removeViewers('show', [report], false)
    participants.push({ id: 1, roomId: 'show', account: 'viewer' })
    await vi.advanceTimersByTimeAsync(250)

    expect(record).toHaveBeenCalledExactlyOnceWith([report])
  })

  it('drops a buffered callback after 60 seconds', () => {
    vi.useFakeTimers()
    const buffer = new PresenceBuffer()
    buffer.add(report, 'viewer')

    vi.advanceTimersByTime(59_999)
    buffer.removeExpired()
    expect(buffer.find('show', 'viewer')).toHaveLength(1)

    vi.advanceTimersByTime(1)
    buffer.removeExpired()
    expect(buffer.isEmpty).toBe(true)
  })

  it('keeps a buffered callback while older callbacks wait in the inbox', () => {
    vi.useFakeTimers()
    const oldestReceipt = Date.now()
    const buffer = new PresenceBuffer(undefined, () => oldestReceipt)
    buffer.add(report, 'viewer')

    vi.advanceTimersByTime(600_000)
    buffer.removeExpired()

    expect(buffer.find('show', 'viewer')).toHaveLength(1)
  })

  it('drops the oldest callbacks when the buffer is full', () => {
    const buffer = new PresenceBuffer(10_000)
    const accounts = Array.from({ length: 100 }, (_, index) => `viewer-${index}`)
    for (const account of accounts) {
      buffer.add(report, account)
    }

    const buffered = accounts.filter((account) => buffer.find('show', account).length > 0)
    expect(buffered).toEqual(accounts.slice(-31))
  })

  it('removes only the given callbacks from the buffer, and returns the rest in arrival order', () => {
    const buffer = new PresenceBuffer()
    const reportWithCause = (cause: string) => ({ ...report, data: { ...report.data, cause } })
    buffer.add(reportWithCause('first'), 'viewer')
    const recorded = buffer.find('show', 'viewer')
    buffer.add(reportWithCause('second'), 'viewer')
    buffer.add(reportWithCause('third'), 'viewer')

    buffer.remove(recorded)

    expect(buffer.find('show', 'viewer').map(({ callback }) => callback)).toEqual([reportWithCause('second'), reportWithCause('third')])
  })

  it('discards only the callbacks about an erased account', () => {
    const buffer = new PresenceBuffer()
    buffer.add(report, 'viewer')
    buffer.add(report, 'other')

    buffer.removeAccount('viewer')

    expect(buffer.find('show', 'viewer')).toEqual([])
    expect(buffer.find('show', 'other')).toHaveLength(1)
  })
})
