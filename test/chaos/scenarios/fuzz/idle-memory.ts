import { execFile } from 'node:child_process'
import { readFile } from 'node:fs/promises'
import { setTimeout as delay } from 'node:timers/promises'
import { promisify } from 'node:util'
import type { Program } from '../../../support/programs/program.js'

/** The environment for a program whose memory is measured. It enables the inspector, which is used to trigger garbage collection. */
export const inspectorEnv = { NODE_OPTIONS: '--inspect=127.0.0.1:0' }

/** Matches the lines that the inspector prints to standard error. */
export const inspectorOutputPattern = /^(Debugger .*|For help, see: .*|Waiting for the debugger .*)\n/gm

/**
 * Returns the resident memory of an idle program in megabytes, as the median of nine samples. Garbage is collected first,
 * because V8 leaves a lot of it uncollected while memory is plentiful.
 */
export const measureIdleMemory = async (program: Program, idleMs: number): Promise<number> => {
  await delay(idleMs)
  await collectGarbage(/^Debugger listening on (ws:\S+)/m.exec(program.stderr())![1]!)
  await delay(idleMs)
  const samples: number[] = []
  while (samples.length < 9) {
    samples.push(await readResidentKb(program.pid))
    await delay(idleMs / 20)
  }
  return Math.round(samples.toSorted((a, b) => a - b)[4]! / 1024)
}

/** Collects garbage through the inspector protocol. It runs twice, because the second pass frees what finalizers released. */
const collectGarbage = (inspectorUrl: string): Promise<void> =>
  new Promise((resolve, reject) => {
    const socket = new WebSocket(inspectorUrl)
    const requestCollection = (id: number): void => socket.send(JSON.stringify({ id, method: 'HeapProfiler.collectGarbage' }))
    socket.addEventListener('open', () => requestCollection(1))
    socket.addEventListener('error', () => reject(new Error(`Could not connect to the inspector at ${inspectorUrl}`)))
    socket.addEventListener('message', ({ data }) => {
      const { id } = JSON.parse(String(data)) as { id?: number }
      if (id === 1) {
        return requestCollection(2)
      }
      socket.close()
      resolve()
    })
  })

const readResidentKb = async (pid: number): Promise<number> => {
  const status = await readFile(`/proc/${pid}/status`, 'utf8').catch(() => '')
  const rssKb = /^VmRSS:\s+(\d+) kB/m.exec(status)?.[1]
  return Number(rssKb ?? (await promisify(execFile)('ps', ['-o', 'rss=', '-p', String(pid)])).stdout)
}
