import { randomBytes } from 'node:crypto'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { signCallback } from '#live-engine/wire'
import { SeededRandom } from '../../../apps/sandbox/src/seeded-random.js'
import { buildSignedQuery } from '../../support/vendors/signed-query.js'
import { adminAccount, buildTestSettings, token, writeKey } from '../../support/service/test-settings.js'
import { openTestStore, realServerUrl } from '../../support/service/test-store.js'
import { clock } from '../simulation/clock.js'
import { Instance } from '../simulation/instance.js'
import { loadProduct, type Limits } from '../simulation/product.js'
import type { Engine } from '../system.js'
import { UntidyVendor, type Quirks } from './untidy-vendor.js'

export const graceMs = 10_000

export interface Conditions extends Quirks {
  readonly seed: number
  readonly engine: Engine
  /** How far each instance's clock is ahead of the vendor's. Only EventStoreDB can have two. */
  readonly clockErrorsMs: readonly number[]
  readonly limits?: Limits
  readonly settings?: Readonly<Record<string, string>>
  /** How long the simulated clock waits for a busy process before it ticks anyway. */
  readonly maxRealMsPerTick?: number
}

const clockErrorsMs = [10_000, -10_000, 50_000, -50_000, 4_000, -300, 0]
const maxDelaysMs = [9_000, 1_500, 6_000, 0]
const readLagsMs = [5_000, 0, 9_000, 800, 0]

/** The lists have no common divisor, so consecutive seeds meet every combination. */
export const getConditions = (seed: number, overrides: Partial<Conditions> = {}): Conditions => ({
  seed,
  engine: 'sqlite',
  clockErrorsMs: [clockErrorsMs[seed % clockErrorsMs.length]],
  maxDelayMs: maxDelaysMs[seed % maxDelaysMs.length],
  readLagMs: readLagsMs[seed % readLagsMs.length],
  hasDate: seed % 3 !== 1,
  isTerse: seed % 11 < 5,
  ...overrides,
})

const dateErrorsMs = [20_000, -20_000, 5_000, -45_000, 300_000]

/** An odd seed has a cached `Date`. An even one has a wrong `Date`, which only a right clock and the callbacks together can outvote. */
export const getConditionsWithBadDate = (seed: number, overrides: Partial<Conditions> = {}): Conditions => {
  const wrongDate = { errorMs: dateErrorsMs[seed % dateErrorsMs.length], share: seed % 3 === 1 ? 0.2 : 1 }
  const fault = seed % 2 === 1 ? { dateRenewalMs: 999 - ((seed * 97) % 1000) } : { wrongDate, clockErrorsMs: [0] }
  return getConditions(seed, { hasDate: true, ...fault, ...overrides })
}

/** Starts the real service with its default grace period and a fast scan, on the simulated clock. */
export const deploy = async (conditions: Conditions) => {
  await loadProduct(conditions.limits)
  await using cleanup = new AsyncDisposableStack()
  const directory = cleanup.adopt(await mkdtemp(join(tmpdir(), 'room-ledger-')), (path) => rm(path, { recursive: true }))
  const isShared = conditions.engine === 'eventstoredb'
  cleanup.use(clock.start(isShared && realServerUrl ? 10 : 1, conditions.maxRealMsPerTick))
  const createRandom = (name: string) => {
    const sequence = new SeededRandom(`${conditions.seed} ${name}`)
    return () => sequence.next()
  }
  const vendor = cleanup.use(new UntidyVendor(conditions, createRandom))
  const { secret: apiKey } = await writeKey(directory, { mayActFor: true })
  const settings = { ...buildTestSettings(directory, await vendor.listen()), LIVE_RECORD_ON_AIR: 'true', RECONCILE_RATE: '2' }
  Object.assign(settings, conditions.settings)
  if (isShared) {
    const store = cleanup.adopt(await openTestStore(directory, 'eventstoredb'), (opened) => opened.close())
    Object.assign(settings, store.env, { EVENT_STORE_PREFIX: `t${randomBytes(6).toString('hex')}` })
  }
  const logLines: { level: string; msg: string }[] = []
  const instances: Instance[] = []
  for (const [index, clockErrorMs] of conditions.clockErrorsMs.entries()) {
    const instance = new Instance({
      dataDir: join(directory, String(index)),
      apiKey,
      settings,
      limits: conditions.limits,
      log: (line) => logLines.push(JSON.parse(line)),
    })
    instances.push(cleanup.adopt(instance, () => instance.stop()))
    await instance.start('serving', clockErrorMs)
  }

  let requestCount = 0
  /** Takes turns between the instances, and waits during a restart, as a proxy would. */
  const call = async (...request: Parameters<Instance['call']>): ReturnType<Instance['call']> => {
    const instance = instances[(requestCount += 1) % instances.length]
    const response = instance.isInTransition ? undefined : await instance.call(...request)
    return response && response.status !== 0 && response.status !== 503 ? response : clock.sleep(100).then(() => call(...request))
  }
  vendor.deliver = async (body) => {
    const RequestTime = String(Math.floor(clock.now() / 1000))
    const OptPlatform = body.Operator_Account === adminAccount ? 'RESTAPI' : 'Android'
    const query = buildSignedQuery({
      CallbackCommand: body.CallbackCommand,
      OptPlatform,
      RequestTime,
      Sign: signCallback(token, RequestTime),
    })
    const { status, text } = await call('POST', `/callbacks/live?${query}`, body)
    if (status !== 200) {
      throw new Error(`A callback got ${status}: ${text}`)
    }
  }
  const read = async (path: string) => (await call('GET', path)).body
  const resources = cleanup.move()
  return { vendor, instances, logLines, createRandom, call, read, [Symbol.asyncDispose]: () => resources.disposeAsync() }
}
export type Deployment = Awaited<ReturnType<typeof deploy>>
