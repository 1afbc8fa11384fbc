import { once } from 'node:events'
import { mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { Agent, request } from 'node:http'
import { dirname, join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { text as readText } from 'node:stream/consumers'
import type { RunningService } from '../../../apps/service/src/startup/start.js'
import { readFilesIn } from '../../support/checks/file-search.js'
import { startTcpProxy, type TcpProxy } from '../../support/faults/tcp-proxy.js'
import { currentProcess, type SimulatedProcess } from './clock.js'
import { loadProduct, type Limits } from './product.js'

interface InstanceOptions {
  readonly dataDir: string
  readonly apiKey: string
  /** Read at each start. Without `EVENT_STORE_URL`, the store is the SQLite file in the data directory. */
  readonly settings: Readonly<Record<string, string>>
  readonly log: (line: string) => void
  readonly limits?: Limits
}

const noResponse = { status: 0, headers: {}, text: '', body: undefined }

/** One instance of the service. It reaches the vendor and EventStoreDB through proxies, so that it can be cut off. */
export class Instance {
  mode: 'down' | 'inbox-only' | 'serving' = 'down'
  /** True during a start or a stop, when the port may be open although the mode is `down`. */
  isInTransition = false
  #running: { service: RunningService; process: SimulatedProcess; agent: Agent; proxies: TcpProxy[] } | undefined
  #storeProxy: TcpProxy | undefined
  #endOutage: (() => void) | undefined

  constructor(private readonly options: InstanceOptions) {}

  get dataDir(): string {
    return this.options.dataDir
  }

  get url(): string | undefined {
    return this.#running?.service.url
  }

  get isHealthy(): boolean {
    return this.mode === 'serving' && !this.#endOutage
  }

  async start(mode: 'inbox-only' | 'serving' = 'serving', clockErrorMs = 0): Promise<void> {
    const { settings, dataDir, log } = this.options
    const { LIVE_BASE_URL: vendorUrl, EVENT_STORE_URL: storeUrl } = settings
    const vendorProxy = await startTcpProxy(() => vendorUrl)
    const proxies = [vendorProxy]
    const env: Record<string, string> = { ...settings, DATA_DIR: dataDir, LIVE_BASE_URL: vendorProxy.url }
    if (storeUrl) {
      this.#storeProxy = await startTcpProxy(() => storeUrl)
      proxies.push(this.#storeProxy)
      env['EVENT_STORE_URL'] = storeUrl.replace(new URL(storeUrl).host, new URL(this.#storeProxy.url).host)
    }
    const { startService } = await loadProduct(this.options.limits)
    const process = { hasExited: false, clockErrorMs, log }
    const service = await this.#transit(process, () => startService(env, { inboxOnly: mode === 'inbox-only' }))
    this.#running = { service, process, proxies, agent: new Agent({ keepAlive: true }) }
    this.mode = mode
  }

  /** Sets the running process's system clock. */
  setClockError(clockErrorMs: number): void {
    this.#running.process.clockErrorMs = clockErrorMs
  }

  async stop(): Promise<void> {
    if (!this.#running) {
      return
    }
    const { service, process, agent, proxies } = this.#running
    this.#running = undefined
    this.mode = 'down'
    await this.#transit(process, () => service.stop())
    process.hasExited = true
    agent.destroy()
    await Promise.all(proxies.map((proxy) => proxy.close()))
    this.endOutage()
  }

  #transit<Result>(process: SimulatedProcess, work: () => Promise<Result>): Promise<Result> {
    this.isInTransition = true
    return currentProcess.run(process, work).finally(() => (this.isInTransition = false))
  }

  /** Has the effect of SIGKILL: the files stay as they are at this instant, and nothing more reaches the network. */
  async crash(): Promise<void> {
    if (!this.#running) {
      return
    }
    const files = readFilesIn(this.dataDir)
    this.#running.process.log = () => undefined
    this.#running.agent.destroy()
    for (const proxy of this.#running.proxies) {
      proxy.setBlocked(true)
      proxy.resetConnections()
    }
    await this.stop()
    rmSync(this.dataDir, { recursive: true })
    for (const [file, content] of files) {
      mkdirSync(dirname(file), { recursive: true, mode: 0o700 })
      writeFileSync(file, content, { mode: 0o600 })
    }
  }

  /** @param losesResponses EventStoreDB still carries out requests, so the instance cannot know what was written. */
  beginOutage(losesResponses: boolean): void {
    const proxy = this.#storeProxy
    if (!proxy) {
      const db = new DatabaseSync(join(this.dataDir, 'room-ledger.db'), { timeout: 60_000 })
      db.exec('BEGIN IMMEDIATE')
      this.#endOutage = () => db.close()
      return
    }
    proxy.setBlocked(true)
    if (losesResponses) {
      proxy.discardResponses()
    } else {
      proxy.resetConnections()
    }
    this.#endOutage = () => {
      proxy.resetConnections()
      proxy.setBlocked(false)
    }
  }

  endOutage(): void {
    this.#endOutage?.()
    this.#endOutage = undefined
  }

  async recover(): Promise<void> {
    this.endOutage()
    if (this.mode !== 'serving') {
      await this.stop()
      await this.start()
    }
  }

  /** Sends a request. The status is 0 if no complete response arrived. */
  async call(method: string, path: string, body?: object, extraHeaders: Record<string, string> = {}) {
    if (!this.#running) {
      return noResponse
    }
    const headers = { authorization: `Bearer ${this.options.apiKey}`, ...(body && { 'content-type': 'application/json' }), ...extraHeaders }
    const outgoing = request(`${this.url}${path}`, { method, headers, agent: this.#running.agent }).on('error', () => undefined)
    try {
      const [response] = await once(outgoing.end(JSON.stringify(body)), 'response')
      const text = await readText(response)
      const isJson = /[/+]json/.test(response.headers['content-type'])
      return { status: response.statusCode as number, headers: response.headers, text, body: isJson ? JSON.parse(text) : undefined }
    } catch {
      return noResponse
    }
  }

  /** Runs a `room-ledger` command with this instance's settings. */
  async runCommand(...args: string[]) {
    const { runCommand } = await loadProduct(this.options.limits)
    return runCommand(args, { ...this.options.settings, DATA_DIR: this.dataDir }, dirname(this.dataDir))
  }
}
