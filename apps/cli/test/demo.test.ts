import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { expect, it } from 'vitest'
import { createDemoMonth } from '../src/serve/demo-month.js'
import { seedDemo } from '../src/serve/demo.js'

it.each(['2026-03-02T00:10:00Z', '2026-03-07T19:30:00Z'])('fills the month before %s with ended broadcasts of other hosts', (now) => {
  const lines = createDemoMonth(Date.parse(now))
  const times: string[] = lines.map((line) => JSON.parse(line).receivedAt)
  const count = (command: string) => lines.filter((line) => line.includes(command)).length

  expect(times.filter((time) => time > now)).toEqual([])
  expect(new Set(times.map((time) => time.slice(0, 10))).size).toBeGreaterThanOrEqual(29)
  expect(count('DestroyRoom')).toBe(count('CreateRoom'))
  expect(count('ChangeOwner')).toBeGreaterThan(5)
  // The manual's examples print results for these accounts, and every line adds to the time of the first start.
  expect(lines.join()).not.toMatch(/"(maya|anna|ben|carla|dora)"/)
  expect(lines.length).toBeLessThan(1_400)
})

it('adds nothing to a ledger whose room index is being rebuilt', async () => {
  const methods = new Set<string | undefined>()
  await using service = createServer(({ method, url }, response) => {
    methods.add(method)
    response.writeHead(200, { 'Content-Type': 'application/json', 'X-Request-Id': '1', Connection: 'close' })
    response.end(JSON.stringify(url!.startsWith('/v1/events') ? { events: [{}] } : { items: [], indexLag: 1 }))
  })
  await once(service.listen(0, '127.0.0.1'), 'listening')
  const url = `http://127.0.0.1:${(service.address() as AddressInfo).port}`

  await seedDemo(url, url, 'a-key')

  expect([...methods]).toEqual(['GET'])
})
