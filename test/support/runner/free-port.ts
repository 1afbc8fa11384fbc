import { randomInt } from 'node:crypto'
import { once } from 'node:events'
import { createServer } from 'node:net'

/** Each test process cycles through its own port range, so that no test takes the port of a server that is only temporarily stopped. */
const portsPerProcess = 1_000
const firstPort = 15_000 + (Number(process.env['VITEST_POOL_ID'] ?? 0) % 17) * portsPerProcess
let portOffset = randomInt(portsPerProcess)

/**
 * Returns a free port that stays free while nothing listens on it. Linux assigns no ephemeral ports below 32768 (see
 * ip_local_port_range in ip(7)), so a server can stop and restart on the same port.
 */
export const findFreePort = async (): Promise<number> => {
  for (;;) {
    const port = firstPort + ((portOffset += 1) % portsPerProcess)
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
