import { randomBytes } from 'node:crypto'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { signCallback } from '#live-engine/wire'
import { openStore } from '#ledger/open'
import { KeyedMutex } from '#async'
import { startIssuer } from '../../libs/platform/test/support/issuer.js'
import { buildSignedQuery } from '../support/vendors/signed-query.js'
import { startTcpProxy, type TcpProxy } from '../support/faults/tcp-proxy.js'
import { closedAddress } from '../support/faults/unreachable.js'
import { buildTestSettings, token, writeKey } from '../support/service/test-settings.js'
import { openTestStore, realServerUrl, type TestStore } from '../support/service/test-store.js'
import { Auditor } from './auditor.js'
import { describeCallback, isGift, type Callback } from './model/callback.js'
import { graceMs } from './model/coverage.js'
import { ensure } from './model/invariants.js'
import { Model, retentionDays, type Snapshot } from './model/model.js'
import { startBackend } from './simulation/backend.js'
import { clock } from './simulation/clock.js'
import { Instance } from './simulation/instance.js'
import { startMovingReceiver } from './simulation/moving-receiver.js'
import { loadProduct } from './simulation/product.js'
import { giftCommand, Vendor } from './simulation/vendor.js'

export type Engine = 'sqlite' | 'eventstoredb'

export interface VendorTiming {
  readonly clockOffsetMs: number
  /** The delays of a lifetime's new callbacks. They repeat. */
  readonly delaysMs: readonly number[]
}

export interface SentCommand {
  readonly key: string
  readonly roomId: string
  readonly request: readonly [method: string, path: string, body?: object]
  readonly headers?: Record<string, string>
  hasReachedVendor: boolean
  operationId?: string
}

/** Everything that exists during one lifetime: the deployment, the vendor, the model, and what the clients remember. */
export class System {
  readonly vendor: Vendor
  readonly auditor = new Auditor()
  readonly model: Model
  readonly instances: Instance[] = []
  readonly settings: Record<string, string> = {}
  /**
   * An erased person is replaced with one who has the next number. The number is in the middle, because SQLite can overwrite either end
   * of a stale copy of the new name, which could then spell the erased one.
   */
  readonly people = { ann: 'anna00belle', ben: 'bene00dict', cy: 'cyri00llus' }
  /** The name of the person who signs in with OIDC. */
  employee = 'employee10name'
  issuer: Awaited<ReturnType<typeof startIssuer>> | undefined
  /** The steps that later steps overlap. */
  readonly inFlight: Promise<unknown>[] = []
  /** How many more steps the fault of each instance lasts. */
  readonly faults = new Map<Instance, number>()
  /** The new callbacks that were acknowledged during the current fault. */
  readonly inInbox = new Set<Callback>()
  readonly commands: SentCommand[] = []
  readonly mutex = new KeyedMutex()
  readonly statesByEtag = new Map<string, unknown>()
  readonly webhooks = new Map<string, 'unknown' | 'active' | 'removed'>()
  /** A subscriber's copy of the feed, by the part of the cursor that survives an erasure. */
  readonly subscriber = { copies: new Map<string, unknown>(), restoreCount: 0, readAt: 0 }
  backup: { readonly directory: string; readonly snapshot: Snapshot; readonly checkpoint: string | undefined } | undefined
  /** The latest checkpoint that was seen. Each is checked against the one before. */
  checkpoint: string | undefined
  /** When an instance was first down or cut off. */
  firstFaultAt = Infinity
  directory = ''
  apiKey = ''
  store: TestStore | undefined
  /** Replaces the server with an empty one at the same address. Only the double can do this. */
  emptyServer: (() => Promise<void>) | undefined
  /** Serves the public URL, if the lifetime has one. */
  proxy: TcpProxy | undefined
  /** Receives the forwarded callbacks, if the lifetime has forwarding. */
  backend: Awaited<ReturnType<typeof startBackend>> | undefined
  /** Receives the events of the webhook that moves, if the lifetime has one. */
  receiver: Awaited<ReturnType<typeof startMovingReceiver>> | undefined
  /** That webhook's URL, if it is certain. */
  webhookUrl: string | undefined
  /** The token in that webhook's headers, if it is certain. */
  webhookToken: string | undefined
  readonly #cleanup = new AsyncDisposableStack()

