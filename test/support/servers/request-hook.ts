import { once } from 'node:events'
import { createServer, request, type IncomingHttpHeaders } from 'node:http'

/**
 * Starts a proxy that calls `beforeResponse` once the service has responded to a request, and holds the response until it returns. The
 * hook can overwrite bytes of the body, and change the headers.
 */
export const startRequestHook = async (
  serviceUrl: string,
  beforeResponse: (url: URL, body: Buffer, headers: IncomingHttpHeaders) => unknown,
) => {
  const server = createServer(async (incoming, outgoing) => {
    const url = new URL(incoming.url!, serviceUrl)
    try {
      const [response] = await once(request(url, { headers: incoming.headers, agent: false }).end(), 'response')
      const body = Buffer.concat(await response.toArray())
      await beforeResponse(url, body, response.headers)
      outgoing.writeHead(response.statusCode, response.headers).end(body)
    } catch {
      outgoing.destroy()
    }
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  return { url: `http://127.0.0.1:${server.address().port}`, [Symbol.dispose]: () => server.close().closeAllConnections() }
}
