import { execFileSync, spawn, type ChildProcess } from 'node:child_process'
import { once } from 'node:events'
import { closeSync, constants, existsSync, mkdtempSync, openSync, rmSync, writeSync } from 'node:fs'
import { Socket } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import { findFreePort } from '../../support/runner/free-port.js'
import { programBuildDirectory } from '../../support/programs/program.js'

interface Service {
  readonly child: ChildProcess
  readonly url: string
  /** Sends SIGTERM and expects exit code 0 before the service would abandon its shutdown. */
  stop(): Promise<void>
}

const createDirectory = (): string => {
  const directory = mkdtempSync(join(tmpdir(), 'room-ledger-log-destination-'))
  onTestFinished(() => rmSync(directory, { recursive: true, force: true, maxRetries: 5 }))
  return directory
}

const request = (url: string, init: RequestInit = {}): Promise<Response> => fetch(url, { ...init, signal: AbortSignal.timeout(10_000) })

/** Runs `serve` with its sandbox, as `npm start 2>&1` does, and logs every request. `'pipe'` is a pair of Unix sockets. */
const startService = async (output: number | 'pipe'): Promise<Service> => {
  const port = await findFreePort()
  const url = `http://127.0.0.1:${port}`
  const directory = createDirectory()
  const child = spawn(
    'sh',
    ['-c', 'exec "$@" 2>&1', 'sh', process.execPath, join(programBuildDirectory, 'dist/apps/cli/src/main.js'), 'serve'],
    {
      cwd: directory,
      env: { PATH: process.env['PATH'], PORT: String(port), LOG_LEVEL: 'debug' },
      stdio: ['ignore', output, 'ignore'],
    },
  )
  const exited = once(child, 'exit')
  onTestFinished(async () => {
    child.kill('SIGKILL')
    await exited
  })
  // The demo data is imported just before the banner is printed.
  const readMetrics = async (): Promise<string> => (await request(`${url}/metrics`)).text()
  await expect.poll(readMetrics, { interval: 250 }).toContain('route="/v1/callbacks/import"')

  const stop = async (): Promise<void> => {
    child.kill('SIGTERM')
    await expect.poll(() => child.exitCode ?? child.signalCode, { timeout: 8_900 }).toBe(0)
  }
  return { child, url, stop }
}

/** Each request logs its path, so these requests log about 2 MB, which exceeds the service's and the OS's buffers combined. */
const overflowLog = async ({ url }: Service): Promise<void> => {
  for (let count = 0; count < 300; count += 1) {
    await (await request(`${url}/v1/rooms/${'x'.repeat(7000)}`)).text()
  }
}

const countDroppedLines = async ({ url }: Service): Promise<number> => {
  const metrics = await (await request(`${url}/metrics`)).text()
  return Number(/^room_ledger_log_lines_dropped_total\{stream="stdout"\} (\d+)$/m.exec(metrics)?.[1])
}

const expectResponsive = async (service: Service): Promise<void> => {
  await overflowLog(service)
  const callback = await request(`${service.url}/callbacks/live?SdkAppid=1&RequestTime=1&Sign=wrong`, { method: 'POST' })
  expect(callback.status).toBeLessThan(500)
  expect((await request(`${service.url}/health/live`)).status).toBe(200)
  expect(await countDroppedLines(service)).toBeGreaterThan(0)
}

const openReader = (path: string): number => openSync(path, constants.O_RDONLY | constants.O_NONBLOCK)

/** Creates a named pipe whose write end is in blocking mode, as in a shell pipeline. */
const createPipe = (): { path: string; reader: number; writer: number } => {
  const path = join(createDirectory(), 'log')
  execFileSync('mkfifo', [path])
  const reader = openReader(path)
  const writer = openSync(path, 'w')
  onTestFinished(() => closeSync(writer))
  return { path, reader, writer }
}

const fillPipe = (path: string): void => {
  const writer = openSync(path, constants.O_WRONLY | constants.O_NONBLOCK)
  expect(() => {
    for (let count = 0; count < 10_000; count += 1) {
      writeSync(writer, '\n'.repeat(512))
    }
  }).toThrow('EAGAIN')
  closeSync(writer)
}

const collect = (stream: NodeJS.ReadableStream): (() => string) => {
  let text = ''
  stream.setEncoding('utf8').on('data', (chunk: string) => (text += chunk))
  return () => text
}

const expectRecovery = async (service: Service, readOutput: () => string): Promise<void> => {
  const logAgain = async (): Promise<string> => {
    await (await request(`${service.url}/v1/rooms/after-recovery`)).text()
    return readOutput()
  }
  await expect.poll(logAgain).toContain('after-recovery')
  await service.stop()
  const lines = readOutput().split('\n').slice(0, -1)
  for (const line of lines.filter((text) => text.includes('"level"') || text.includes('xxx'))) {
    expect(JSON.parse(line)).toHaveProperty('msg')
  }
}

describe('a log destination that does not accept writes', () => {
  it.runIf(existsSync('/dev/full'))('does not block requests or shutdown when the disk is full', async () => {
    const file = openSync('/dev/full', 'w')
    onTestFinished(() => closeSync(file))
    const service = await startService(file)

    await expectResponsive(service)
    await service.stop()
  })

  it('does not block startup, requests, or shutdown when the pipe is never read', async () => {
    const { path, reader, writer } = createPipe()
    onTestFinished(() => closeSync(reader))
    fillPipe(path)
    const service = await startService(writer)

    await expectResponsive(service)
    await service.stop()
  })

  it('receives complete lines again when a closed pipe gets a new reader', async () => {
    const { path, reader, writer } = createPipe()
    closeSync(reader)
    const service = await startService(writer)
    await expectResponsive(service)

    const newReader = new Socket({ fd: openReader(path), writable: false })
    onTestFinished(() => void newReader.destroy())
    await expectRecovery(service, collect(newReader))
  })

  it('receives complete lines again when reading resumes on a stalled socket', async () => {
    const service = await startService('pipe')
    await expectResponsive(service)

    await expectRecovery(service, collect(service.child.stdout!))
  })
})

describe('a log destination that accepts writes', () => {
  it('receives every line before the process exits', async () => {
    const service = await startService('pipe')
    const readOutput = collect(service.child.stdout!)
    const closed = once(service.child, 'close')

    await overflowLog(service)
    expect(await countDroppedLines(service)).toBe(0)
    await service.stop()
    await closed

    const requestLines = readOutput()
      .split('\n')
      .filter((line) => line.includes('xxx'))
    expect(requestLines).toHaveLength(300)
    expect(readOutput()).toContain('Room Ledger is ready')
  })
})
