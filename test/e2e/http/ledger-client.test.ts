import { text } from 'node:stream/consumers'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { createLedgerClient, LedgerError, type LedgerClient } from '#client'
import document from '../../../docs/openapi.json' with { type: 'json' }
import { createWorld, type World } from '../../support/service/world.js'

const waitForConfirmation = { headers: { Prefer: 'wait=10' } }
const roomId = 'vip/1?#%'

describe('room-ledger/client', () => {
  let world: World
  let ledger: LedgerClient
  beforeAll(async () => {
    world = await createWorld()
    ledger = createLedgerClient({ url: `${world.url}/`, apiKey: `${world.secret}\n` })
    for (const id of [roomId, 'second', 'third']) {
      await ledger.createRoom({ roomId: id, seatTemplate: 'Karaoke', owner: 'anna' }, waitForConfirmation)
    }
  })
  afterAll(() => world.close())

  it('has one method for each OpenAPI operation, and no helper methods whose names conflict with those methods', () => {
    const operationIds = Object.values(document.paths).flatMap((path) => Object.values(path).map(({ operationId }) => operationId))

    expect(Object.keys(ledger).toSorted()).toEqual(
      [...operationIds, 'followEvents', 'getRoomWithEtag', 'http', 'pages', 'paginate', 'watch'].toSorted(),
    )
  })

  it('puts each parameter where it belongs: in the path, the query string, or the body', async () => {
    const operation = await ledger.changeOwner({ roomId, newOwner: 'ben', reason: 'Hosting tonight' }, waitForConfirmation)
    const owners = await ledger.getRoomOwners({ roomId, minPosition: operation.position })
    await ledger.eraseAccount({ account: 'somebody-else', reason: 'Checking', dryRun: true })

    expect(operation.status).toBe('confirmed')
    expect(owners.items).toMatchObject([{ to: 'anna' }, { to: 'ben', reason: 'Hosting tonight' }])
    expect((await ledger.listErasures()).items).toEqual([])
  })

  it('returns text as a string, an export as a stream, and an empty response as undefined', async () => {
    await ledger.registerConsumer({ name: 'reports', from: 'now' })

    expect(await ledger.listBroadcasts({ format: 'csv' })).toMatch(/^roomId,/)
    expect(await text(await ledger.exportEvents({ roomId: 'second' }))).toContain('RoomCreated')
    expect(await ledger.getSchema({ type: 'OwnerChanged', version: '1' })).toMatchObject({ title: 'OwnerChanged' })
    expect(await ledger.deleteConsumer({ name: 'reports' })).toBeUndefined()
  })

  it('iterates over the items and the pages of a list', async () => {
    const { position } = await ledger.getRoom({ roomId: 'third' })
    const params = { sort: 'roomId', limit: 2, minPosition: position } as const

    const rooms = await Array.fromAsync(ledger.paginate('listRooms', params))
    const pages = await Array.fromAsync(ledger.pages('listRooms', params))

    expect(rooms.map((room) => room.roomId)).toEqual(['second', 'third', roomId])
    expect(pages.map(({ items }) => items.length)).toEqual([2, 1])
  })

  it('throws the problem details of an error response', async () => {
    const error = await ledger.listRooms({ ownr: 'anna' } as object).catch((thrown) => thrown)

    expect(error).toBeInstanceOf(LedgerError)
    expect(error).toMatchObject({ status: 400, type: '/problems/invalid-request', problem: { errors: { ownr: expect.any(Array) } } })
    expect(error.message).toBe(error.problem.detail)
  })

  it('follows the feed across a restart without losing or repeating an event', async () => {
    const { cursor } = await ledger.listEvents({ after: 'now' })
    // The service gets a new port when it restarts.
    const fetchFromCurrentPort = (request: Request) => fetch(request.url.replace(/^http:\/\/[^/]+/, world.url), request)
    ledger = createLedgerClient({ url: world.url, apiKey: world.secret, fetch: fetchFromCurrentPort })
    const events = ledger.followEvents({ after: cursor, types: ['OwnerChanged'], roomId: 'second' })
    const changeOwner = (newOwner: string) =>
      world.api('put', '/v1/rooms/second/owner').set('Prefer', 'wait=10').send({ newOwner }).expect(200)

    await changeOwner('carla')
    const first = await events.next()
    const second = events.next()
    await world.restart()
    await changeOwner('dora')

    expect([first.value?.data.to, (await second).value?.data.to]).toEqual(['carla', 'dora'])
    await events.return()
  })
})
