import { afterEach, describe, expect, it, vi } from 'vitest'
import type { PresenceCallback } from '#live-engine'
import type { EventStore } from '#store'
import { OnAirRecorder, OnAirStreams } from '../../src/on-air/index.js'
import type { ParticipantIndex } from '../../src/on-air/participants.js'
import { PresenceBuffer } from '../../src/on-air/presence-buffer.js'
import { createRoomLedger } from '../../src/room-ledger.js'

const report: PresenceCallback = {
  type: 'PresenceChanged',
  data: { roomId: 'show', accounts: ['viewer'], online: true, cause: 'Enter' },
  occurredAt: '2026-11-10T13:00:00.000Z',
  timeSource: 'eventTime',
  actor: { kind: 'system', id: 'unknown' },
  ignored: [],
}

describe('reports about viewers', () => {
  afterEach(() => vi.useRealTimers())

  it('ignores a report without using the store', async () => {
    const useStore = vi.fn<() => never>()
    const store = { readStream: useStore, append: useStore, head: useStore } as unknown as EventStore
    const stamp = { sdkAppId: 1, now: () => report.occurredAt }
    const ledger = createRoomLedger(store, stamp)
    const roomIndex = { status: () => ({ caughtUp: true }), isParticipant: () => false } as unknown as ParticipantIndex
    const streams = new OnAirStreams(store, ledger, stamp)
    const recorder = new OnAirRecorder({ store, ledger, streams, stamp, roomIndex, onError: () => undefined })

    const receipt = await recorder.afterReceive({ callback: { kind: 'ignored', command: '', onAir: report }, receipt: { kind: 'ignored' } })

    expect(receipt).toEqual({ kind: 'ignored' })
    expect(useStore).not.toHaveBeenCalled()
  })

  it('drops a report after 60 seconds', () => {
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

  it('drops the oldest reports when the buffer is full', () => {
    const buffer = new PresenceBuffer(10_000)
    const accounts = Array.from({ length: 100 }, (_, index) => `viewer-${index}`)
    for (const account of accounts) {
      buffer.add(report, account)
    }

    const buffered = accounts.filter((account) => buffer.find('show', account).length > 0)
    expect(buffered).toEqual(accounts.slice(-23))
  })
})
