import { execFileSync } from 'node:child_process'
import { once } from 'node:events'
import { createServer, type AddressInfo } from 'node:net'
import { setImmediate as nextIteration } from 'node:timers/promises'
import Fastify from 'fastify'
import { expect, it } from 'vitest'
import { duplicateSocket } from '../../src/startup/duplicate-socket.js'
import { listen } from '../../src/startup/listen.js'

/** `execFileSync` blocks the event loop, so all connections are waiting in the kernel when the loop resumes. */
const connectWhileBlocked = (port: number, count: number): void => {
  const script = `for (let n = 0; n < ${count}; n++) require('node:net').connect(${port}, '127.0.0.1', function () { this.destroy() })`
  execFileSync(process.execPath, ['--eval', script])
}

it.runIf(process.platform === 'linux')('accepts a burst of connections within a few event loop iterations', async () => {
  const fastify = Fastify({ forceCloseConnections: true })
  const closeExtraSockets = await listen(fastify, 0, '127.0.0.1')
  const { port } = fastify.server.address() as AddressInfo
  let acceptedCount = 0
  fastify.server.on('connection', () => (acceptedCount += 1))

  connectWhileBlocked(port, 60)
  for (let iteration = 0; iteration < 15; iteration += 1) {
    await nextIteration()
  }
  const acceptedInTime = acceptedCount
  await Promise.all([fastify.close(), closeExtraSockets()])

  expect(acceptedInTime).toBe(60)
})

it.runIf(process.platform === 'linux')('accepts a burst from one queue in one iteration through duplicates of its socket', async () => {
  const original = createServer().listen(0, '127.0.0.1')
  await once(original, 'listening')
  const { port } = original.address() as AddressInfo
  const handles = await duplicateSocket(original['_handle'].fd, 30)
  original.close()
  const connections = []
  const servers = handles.map((handle) => createServer((connection) => connections.push(connection.destroy())).listen(handle))

  connectWhileBlocked(port, 30)
  await nextIteration()
  await nextIteration()
  servers.forEach((server) => server.close())

  expect(connections).toHaveLength(30)
})
