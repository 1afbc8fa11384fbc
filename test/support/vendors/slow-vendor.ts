import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'
import { setTimeout as delay } from 'node:timers/promises'

/** Starts a proxy that delays calls to the vendor, so that tests can observe which calls overlap. */
export const createSlowVendor = async (delayMs: number) => {
  const inFlightByRoom = new Map<string, number>()
  const calls: { readonly roomId: string; readonly command: string; readonly together: number }[] = []
  const closing = new AbortController()
  let vendorUrl = ''
  const server = createServer((request, response) => {
    void (async () => {
      const body = await text(request)
      const { RoomId, RoomInfo } = JSON.parse(body) as { RoomId?: string; RoomInfo?: { RoomId: string } }
      const roomId = RoomId ?? RoomInfo?.RoomId ?? ''
      const inFlightCount = (inFlightByRoom.get(roomId) ?? 0) + 1
      inFlightByRoom.set(roomId, inFlightCount)
      calls.push({ roomId, command: new URL(request.url!, vendorUrl).pathname.split('/').at(-1)!, together: inFlightCount })
      await delay(delayMs, undefined, { signal: closing.signal })
      const vendorResponse = await fetch(vendorUrl + request.url!, { method: 'POST', body })
      inFlightByRoom.set(roomId, inFlightByRoom.get(roomId)! - 1)
      response.writeHead(vendorResponse.status, { 'Content-Type': 'application/json' }).end(await vendorResponse.text())
    })().catch(() => response.destroy())
  })
  server.listen(0, '127.0.0.1')
  await once(server, 'listening')

  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    /** Sets the URL of the vendor that calls are forwarded to. */
    forwardTo: (url: string): void => void (vendorUrl = url),
    /** Returns a room's calls in arrival order. `together` is the number of its calls in flight on arrival, including that call. */
    listCalls: (roomId: string) => calls.filter((call) => call.roomId === roomId),
    close: (): Promise<unknown> => {
      closing.abort()
      server.closeAllConnections()
      return once(server.close(), 'close')
    },
  }
}
