import { cp, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { buildCreateCallback, buildDestroyCallback } from '../../support/steps/on-air-steps.js'
import { readCpuTimeMs, readPeakResidentMb } from '../../support/programs/process-stats.js'
import { runProgram } from '../../support/programs/program.js'
import { buildSignedQuery } from '../../support/vendors/signed-query.js'
import { buildTestSettings, createApiCaller } from '../../support/service/test-settings.js'
import type { Bench } from '../bench.js'
import type { Measurement } from '../measurement.js'
import { checkout, type Service } from '../service.js'

const host = 'host_wati'
const roomId = `live_${host}`
const giftCommand = 'Live.CallbackAfterSendGift'
const startedAt = Date.UTC(2025, 0, 1)

const buildUpdate = (RoomId: string, EventTime: number, operator: string) => ({
  CallbackCommand: 'Live.CallbackAfterUpdateRoomInfo',
  RoomInfo: { RoomId, RoomName: `Show ${EventTime}` },
  Operator_Account: operator,
  EventTime,
})

function* generateLongRoom(count: number): Generator<object> {
  yield buildCreateCallback(roomId, host, startedAt)
  for (let n = 1; n < count - 1; n += 1) {
    yield buildUpdate(roomId, startedAt + n * 1_000, 'moderator_mo')
  }
  yield buildDestroyCallback(roomId, startedAt + count * 1_000)
}

/** The host receives one gift in ten. */
function* generateGifts(count: number): Generator<object> {
  for (let n = 0; n < count; n += 1) {
    const receiver = n % 10 === 0 ? host : `other${n % 500}`
    yield {
      CallbackCommand: giftCommand,
      RoomId: `live_${receiver}`,
      From_Account: `viewer${n}`,
      To_Account: receiver,
      EventTime: startedAt + n,
    }
  }
}

/** Starts the service on a copy of a ledger, because an erasure changes it. */
const startOnCopy = async (bench: Bench, name: string, bodies: Generator<object>): Promise<Service> => {
  const original = await bench.keep(name, async (directory) => {
    const file = join(directory, 'callbacks.ndjson')
    await writeFile(
      file,
      bodies.map((body) => `${JSON.stringify(body)}\n`),
    )
    const program = runProgram(['import', file], { ...buildTestSettings(directory), LIVE_CALLBACK_KEEP: giftCommand }, directory, checkout)
    if ((await program.ended).code !== 0) {
      throw new Error(`The import failed: ${program.output().slice(0, 2000)}`)
    }
    await rm(file)
    const indexer = await bench.service(directory)
    await indexer.caughtUp()
    await indexer.stop()
    return {}
  })
  const directory = await bench.createDirectory(name)
  await cp(original.directory, directory, { recursive: true, preserveTimestamps: true })
  const service = await bench.service(directory)
  await service.caughtUp()
  return service
}

/** Returns the response time in milliseconds. */
const sendCallback = async ({ url }: Service, body: { readonly CallbackCommand: string }): Promise<number> => {
  const query = buildSignedQuery({ CallbackCommand: body.CallbackCommand })
  const sentAt = performance.now()
  const response = await fetch(`${url}/callbacks/live?${query}`, { method: 'POST', body: JSON.stringify(body) })
  await response.text()
  return response.ok ? performance.now() - sentAt : Infinity
}

const eraseUnderTraffic = async (service: Service, what: string, account: string, busyRoomId: string): Promise<readonly Measurement[]> => {
  const call = createApiCaller(service.secret)
  await sendCallback(service, buildCreateCallback(busyRoomId, 'ben', Date.now()))
  const latencies: Promise<number>[] = []
  const cpuBefore = readCpuTimeMs(service.pid)
  {
    using _traffic = setInterval(() => latencies.push(sendCallback(service, buildUpdate(busyRoomId, Date.now(), 'ben'))), 50)
    const { status, body } = await call(
      `${service.url}/v1/erasures`,
      'POST',
      { account, reason: 'Measured', mentions: 'replace' },
      { Prefer: 'respond-async' },
    )
    if (status !== 202) {
      throw new Error(`The erasure request was rejected: ${JSON.stringify(body)}`)
    }
    while ((await call(`${service.url}/v1/erasures/${body.erasureId}`, 'GET')).body.status !== 'done') {
      await delay(1_000)
    }
  }
  const measurements: Measurement[] = [
    { what: `erasing ${what}: CPU time`, unit: 's', values: [(readCpuTimeMs(service.pid) - cpuBefore) / 1000] },
    {
      what: 'slowest callback at 20 a second',
      unit: 'ms',
      values: [Math.max(...(await Promise.all(latencies)))],
      target: { atMost: 1_000 },
    },
    { what: 'peak memory', unit: 'MB', values: [readPeakResidentMb(service.pid)], target: { atMost: 500 } },
  ]
  await service.stop()
  return measurements
}

/** Erases the host of one very long room, which renames it, and then a moderator while that same room receives the callbacks. */
export const measureLongRoomErasure = async (bench: Bench): Promise<readonly Measurement[]> => {
  const count = bench.isQuick ? 2_000 : 100_000
  const start = (): Promise<Service> => startOnCopy(bench, `long-room-${count}`, generateLongRoom(count))
  const size = `room of ${count.toLocaleString('en')} events`
  return [
    ...(await eraseUnderTraffic(await start(), `the host of a ${size}`, host, 'other')),
    ...(await eraseUnderTraffic(await start(), `the moderator of a live ${size}`, 'moderator_mo', roomId)),
  ]
}

export const measureGiftErasure = async (bench: Bench): Promise<readonly Measurement[]> => {
  const service = await startOnCopy(bench, `gifts-${bench.events}`, generateGifts(bench.events))
  return eraseUnderTraffic(service, `the receiver of a tenth of ${bench.events.toLocaleString('en')} kept gifts`, host, 'other')
}
