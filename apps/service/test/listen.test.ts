import { execFileSync } from 'node:child_process'
import type { AddressInfo } from 'node:net'
import { setImmediate as nextIteration } from 'node:timers/promises'
import Fastify from 'fastify'
import { expect, it } from 'vitest'
import { listen } from '../src/startup/listen.js'

it.runIf(process.platform === 'linux')('accepts a burst of connections within a few event loop iterations', async () => {
  const fastify = Fastify({ forceCloseConnections: true })
  const closeExtraSockets = await listen(fastify, 0, '127.0.0.1')
  const { port } = fastify.server.address() as AddressInfo
  let acceptedCount = 0
  fastify.server.on('connection', () => (acceptedCount += 1))

  // `execFileSync` blocks the event loop, so all connections are waiting in the kernel when the loop resumes.
  const connectScript = `for (let n = 0; n < 60; n++) require('node:net').connect(${port}, '127.0.0.1', function () { this.destroy() })`
  execFileSync(process.execPath, ['--eval', connectScript])
  for (let iteration = 0; iteration < 15; iteration += 1) {
    await nextIteration()
  }
  const acceptedInTime = acceptedCount
  await Promise.all([fastify.close(), closeExtraSockets()])

  expect(acceptedInTime).toBe(60)
})
