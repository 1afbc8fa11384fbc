import { once } from 'node:events'
import { createServer } from 'node:http'
import { expect, it, onTestFinished, vi } from 'vitest'
import { sendJsonRequest } from '../src/common/service-client.js'

const startRequest = async () => {
  const server = createServer().listen(0, '127.0.0.1')
  await once(server, 'listening')
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] })
  onTestFinished(() => {
    vi.useRealTimers()
    server.close().closeAllConnections()
  })
  const response = sendJsonRequest(`http://127.0.0.1:${server.address().port}`, 'key')
  const [, serverResponse] = await once(server, 'request')
  return { response, serverResponse }
}

it('gives up on a service that accepts a request and never responds', async () => {
  const { response } = await startRequest()

  vi.advanceTimersByTime(90_000)

  await expect(response).rejects.toMatchObject({ name: 'TimeoutError' })
})

it('continues a slow download until its data stops', async () => {
  const { response, serverResponse } = await startRequest()
  serverResponse.flushHeaders()
  const reader = (await response).body.getReader()

  for (const chunk of ['a', 'b', 'c']) {
    vi.advanceTimersByTime(80_000)
    serverResponse.write(chunk)
    expect(Buffer.from((await reader.read()).value).toString()).toBe(chunk)
  }
  vi.advanceTimersByTime(90_000)

  await expect(reader.read()).rejects.toMatchObject({ name: 'TimeoutError' })
})
