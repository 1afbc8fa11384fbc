import { rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { activitySettings } from '../../support/activity/activity.js'
import { getHost } from '../../support/activity/generate-activity.js'
import { readCpuTimeMs } from '../../support/programs/process-stats.js'
import { runProgram } from '../../support/programs/program.js'
import { startReceiver } from '../../support/servers/receiver.js'
import { buildTestSettings, createApiCaller, writeKey } from '../../support/service/test-settings.js'
import { buildCreateCallback, buildDestroyCallback } from '../../support/steps/on-air-steps.js'
import { createCallbackClient } from '../../support/vendors/vendor-load.js'
import { activityEnd, buildDerivedFiles, generateAgedLines } from '../aged-ledger.js'
import type { Bench } from '../bench.js'
import { erase } from '../erase.js'
import { waitUntilIdle } from '../idle.js'
import { importLines } from '../ledger.js'
import type { Measurement } from '../measurement.js'
import { checkout, type Service } from '../service.js'
import { describeSlowestCallback, runUnderTraffic } from '../traffic.js'

const owner = 'annabelle'
const minuteMs = 60_000

/** Runs `erase --file` on a copy of the ledger. Returns the command's duration and CPU time, in seconds. */
const eraseList = async (bench: Bench, ledgerDirectory: string, accounts: readonly string[]) => {
  const directory = await bench.copyDirectory(ledgerDirectory)
  await writeKey(directory)
  await writeFile(join(directory, 'accounts.txt'), accounts.join('\n'))
  const env = { ...buildTestSettings(directory), ...activitySettings }
  const program = runProgram(['erase', '--file', 'accounts.txt', '--reason', 'Measured', '--mentions', 'replace'], env, directory, checkout)
  let cpuMs = 0
  // The process has no entry in /proc once it has ended.
  using _sampler = setInterval(() => (cpuMs = program.hasEnded() ? cpuMs : readCpuTimeMs(program.pid)), 20)
  const { code, afterMs } = await program.ended
  if (code !== 0) {
    throw new Error(`The erasure failed: ${program.output().slice(-2000)}`)
  }
  await rm(directory, { recursive: true })
  return { seconds: afterMs / 1000, cpuSeconds: cpuMs / 1000 }
}

/** Erases lists of hosts from an aged ledger while the service is stopped. The baseline is a list of one host. */
export async function* measureListErasure(bench: Bench): AsyncGenerator<Measurement> {
  const { directory, count } = await bench.keep(`aged-300-hosts-${bench.events}`, (ledgerDirectory) =>
    importLines(ledgerDirectory, generateAgedLines(300, bench.events), activitySettings),
  )
  // The first ranks are the most popular hosts, who are not typical.
  const firstRank = 100
  for (const length of [20, 200]) {
    const accounts = Array.from({ length }, (_, index) => getHost(firstRank + index).account)
    const rounds = []
    for (let round = 0; round < bench.rounds; round += 1) {
      rounds.push({ one: await eraseList(bench, directory, accounts.slice(0, 1)), list: await eraseList(bench, directory, accounts) })
    }
    for (const [field, name] of [
      ['seconds', 'duration'],
      ['cpuSeconds', 'CPU time'],
    ] as const) {
      yield {
        what: `erasing a list of ${length} hosts from ${count.toLocaleString('en')} events: ${name}`,
        unit: 's',
        values: rounds.map(({ list }) => list[field]),
        baseline: { name: 'one host', values: rounds.map(({ one }) => one[field]) },
        target: { atMost: length / 5 },
      }
    }
  }
}

/** Erases hosts after ten webhooks have received each callback on its own. The `--release` checkout delivers them, if given. */
export async function* measureErasureAfterDeliveries(bench: Bench): AsyncGenerator<Measurement> {
  const webhooks = 10
  for (const deliveries of bench.isQuick ? [5_000] : [5_000, 50_000]) {
    const directory = await bench.createDirectory('delivered')
    const service = await bench.service(directory, { ...activitySettings, DELIVERY_ALLOW: '127.0.0.1' }, bench.release)
    const receiver = await startReceiver()
    for (let index = 0; index < webhooks; index += 1) {
      await createApiCaller(service.secret)(`${service.url}/v1/webhooks/hook${index}`, 'PUT', { url: receiver.url, from: 'now' })
    }
    const vendor = createCallbackClient(service.url, 1)
    const hosts = Array.from({ length: deliveries / webhooks / 2 }, (_, index) => `host-${100_000 + index}`)
    for (const host of hosts) {
      for (const callback of [
        buildCreateCallback(`live_${host}`, host, Date.now()),
        buildDestroyCallback(`live_${host}`, Date.now() + 1),
      ]) {
        const expected = receiver.deliveries.length + webhooks
        await vendor.send(callback)
        while (receiver.deliveries.length < expected) {
          await delay(1)
        }
      }
    }
    await service.stop()
    await receiver.close()

    const rounds = []
    for (let round = 0; round < bench.rounds; round += 1) {
      rounds.push({
        one: await eraseList(bench, directory, hosts.slice(0, 1)),
        list: await eraseList(bench, directory, hosts.slice(0, 20)),
      })
    }
    yield {
      what: `erasing a list of 20 hosts after ${deliveries.toLocaleString('en')} deliveries: CPU time`,
      unit: 's',
      values: rounds.map(({ list }) => list.cpuSeconds),
      baseline: { name: 'one host', values: rounds.map(({ one }) => one.cpuSeconds) },
      target: { atMost: 3 },
    }
  }
}

/** Yields one short broadcast per room. Every other room is named after its owner, so an erasure renames it. */
function* generateRoomLines(rooms: number): Generator<string> {
  for (let index = 0; index < rooms; index += 1) {
    const roomId = index % 2 === 0 ? `show-${index}` : `${owner}-${index}`
    const startedAt = activityEnd - (rooms - index) * minuteMs
    yield JSON.stringify({ body: buildCreateCallback(roomId, owner, startedAt) })
    yield JSON.stringify({ body: buildDestroyCallback(roomId, startedAt + minuteMs / 2) })
  }
}

/** Returns the most CPU time that the main thread used while one request waited. Unlike a latency, it does not depend on other processes. */
const findLongestStallMs = async ({ pid, get }: Service, task: Promise<unknown>): Promise<number> => {
  const finished = new AbortController()
  const poll = async (): Promise<number> => {
    let longestMs = 0
    for (let beforeMs = readCpuTimeMs(pid, pid); !finished.signal.aborted;) {
      await (await get('/health/live')).text()
      const afterMs = readCpuTimeMs(pid, pid)
      longestMs = Math.max(longestMs, afterMs - beforeMs)
      beforeMs = afterMs
      await delay(25)
    }
    return longestMs
  }
  const [longestMs] = await Promise.all([poll(), task.finally(() => finished.abort())])
  return longestMs
}

/** Erases the owner of many rooms while callbacks arrive. */
export async function* measureManyRoomsErasure(bench: Bench): AsyncGenerator<Measurement> {
  for (const rooms of bench.isQuick ? [100, 1_000] : [1_000, 10_000]) {
    const ledger = await bench.keep(`rooms-of-one-owner-${rooms}`, async (directory) => {
      await importLines(directory, generateRoomLines(rooms))
      return buildDerivedFiles(bench, directory)
    })
    const rounds = []
    for (let round = 0; round < bench.rounds; round += 1) {
      const service = await bench.service(await bench.copyDirectory(ledger.directory), activitySettings)
      await service.caughtUp()
      // An account that is in the access log costs the erasure another pass over its rooms.
      await (await service.get(`/v1/audit/export?roomId=show-0&account=${owner}`)).text()
      await waitUntilIdle(service.pid)
      const erasure = runUnderTraffic(service, () => erase(service, owner, 'respond-async'))
      rounds.push({ stallMs: await findLongestStallMs(service, erasure), ...(await erasure) })
      await service.stop()
    }
    const label = `erasing the owner of ${rooms.toLocaleString('en')} rooms`
    yield { what: label, unit: 's', values: rounds.map(({ seconds }) => seconds) }
    yield {
      what: `${label}: longest stall of the main thread`,
      unit: 'ms',
      values: rounds.map(({ stallMs }) => stallMs),
      target: { atMost: 250 },
    }
    yield describeSlowestCallback(label, Math.max(...rounds.map(({ slowestMs }) => slowestMs)))
  }
}
