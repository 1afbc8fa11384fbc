import Fastify from 'fastify'
import { expect, it, onTestFinished, vi } from 'vitest'
import { StoreUnavailableError } from '#store'
import { rejectStalledReads } from '../../src/completeness/reject-stalled-reads.js'

const sleep = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms))

const servers = {
  running: async () => undefined,
  stopped: () => Promise.reject(new StoreUnavailableError('Connection refused')),
  frozen: (deadline) => sleep(deadline.remainingMs).then(servers.stopped),
}

it.each([
  { path: '/v1/rooms/hall', server: 'running', handlerMs: 60_000, status: 200, afterMs: 60_000 },
  { path: '/v1/rooms/hall', server: 'stopped', handlerMs: 60_000, status: 503, afterMs: 4_000 },
  { path: '/v1/rooms/hall', server: 'frozen', handlerMs: 60_000, status: 503, afterMs: 9_000 },
  { path: '/v1/rooms', server: 'stopped', handlerMs: 6_000, status: 200, afterMs: 6_000 },
  { path: '/v1/rooms', server: 'stopped', handlerMs: 60_000, status: 503, afterMs: 8_000 },
  { path: '/v1/rooms', server: 'frozen', handlerMs: 60_000, status: 503, afterMs: 9_000 },
  { path: '/v1/callbacks', server: 'stopped', handlerMs: 10_000, status: 200, afterMs: 10_000 },
  { path: '/v1/callbacks', server: 'frozen', handlerMs: 10_000, status: 200, afterMs: 10_000 },
])('responds to a slow $path with $status after $afterMs ms if the server is $server', async ({ path, server, handlerMs, ...expected }) => {
  const fastify = Fastify()
  rejectStalledReads(fastify, { isEnabled: true, assertRecentPoll: servers[server] })
  const handlerStarted = Promise.withResolvers<void>()
  let actual
  fastify.addHook('onSend', async (_request, reply) => {
    actual ??= { status: reply.statusCode, afterMs: performance.now() }
  })
  fastify.get(path.replace('hall', ':roomId'), () => {
    handlerStarted.resolve()
    return sleep(handlerMs).then(() => ({}))
  })
  await fastify.ready()
  vi.useFakeTimers({ toFake: ['setTimeout', 'setInterval', 'clearInterval', 'performance'] })
  onTestFinished(() => void vi.useRealTimers())

  await Promise.all([fastify.inject(path), handlerStarted.promise.then(() => vi.advanceTimersByTimeAsync(handlerMs))])

  expect(actual).toEqual(expected)
})