  constructor(
    readonly engine: Engine,
    private readonly trace: string[],
    readonly timing: VendorTiming,
  ) {
    this.vendor = new Vendor(timing.clockOffsetMs)
    this.model = new Model(this.vendor.callbacks, clock.now, engine === 'sqlite', timing.clockOffsetMs)
    this.vendor.on('read', (roomId, response) => this.model.noteVendorRead(roomId, response))
  }

  async start(): Promise<void> {
    await loadProduct()
    const isShared = this.engine === 'eventstoredb'
    this.directory = this.#cleanup.adopt(await mkdtemp(join(tmpdir(), 'room-ledger-')), (path) => rm(path, { recursive: true }))
    this.#cleanup.use(clock.start(isShared && realServerUrl ? 10 : 1))
    await this.#cleanup.use(this.vendor).listen()
    this.apiKey = (await writeKey(this.directory, { mayActFor: true })).secret
    Object.assign(this.settings, buildTestSettings(this.directory, this.vendor.url), {
      LOG_LEVEL: 'warn',
      LIVE_CALLBACK_KEEP: giftCommand,
      LIVE_RECORD_ON_AIR: 'true',
      CONFIRMATION_TIMEOUT_MS: String(graceMs),
      DELIVERY_ALLOW: '127.0.0.1',
    })
    if (isShared) {
      this.store = this.#cleanup.adopt(await openTestStore(this.directory, this.engine), (store) => store.close())
      this.emptyServer = this.store.double?.backUp()
      Object.assign(this.settings, this.store.env, { EVENT_STORE_PREFIX: `t${randomBytes(6).toString('hex')}` })
    }
    for (const name of isShared ? ['a', 'b'] : ['a']) {
      const log = (line: string): void => {
        const { msg, err } = JSON.parse(line)
        this.log(`    ${name} logs: ${msg} ${err?.message ?? ''}`)
      }
      const instance = new Instance({ dataDir: join(this.directory, name), apiKey: this.apiKey, settings: this.settings, log })
      this.instances.push(this.#cleanup.adopt(instance, () => instance.stop()))
      await instance.start()
    }
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#cleanup.disposeAsync()
  }

  /** Adds a line to the trace that a failure prints. */
  log(line: string): void {
    this.trace.push(`${new Date(clock.now()).toISOString().slice(5, -1)} ${line}`)
  }

  /** Takes effect for each instance at its next start. */
  enableRetention(scope: 'rooms' | 'all'): void {
    Object.assign(this.settings, { RETENTION_DAYS: String(retentionDays), ...(scope === 'rooms' && { RETENTION_SCOPE: scope }) })
    this.model.retentionScope = scope
    this.model.applyRetention()
  }

  /** Puts a proxy in front of the instances, and lets them probe it. Starts an OIDC issuer and adds it to the settings. Call this before `start`, because instances read their settings at startup. */
  async enableProbe(): Promise<void> {
    const findTarget = (): string => this.instances.find(({ url }) => url)?.url ?? `http://${closedAddress}`
    this.proxy = this.#cleanup.adopt(await startTcpProxy(findTarget), (proxy) => proxy.close())
    this.vendor.config.Url = `${this.proxy.url}/callbacks/live`
    Object.assign(this.settings, { PUBLIC_URL: this.proxy.url, LIVE_CALLBACK_PROBE: 'true' })
  }

  /** Call it before `start`. */
  async enableSignIn(): Promise<void> {
    this.issuer = this.#cleanup.adopt(await startIssuer(), (issuer) => issuer.close())
    Object.assign(this.settings, { OIDC_ISSUER: this.issuer.url, OIDC_AUDIENCE: 'room-ledger' })
  }

  /** Call it before `start`. */
  async enableForwarding(): Promise<void> {
    this.backend = this.#cleanup.adopt(await startBackend(), (backend) => backend.close())
    this.settings['LIVE_CALLBACK_FORWARD_URL'] = this.backend.getUrl()
  }

  async enableMovingReceiver(): Promise<void> {
    this.receiver = this.#cleanup.adopt(await startMovingReceiver(), (receiver) => receiver.close())
  }

  /** Ends all faults, and waits for the steps in flight, for a step that must know what the ledger has. */
  async calmDown(): Promise<void> {
    for (const faulty of this.faults.keys()) {
      await this.endFault(faulty)
    }
    await this.finishStepsInFlight()
  }

  /** Opens the store in this process. The caller closes it. */
  async openStore({ dataDir }: Instance) {
    const { EVENT_STORE_URL: connectionString, EVENT_STORE_PREFIX: prefix } = this.settings
    const file = join(dataDir, 'room-ledger.db')
    return (await openStore(connectionString ? { kind: 'eventstoredb', connectionString, prefix } : { kind: 'sqlite', path: file })).store
  }

  /** The room `own` is named after Ann, so erasing her renames it. */
  toRoomId(room: string): string {
    return room === 'own' ? `live_${this.people.ann}` : room
  }

  noteFault(): void {
    this.firstFaultAt = Math.min(this.firstFaultAt, clock.now())
  }

  /** Sends a step's request, and adds it to the trace. */
  async call(instance: Instance, ...request: Parameters<Instance['call']>) {
    const response = await instance.call(...request)
    const summary = `${request[0]} ${request[1]}: ${response.status} ${response.body?.detail ?? ''}`
    this.log(`  ${summary}`)
    ensure('finishes', response.status !== 400 && response.status !== 500, summary)
    return response
  }

  /** Delivers a callback as a load balancer would: to the other instance if the preferred one does not take it. */
  async deliver(callback: Callback, preferred: Instance): Promise<void> {
    while (this.instances.some(({ isInTransition }) => isInTransition)) {
      await clock.sleep()
    }
    const isNew = callback.status === 'absent'
    callback.sentAt.push(clock.now())
    const candidates = [...new Set([preferred, ...this.instances])].filter(({ mode }) => mode !== 'down')
    // A repeated gift would be another gift.
    for (const instance of isGift(callback) ? candidates.slice(0, 1) : candidates) {
      const RequestTime = String(Math.floor(this.vendor.now() / 1000))
      const query = buildSignedQuery({
        CallbackCommand: callback.body.CallbackCommand,
        RequestTime,
        Sign: signCallback(token, RequestTime),
      })
      const wasHealthy = instance.isHealthy
      this.model.noteSending(callback)
      const { status, headers } = await instance.call('POST', `/callbacks/live?${query}`, callback.body)
      this.model.noteSending(callback)
      const isInStore = 'ledger-position' in headers
      this.log(`  ${describeCallback(callback)}: ${status}${isInStore ? ', in the store' : ''}`)
      if (status === 200) {
        this.model.noteAcknowledged(callback, isInStore)
        if (isNew && !wasHealthy && this.faults.has(instance) && !isGift(callback) && callback.time > this.model.cutoff) {
          this.inInbox.add(callback)
        }
        return
      }
      callback.sentAt.push(clock.now())
    }
  }

  async finishStepsInFlight(): Promise<void> {
    await Promise.all(this.inFlight.splice(0))
  }

  async endFault(instance: Instance): Promise<void> {
    this.log('  the fault ends')
    this.faults.delete(instance)
    this.inInbox.clear()
    // A server recognizes a repeated event ID only while the ID is in its cache.
    this.store?.double?.log.forgetIds()
    await instance.recover()
  }
}
