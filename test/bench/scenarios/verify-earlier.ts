import { randomUUID } from 'node:crypto'
import { createWriteStream } from 'node:fs'
import { join } from 'node:path'
import { pipeline } from 'node:stream/promises'
import { hashContent } from '../../../libs/audit/test/export/support/changed-past.js'
import { buildNumberedEvent, getVerifierString, redactEvent } from '../../../libs/audit/test/export/support/export-fixture.js'
import { defaultSigner, writeWholeExport } from '../../../libs/audit/test/export/support/whole-export.js'
import type { Bench } from '../bench.js'
import type { Measurement } from '../measurement.js'
import { runVerifier } from '../run-verifier.js'
import { checkout } from '../service.js'

const hostCount = 600
const eventsPerRecord = 500

const describeFact = (n: number, owner: string) => {
  const roomId = `live_${owner}`
  const isCreate = Math.floor(n / hostCount) % 4 === 0
  const data = { roomId, ...(isCreate && { owner }), info: { roomName: owner.startsWith('erased') ? null : `Show ${n}` } }
  return { stream: `room-${roomId}`, type: isCreate ? 'RoomCreated' : 'RoomUpdated', data }
}

function* generateEvents(count: number) {
  for (let n = 0; n < count; n += 1) {
    const owner = `host${n % hostCount}`
    const fact = describeFact(n, owner)
    const metadata = { actor: { kind: 'account', id: owner }, callback: { command: fact.type, body: JSON.stringify(fact.data) } }
    const event = buildNumberedEvent(n, fact.stream, Math.floor(n / hostCount), { ...fact, metadata })
    yield { ...event, id: `${event.id.slice(0, 14)}5${event.id.slice(15)}` }
  }
}

/** A tenth of the hosts were erased, which renamed their rooms, and retention emptied the rooms of another fifth. */
const rewrite = (event, n: number) => {
  const host = n % hostCount
  if (host % 10 > 2) {
    return event
  }
  const { metadata } = redactEvent(event, `erasure-${host}`)
  if (host % 10 > 0) {
    const { schema, recordedAt, erasure } = metadata
    return { ...event, id: randomUUID(), stream: `emptied-${host}`, type: 'Emptied', data: {}, metadata: { schema, recordedAt, erasure } }
  }
  const alias = `erased:${host + 1}`
  const changes = { actor: { kind: 'account', id: alias }, callback: { ...metadata.callback, body: '' } }
  return { ...event, ...describeFact(n, alias), id: randomUUID(), metadata: { ...metadata, ...changes } }
}

function* generateLaterEvents(count: number) {
  const pages = Array.from({ length: count / eventsPerRecord }, () => [])
  for (const original of generateEvents(count)) {
    const n = Number(original.position)
    const event = rewrite(original, n)
    if (event !== original) {
      pages[Math.floor(n / eventsPerRecord)].push(hashContent(event))
    }
    yield event
  }
  for (const [page, remains] of pages.entries()) {
    yield buildNumberedEvent(count + page, 'erasures', page, { type: 'SubjectErased', data: { erasureId: 'any' }, metadata: { remains } })
  }
}

const figures = [
  ['time', 's', 'seconds'],
  ['CPU time', 's', 'cpuSeconds'],
  ['peak memory', 'MB', 'megabytes'],
] as const

/** Measures `verify.mjs --earlier` against the total for verifying each file alone. */
export const measureComparison = async (bench: Bench): Promise<readonly Measurement[]> => {
  const directory = await bench.createDirectory('exports')
  const [earlier, later] = [join(directory, 'earlier.ndjson'), join(directory, 'later.ndjson')]
  const verify = (...args: string[]) => runVerifier(checkout, [...args, '--key', getVerifierString(defaultSigner)])
  const measurements: Measurement[] = []
  for (const count of bench.isQuick ? [2_000] : [50_000, 500_000]) {
    await pipeline(writeWholeExport(generateEvents(count), count), createWriteStream(earlier))
    await pipeline(writeWholeExport(generateLaterEvents(count), count + count / eventsPerRecord), createWriteStream(later))
    const rounds = Array.from({ length: bench.rounds }, () => [verify(earlier), verify(later, '--earlier', earlier), verify(later)])
    for (const [name, unit, figure] of figures) {
      measurements.push({
        what: `comparing ${count} events: ${name}`,
        unit,
        values: rounds.map(([, both]) => both[figure]),
        baseline: { name: 'both files separately', values: rounds.map(([first, , second]) => first[figure] + second[figure]) },
        target: { atMost: 1.3 },
      })
    }
  }
  return measurements
}
