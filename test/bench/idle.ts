import { setTimeout as delay } from 'node:timers/promises'
import { readCpuTimeMs } from '../support/process-stats.js'

/** Waits until a process is nearly idle, so that the background integrity check of a large file does not affect the measurement. */
export const waitUntilIdle = async (pid: number): Promise<void> => {
  for (let cpuMsUsed = Infinity; cpuMsUsed > 50;) {
    const cpuMsBefore = readCpuTimeMs(pid)
    await delay(500)
    cpuMsUsed = readCpuTimeMs(pid) - cpuMsBefore
  }
}
