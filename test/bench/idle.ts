import { setTimeout as delay } from 'node:timers/promises'
import { cpuMsOf } from '../support/process-figures.js'

/** Waits until a process is nearly idle, so that the background integrity check of a large file does not affect the measurement. */
export const waitUntilIdle = async (pid: number): Promise<void> => {
  for (let used = Infinity; used > 50;) {
    const before = cpuMsOf(pid)
    await delay(500)
    used = cpuMsOf(pid) - before
  }
}
