import Fastify from 'fastify'
import request from 'supertest'
import { describe, expect, it } from 'vitest'
import type { RoomIndex } from '#index'
import type { EventStore } from '#store'
import { MetricsController } from '#platform'
import type { Projections, ProjectionStatus } from '#store/projections'
import { ReadModelMetrics } from '../../src/health/read-model.metrics.js'

const createStatus = (name: string, overrides: Partial<ProjectionStatus> = {}): ProjectionStatus => ({
  name,
  status: 'Running',
  stateReason: null,
  position: 9n,
  head: 9n,
  caughtUp: true,
  epoch: 1,
  version: 1,
  eventsProcessed: 10,
  ...overrides,
})

/** Scrapes the metrics, and returns the read model samples and the number of status calls. */
const scrape = async (status: () => Promise<ProjectionStatus[]>, head: () => Promise<bigint>) => {
  let statusCalls = 0
  new ReadModelMetrics(
    { engine: 'sqlite', head } as unknown as EventStore,
    { status: () => ({ position: 7n, caughtUp: true }), waitFor: async () => false } as unknown as RoomIndex,
    {
      status: () => {
        statusCalls += 1
        return status()
      },
    } as unknown as Projections,
    { findStuckLocation: () => undefined } as never,
  ).onModuleInit()
  const app = Fastify()
  app.get('/metrics', (scrapeRequest) => new MetricsController().getMetrics(scrapeRequest))
  await app.ready()
  const { status: code, text } = await request(app.server).get('/metrics')
  await app.close()
  expect(code).toBe(200)
  expect(text).toContain('process_cpu_seconds_total')
  return { samples: (text.match(/^room_ledger_(directory|projection)_.*$/gm) ?? []).toSorted(), statusCalls }
}

describe('the collector of read model metrics', () => {
  it('reports gauges for lagging, faulted, and stopped projections, and fetches their status only once', async () => {
    const statuses = [
      createStatus('a', { position: 4n, caughtUp: false }),
      createStatus('b', { status: 'Faulted' }),
      createStatus('c', { status: 'Stopped' }),
    ]
    const { samples, statusCalls } = await scrape(
      async () => statuses,
      async () => 12n,
    )
    expect(samples).toEqual([
      'room_ledger_directory_lag 5',
      'room_ledger_projection_lag{projection="a"} 5',
      'room_ledger_projection_lag{projection="b"} 0',
      'room_ledger_projection_lag{projection="c"} 0',
      'room_ledger_projection_progress_ratio{projection="a"} 0.5',
      'room_ledger_projection_progress_ratio{projection="b"} 1',
      'room_ledger_projection_progress_ratio{projection="c"} 1',
      'room_ledger_projection_running{projection="a"} 1',
      'room_ledger_projection_running{projection="b"} 0',
      'room_ledger_projection_running{projection="c"} 0',
    ])
    expect(statusCalls).toBe(1)
  })

  it.each([
    ['fails', () => Promise.reject(new Error('away'))],
    ['hangs', () => new Promise<never>(() => undefined)],
  ])('omits its gauges instead of blocking the scrape if the store %s', async (_, failingCall) => {
    const { samples } = await scrape(failingCall, failingCall)
    expect(samples).toEqual([])
  })
})
