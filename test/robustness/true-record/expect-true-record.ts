import { expect } from 'vitest'
import type { Deployment } from './deployment.js'
import { requester } from './story.js'
import type { TrueLife } from './untidy-vendor.js'

const toIso = (time: number): string => new Date(time).toISOString()

const expectTrueRoom = async ({ read }: Deployment, roomId: string, lives: readonly TrueLife[]): Promise<void> => {
  const trail = await read(`/v1/rooms/${roomId}/owners?limit=500`)
  expect(
    trail.items.map(({ life, to, since, until, reason, requestedBy }) => [life, to, since, until, reason, requestedBy?.onBehalfOf]),
  ).toEqual(
    lives.flatMap(({ owners, endedAt }, lifeIndex) =>
      owners.map(({ account, since, reason }, index) => {
        const until = owners[index + 1]?.since ?? endedAt
        return [lifeIndex + 1, account, toIso(since), toIso(until), reason, reason && requester]
      }),
    ),
  )
  expect(trail.continuous).toBe(true)

  const broadcasts = await read(`/v1/broadcasts?roomId=${roomId}&sort=startedAt`)
  expect(broadcasts.items).toMatchObject(
    lives.map(({ startedAt, endedAt }) => ({ startedAt: toIso(startedAt), endedAt: toIso(endedAt), uncertain: false, onAirWarnings: [] })),
  )
  const onAir = await read(`/v1/rooms/${roomId}/on-air?limit=500`)
  expect(onAir.items.map(({ account, seat, since, until }) => [account, seat, since, until])).toEqual(
    lives.flatMap(({ seatings, endedAt }) =>
      seatings.map(({ account, seat, since, until = endedAt }) => [account, seat, toIso(since), toIso(until)]),
    ),
  )

  const history = await read(`/v1/rooms/${roomId}/history?limit=500`)
  const ownCallbacks = history.items.filter(({ source, actor }) => source === 'callback' && actor.kind === 'apiClient')
  const operations = await read(`/v1/rooms/${roomId}/operations?limit=500`)
  expect(ownCallbacks.filter(({ reason }) => !reason)).toEqual([])
  expect(operations.items.filter(({ status }) => status !== 'confirmed')).toEqual([])
}

export const describeEvents = async ({ call }: Deployment, roomId: string): Promise<string> => {
  const { text } = await call('GET', '/v1/audit/export')
  const events = text.split('\n').flatMap((line) => (line.includes(`"roomId":"${roomId}"`) ? [JSON.parse(line).content] : []))
  return events
    .filter(({ type }) => type !== 'AuditAccessed')
    .map(({ type, data, metadata: { occurredAt, recordedAt, source, operationId = '' } }) =>
      [occurredAt.slice(14), recordedAt.slice(14), source, type, operationId.slice(-4), JSON.stringify(data)].join(' '),
    )
    .toSorted()
    .join('\n')
}

/** Checks that the record equals what happened at the vendor, and carries no doubt. */
export const expectTrueRecord = async (deployment: Deployment): Promise<void> => {
  const { vendor, read, logLines } = deployment
  for (const [roomId, lives] of Map.groupBy(vendor.lives, (life) => life.roomId)) {
    await expectTrueRoom(deployment, roomId, lives).catch(async (error) => {
      error.message += `\n\n${await describeEvents(deployment, roomId)}`
      throw error
    })
  }
  expect((await read('/v1/audit/anomalies?routine=false')).items).toEqual([])
  expect((await read('/v1/callbacks/missing')).items).toEqual([])
  expect((await read('/v1/coverage')).items.filter(({ briefRestart }) => !briefRestart)).toEqual([])
  expect(await read('/v1/drift')).toMatchObject({ state: 'running', hold: null })
  expect(logLines.filter(({ msg }) => msg.includes('drift scan'))).toEqual([])
}
