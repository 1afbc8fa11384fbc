import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { ReceivedCallbackLog } from '../../../src/callbacks/monitoring/received-callback-log.js'

const createArrival = (time: string, delayMs: number | null, result = 'recorded') => ({
  at: `2026-03-26T${time}.000Z`,
  command: 'Live.CallbackAfterChangeOwner',
  sender: '127.0.0.1',
  result,
  delayMs,
})

describe('ReceivedCallbackLog', () => {
  let directory: string
  const openLog = () => new ReceivedCallbackLog(join(directory, 'derived', 'callbacks.json'))
  beforeEach(() => {
    directory = mkdtempSync(join(tmpdir(), 'room-ledger-arrivals-'))
    vi.useFakeTimers({ toFake: ['Date'], now: Date.parse('2026-03-26T17:30:00Z') })
  })
  afterEach(() => {
    vi.useRealTimers()
    rmSync(directory, { recursive: true })
  })

  it('reports the number of callbacks and the maximum delay for each minute', () => {
    const log = openLog()
    for (const delayMs of [20, 700, 30]) {
      log.add(createArrival('17:28:10', delayMs))
    }
    log.add(createArrival('17:28:59', null, 'duplicate'))
    log.add(createArrival('17:29:00', null, 'ignored'))
    expect(log.report().minutes).toEqual([
      { at: '2026-03-26T17:28:00.000Z', results: { recorded: 3, duplicate: 1 }, maxDelayMs: 700 },
      { at: '2026-03-26T17:29:00.000Z', results: { ignored: 1 }, maxDelayMs: null },
    ])
  })

  it('omits per-minute counts that are an hour old', () => {
    const log = openLog()
    for (const time of ['16:30:59', '16:31:00']) {
      log.add(createArrival(time, 1))
    }
    expect(log.report().minutes.map(({ at }) => at)).toEqual(['2026-03-26T16:31:00.000Z'])
  })

  it('keeps the counts and the last 50 callbacks across a restart, newest first', async () => {
    const log = openLog()
    for (let delayMs = 0; delayMs < 60; delayMs += 1) {
      log.add(createArrival('17:29:00', delayMs))
    }
    await log.stop()
    const { minutes, recent } = openLog().report()
    expect(minutes).toMatchObject([{ results: { recorded: 60 } }])
    expect([recent.length, recent[0]!.delayMs, recent.at(-1)!.delayMs]).toEqual([50, 59, 10])
  })
})
