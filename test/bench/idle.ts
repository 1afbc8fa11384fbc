import { setTimeout as delay } from 'node:timers/promises'
import { readCpuTimeMs } from '../support/programs/process-stats.js'

/** Watches a process for half a second, and returns true if it was nearly idle. */
export const isIdle = async (pid: number): Promise<boolean> => {
  const cpuMsBefore = readCpuTimeMs(pid)
  await delay(500)
  return readCpuTimeMs(pid) - cpuMsBefore <= 50
}

/** Waits until a process is nearly idle, so that the background integrity check of a large file does not affect the measurement. */
export const waitUntilIdle = async (pid: number): Promise<void> => {
  for (let isFinished = false; !isFinished;) {
    isFinished = await isIdle(pid)
  }
}
