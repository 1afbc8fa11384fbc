import { randomInt } from 'node:crypto'
import { once } from 'node:events'
import { createServer } from 'node:net'

/** Each process of a run has its own ports, and takes them in turn: none takes a port whose server is only stopped for a while. */
const portsEach = 1_000
const first = 15_000 + (Number(process.env['VITEST_POOL_ID'] ?? 0) % 17) * portsEach
let taken = randomInt(portsEach)

/**
 * A free port that stays free while nobody listens there. The system itself assigns none below 32768 (ip(7), ip_local_port_range),
 * so a server that stops and starts again finds its port as it was.
 */
export const freePort = async (): Promise<number> => {
  for (;;) {
    const port = first + ((taken += 1) % portsEach)
    const server = createServer().listen(port, '127.0.0.1')
    const isFree = await once(server, 'listening').then(
      () => true,
      () => false,
    )
    if (!isFree) {
      continue
    }
    await once(server.close(), 'close')
    return port
  }
}
