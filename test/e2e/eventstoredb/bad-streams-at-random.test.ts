import { jsonEvent } from '@eventstore/db-client'
import { expect, it, onTestFinished } from 'vitest'
import { createSeededRandom } from '../../double/seeded-random.js'
import { isFullTestRun, testSeed } from '../../support/runner/random-cases.js'
import { foreignEvents, startSharedServer, type SharedServer } from '../../support/servers/shared-server.js'

const seed = Number(process.env['CHAOS_SEED'] ?? (isFullTestRun ? testSeed : 48))
const rounds = 4
const interventionsPerRound = 6
const createIds = (prefix: string, count: number): string[] => Array.from({ length: count }, (_, index) => `${prefix}${index}`)
const targets = createIds('target', 10)
/** These rooms never change, so their responses must stay identical. */
const quietRooms = createIds('quiet', 3)
const busyRooms = createIds('busy', 2)

type Intervention = (server: SharedServer, roomId: string) => Promise<unknown>

const setMetadata =
  (metadata: object): Intervention =>
  ({ admin }, roomId) =>
    admin.setStreamMetadata(`room-${roomId}`, metadata)

const interventions: Readonly<Record<string, Intervention>> = {
  softDelete: ({ admin }, roomId) => admin.deleteStream(`room-${roomId}`),
  hardDelete: ({ admin }, roomId) => admin.tombstoneStream(`room-${roomId}`),
  maxCount: setMetadata({ maxCount: 1 }),
  maxAge: setMetadata({ maxAge: 1 }),
  truncate: setMetadata({ truncateBefore: 1 }),
  denyReading: setMetadata({ acl: { readRoles: ['$admins'] } }),
  denyWriting: setMetadata({ acl: { writeRoles: ['$admins'] } }),
}

/** The API does not depend on the output streams, so these interventions do not count as affecting the room. */
const outputInterventions: readonly Intervention[] = [
  ({ admin }, roomId) => admin.setStreamMetadata(`ownerTrail-${roomId}`, { acl: { readRoles: ['$admins'] } }),
  ({ admin }, roomId) => admin.setStreamMetadata(`roomHistory-${roomId}`, { maxCount: 1 }),
  ({ admin }, roomId) => admin.appendToStream(`ownerTrail-${roomId}`, jsonEvent({ type: 'Note', data: {} })),
]

const readResponses = (server: SharedServer, roomId: string) =>
  Promise.all([
    server.findListedRoom(roomId),
    ...['', '/history', '/owners'].map(async (path) => ({ ...(await server.get(`/v1/rooms/${roomId}${path}`)), coverageGaps: undefined })),
    server.get(`/v1/events?after=start&roomId=${roomId}`).then(({ events }) => events.map(({ id }: { id: string }) => id)),
  ])

it(
  `random damage to streams affects only the corresponding rooms, and each affected room is reported (CHAOS_SEED=${seed})`,
  { timeout: 400_000 },
  async () => {
    const random = createSeededRandom(seed)
    const pick = <Item>(items: readonly Item[]): Item => items[Math.floor(random() * items.length)]!
    const server = await startSharedServer()
    onTestFinished(() => server.close())
    for (const roomId of [...quietRooms, ...busyRooms, ...targets]) {
      await server.create(roomId)
      await server.changeOwner(roomId, 'anna', 'owner0')
    }
    const templates = new Map(
      await Promise.all(targets.map(async (roomId) => [roomId, await server.readFirstEvent(`room-${roomId}`)] as const)),
    )
    await server.waitForReadModels()
    const quietResponses = await Promise.all(quietRooms.map((roomId) => readResponses(server, roomId)))
    const affectedRooms = new Set<string>()
    const hardDeletedRooms = new Set<string>()
    let { cursor } = await server.get('/v1/events?after=now')

    const intervene = async (): Promise<void> => {
      const roomId = pick(targets.filter((id) => !hardDeletedRooms.has(id)))
      const kind = pick(['foreign', 'foreign', 'foreign', 'output', ...Object.keys(interventions)])
      if (kind === 'output') {
        await pick(outputInterventions)(server, pick([...quietRooms, ...busyRooms]))
        return
      }
      if (kind === 'foreign') {
        await server.admin.appendToStream(`room-${roomId}`, pick(Object.values(foreignEvents))(templates.get(roomId)!))
      } else {
        await interventions[kind]!(server, roomId)
      }
      affectedRooms.add(roomId)
      if (kind === 'hardDelete') {
        hardDeletedRooms.add(roomId)
      }
    }

    for (let round = 1; round <= rounds; round += 1) {
      for (let count = 0; count < interventionsPerRound; count += 1) {
        await intervene()
      }
      const [from, to] = [`owner${round - 1}`, `owner${round}`]
      for (const roomId of [...busyRooms, ...targets]) {
        await server.changeOwner(roomId, from, to)
      }
      if (random() < 0.5) {
        await server.scavenge()
      }
      await pick([async () => undefined, () => server.world.restart(), server.restartWithoutReadModels])()
      // An append to a damaged stream can take over a second, so callbacks may still be in the inbox.
      await expect.poll(() => server.get(`/v1/rooms/${quietRooms[0]}`)).not.toHaveProperty('inboxBacklog')

      for (const roomId of busyRooms) {
        await server.expectOwner(roomId, to)
        expect((await server.get(`/v1/rooms/${roomId}/owners`)).items).toHaveLength(round + 2)
      }
      await server.waitForReadModels()
      expect(await Promise.all(quietRooms.map((roomId) => readResponses(server, roomId)))).toEqual(quietResponses)

      // The cursor usually points into an affected room. After a scavenge, the feed may repeat events, but it must not miss any.
      const page = await server.get(`/v1/events?after=${cursor}&limit=500`)
      cursor = page.cursor
      for (const roomId of busyRooms) {
        expect(page.events).toContainEqual(expect.objectContaining({ subject: roomId, data: expect.objectContaining({ to }) as object }))
      }

      const listReportedRooms = async (): Promise<Set<string>> =>
        new Set((await server.get('/v1/status')).streamProblems.map(({ stream }: { stream: string }) => stream.slice('room-'.length)))
      await expect.poll(listReportedRooms).toEqual(affectedRooms)
      await server.world.anonymous.get('/health/ready').expect(200)
    }
  },
)
