import { beforeEach, describe, expect, it } from 'vitest'
import type { EventStore } from '#store'
import { createMemoryStore } from '../../../store/test/support/memory-store.js'
import { createAccessLog, type AccessFilter, type AccessLog } from '../../src/index.js'

const atMinute = (count: number): string => new Date(Date.UTC(2026, 2, 26) + count * 60_000).toISOString()

describe('the access log', () => {
  let store: EventStore
  let log: AccessLog
  let now = 0
  beforeEach(() => {
    store = createMemoryStore()
    now = 0
    log = createAccessLog(store, { sdkAppId: 1, now: () => atMinute(now) })
  })

  /** Records one access per minute, with the minute as its request ID. */
  const recordAccesses = async (
    count: number,
    getOverrides: (n: number) => { id?: string; path?: string; query?: Record<string, string> } = () => ({}),
  ) => {
    for (let n = 0; n < count; n += 1, now += 1) {
      const { id = 'anna', path = '/v1/rooms/r/reconcile', query = {} } = getOverrides(now)
      const access = { method: 'POST', route: '/v1/rooms/{roomId}/reconcile', path, query, requestId: String(now) }
      await log.record({ ...access, requestedBy: { kind: 'apiKey', id } })
    }
  }
  const listPages = async (filter: AccessFilter, limit: number): Promise<string[][]> => {
    const pages: string[][] = []
    for (let cursor: string | undefined; ;) {
      const page = await log.list({ ...filter, limit, cursor })
      if ('refused' in page) {
        throw new Error(page.refused)
      }
      pages.push(page.items.map(({ requestId }) => requestId))
      if (page.nextCursor === null) {
        return pages
      }
      cursor = page.nextCursor
    }
  }

  it('pages through filtered entries without gaps or duplicates', async () => {
    await recordAccesses(12, (n) => ({ id: n % 3 === 0 ? 'ben' : 'anna' }))
    expect(await listPages({ by: 'ben' }, 3)).toEqual([['9', '6', '3'], ['0']])
    expect(await listPages({ by: 'ben' }, 4)).toEqual([['9', '6', '3', '0']])
  })

  it('treats the from filter as inclusive and the to filter as exclusive', async () => {
    await recordAccesses(300)
    expect(await listPages({ from: atMinute(100), to: atMinute(103) }, 2)).toEqual([['102', '101'], ['100']])
    expect(await listPages({ to: atMinute(0) }, 2)).toEqual([[]])
    expect(await listPages({ from: atMinute(299), to: '9999-12-31T23:59:59.999Z' }, 2)).toEqual([['299']])
    expect(await listPages({ from: atMinute(300) }, 2)).toEqual([[]])
  })

  it('finds entries by time after the clock was set back by less than an hour', async () => {
    await recordAccesses(200)
    now = 150
    await recordAccesses(1)
    expect(await listPages({ from: atMinute(150), to: atMinute(151) }, 5)).toEqual([['150', '150']])
  })

  it('limits the number of events scanned per page, and skips ahead to the requested time in a long log', async () => {
    await recordAccesses(1, () => ({ id: 'ben' }))
    const otherEvents = Array.from({ length: 20_000 }, (_, n) => ({
      id: `e${n}`,
      type: 'Other',
      data: {},
      metadata: { recordedAt: atMinute(n + 1) },
    }))
    await store.append('auditAccess', otherEvents, 'any')
    expect(await listPages({ by: 'ben' }, 5)).toEqual([[], ['0']])
    expect(await listPages({ by: 'ben', to: atMinute(1) }, 5)).toEqual([['0']])
  })

  it('matches a room ID in either the path or the roomId query parameter', async () => {
    const calls: { path?: string; query?: Record<string, string> }[] = [
      { path: '/v1/rooms/a%2Fb/reconcile' },
      { path: '/v1/rooms/a/reconcile' },
      { query: { roomId: 'a/b' } },
      { query: { q: 'a/b' } },
    ]
    await recordAccesses(4, (n) => calls[n]!)
    expect(await listPages({ roomId: 'a/b' }, 5)).toEqual([['2', '0']])
  })

  it('rejects an invalid cursor', async () => {
    expect(await log.list({ limit: 1, cursor: 'none' })).toEqual({ refused: 'bad-cursor' })
  })
})
