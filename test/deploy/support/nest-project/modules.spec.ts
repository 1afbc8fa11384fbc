// The package test runs this file with Jest, against the installed packages.
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import * as standalone from 'room-ledger-client'
import * as included from 'room-ledger/client'
import { createClient, VendorError } from 'room-ledger/live-engine'

const server = createServer((request, response) => {
  const body = request.method === 'GET' ? { items: [], total: 7 } : { ActionStatus: 'FAIL', ErrorCode: 100004, ErrorInfo: 'no such room' }
  response.writeHead(200, { 'Content-Type': 'application/json', Connection: 'close' }).end(JSON.stringify(body))
})
const getUrl = (): string => `http://127.0.0.1:${(server.address() as AddressInfo).port}`
beforeAll(() => new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve)))
afterAll(() => void server.close())

it.each([standalone, included])('calls the ledger', async ({ createLedgerClient }) => {
  const { total } = await createLedgerClient({ url: getUrl() }).listRooms({ count: true, owner: ['anna', 'ben'] })
  expect(total).toBe(7)
})

it('calls the vendor', async () => {
  const client = createClient({ baseUrl: getUrl(), sdkAppId: 1, adminAccount: 'admin', secretKey: 'secret' })
  const error = await client.getRoomInfo({ roomId: 'live-42' }).catch((reason) => reason)
  expect(error).toBeInstanceOf(VendorError)
  expect(error.message).toContain('no such room')
})
