import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { ArrivalLog } from '../src/callbacks/arrival-log.js'

const arrival = (time: string, delayMs: number | null, result = 'recorded') => ({
  at: `2026-03-26T${time}.000Z`,
  command: 'Live.CallbackAfterChangeOwner',
  sender: '127.0.0.1',
  result,
  delayMs,
})

describe('the callbacks of the last hour', () => {
  let folder: string
  const open = () => new ArrivalLog(join(folder, 'derived', 'callbacks.json'))
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'room-ledger-arrivals-'))
    vi.useFakeTimers({ toFake: ['Date'], now: Date.parse('2026-03-26T17:30:00Z') })
  })
  afterEach(() => {
    vi.useRealTimers()
    rmSync(folder, { recursive: true })
  })

  it('given callbacks of two minutes, then each minute has its counts and its longest delay, if any is known', () => {
    const log = open()
    for (const delayMs of [20, 700, 30]) {
      log.add(arrival('17:28:10', delayMs))
    }
    log.add(arrival('17:28:59', null, 'duplicate'))
    log.add(arrival('17:29:00', null, 'ignored'))
    expect(log.report().minutes).toEqual([
      { at: '2026-03-26T17:28:00.000Z', results: { recorded: 3, duplicate: 1 }, maxDelayMs: 700 },
      { at: '2026-03-26T17:29:00.000Z', results: { ignored: 1 }, maxDelayMs: null },
    ])
  })

  it('given a minute that began an hour ago, then it is left out', () => {
    const log = open()
    for (const time of ['16:30:59', '16:31:00']) {
      log.add(arrival(time, 1))
    }
    expect(log.report().minutes.map(({ at }) => at)).toEqual(['2026-03-26T16:31:00.000Z'])
  })

  it('given a restart, then the counts and the last 50 callbacks are still there, the newest first', () => {
    const log = open()
    for (let delayMs = 0; delayMs < 60; delayMs += 1) {
      log.add(arrival('17:29:00', delayMs))
    }
    log.stop()
    const { minutes, recent } = open().report()
    expect(minutes).toMatchObject([{ results: { recorded: 60 } }])
    expect([recent.length, recent[0]!.delayMs, recent.at(-1)!.delayMs]).toEqual([50, 59, 10])
  })
})
