import { setTimeout as delay } from 'node:timers/promises'
import { readCpuTimeMs } from '../support/process-stats.js'

/** Waits until a process is nearly idle, so that the background integrity check of a large file does not affect the measurement. */
export const waitUntilIdle = async (pid: number): Promise<void> => {
  for (let used = Infinity; used > 50;) {
    const before = readCpuTimeMs(pid)
    await delay(500)
    used = readCpuTimeMs(pid) - before
  }
}
