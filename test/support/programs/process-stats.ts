import { readdirSync, readFileSync, readlinkSync } from 'node:fs'

// These functions read /proc, so they work only on Linux.

/** Returns the resident memory of a process, in megabytes. */
export const readResidentMb = (pid: number): number =>
  Number(/VmRSS:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]) / 1024

/** Returns the peak resident memory of a process, in megabytes. */
export const readPeakResidentMb = (pid: number): number =>
  Number(/VmHWM:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]) / 1024

/** Returns the CPU time that a process or one of its threads has used, in milliseconds. /proc reports it in ticks of 10 ms. */
export const readCpuTimeMs = (pid: number, threadId?: number): number => {
  const fields = readFileSync(threadId === undefined ? `/proc/${pid}/stat` : `/proc/${pid}/task/${threadId}/stat`, 'utf8')
    .replace(/^.*\) /s, '')
    .split(' ')
  return (Number(fields[11]) + Number(fields[12])) * 10
}

/** Counts how often the main thread of a process has gone to sleep, and so how often it has been woken. */
export const countWakes = (pid: number): number =>
  Number(/^voluntary_ctxt_switches:\s+(\d+)/m.exec(readFileSync(`/proc/${pid}/task/${pid}/status`, 'utf8'))?.[1])

/** Counts the open sockets of a process. */
export const countOpenSockets = (pid: number): number =>
  readdirSync(`/proc/${pid}/fd`).filter((fd) => {
    try {
      return readlinkSync(`/proc/${pid}/fd/${fd}`).startsWith('socket:')
    } catch {
      // The descriptor was closed after the directory was listed.
      return false
    }
  }).length
