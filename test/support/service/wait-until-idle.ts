import { setTimeout as delay } from 'node:timers/promises'
import { readCpuTimeMs } from '../programs/process-stats.js'
import { createApiCaller } from './test-settings.js'
import { type Program } from '../programs/program.js'

/** Waits until the service is ready, its projections have caught up, and its CPU is idle, so that startup does not skew measurements. */
export const waitUntilServiceIdle = async (program: Program, url: string, secret: string, timeoutMs = 900_000): Promise<void> => {
  const call = createApiCaller(secret)
  const isBusy = async (): Promise<boolean> => {
    if ((await call(`${url}/health/ready`, 'GET')).status !== 200) {
      return true
    }
    const { items } = (await call(`${url}/v1/projections`, 'GET')).body as { items: readonly { caughtUp: boolean }[] }
    if (!items.every(({ caughtUp }) => caughtUp)) {
      return true
    }
    const cpuMsBefore = readCpuTimeMs(program.pid)
    await delay(1000)
    return readCpuTimeMs(program.pid) - cpuMsBefore > 50
  }
  for (const deadline = Date.now() + timeoutMs; await isBusy(); await delay(200)) {
    if (Date.now() > deadline) {
      throw new Error(`The service did not become idle within ${timeoutMs} ms. Output: ${program.output().slice(-2000)}`)
    }
  }
}
