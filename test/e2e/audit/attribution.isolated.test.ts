import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { startIssuer } from '../../../libs/platform/test/support/issuer.js'
import { createAuditSteps } from '../../support/steps/audit-steps.js'
import { createRoomSteps } from '../../support/steps/room-steps.js'
import { createWorld, eventually, type World } from '../../support/service/world.js'

const agent = { kind: 'oidc', id: 'f3a1c9e2-0001', name: 'maya@example.org' }

describe('who acted, and why', () => {
  let world: World
  let issuer: Awaited<ReturnType<typeof startIssuer>>
  beforeAll(async () => {
    issuer = await startIssuer()
    world = await createWorld({ OIDC_ISSUER: issuer.url, OIDC_AUDIENCE: 'room-ledger', CONFIRMATION_TIMEOUT_MS: '1000' })
  })
  afterAll(async () => {
    await world.close()
    await issuer.close()
  })

  const signIn = async (sub: string, name: string, permissions: string): Promise<World['api']> => {
    const token = await issuer.token({ sub, name, permissions, exp: Date.now() / 1000 + 3_600 })
    return (method, path) => world.anonymous[method](path).set('Authorization', `Bearer ${token}`)
  }
  const transfer = async (roomId: string, body: object, { id, name } = agent) => {
    const send = await signIn(id, name, 'rooms:command')
    return (await send('put', `/v1/rooms/${roomId}/owner`).send(body).set('Prefer', 'wait=30').expect(200)).body
  }
  const audit = async (path: string) => (await signIn('auditor', 'Auditor', 'audit:read'))('get', `/v1/audit/${path}`).expect(200)
  const createRoom = (roomId: string) => createRoomSteps(world).prepare('change-owner', roomId)

  it.each([
    ['an ID and a name', 'id-lee', 'lee@example.org'],
    ['a name that equals the ID', 'kim', 'kim'],
  ])('finds a person with %s by either, once, in every list', async (_, id, name) => {
    await createRoom(`of-${id}`)
    await transfer(`of-${id}`, { newOwner: 'ben' }, { ...agent, id, name })
    await transfer(`of-${id}`, { newOwner: 'carla' }, { ...agent, id, name })
    const { position } = await transfer(`of-${id}`, { newOwner: 'dora' })
    const paths = [
      'operations?requestedBy',
      `operations?roomId=of-${id}&status=confirmed&requestedBy`,
      'owner-changes?by',
      `owner-changes?roomId=of-${id}&by`,
      'owner-changes?account=ben&by',
      'audit/activity?person',
    ]
    await world.api('get', `/v1/operations?minPosition=${position}`).expect(200)

    for (const url of paths.flatMap((path) => [id, name].map((person) => `/v1/${path}=${person}&count=true&limit=1`))) {
      const first = (await world.api('get', url).expect(200)).body
      const second = (await world.api('get', `${url}&cursor=${first.nextCursor}`)).body
      expect([url, first.total, second.items?.length, second.nextCursor]).toEqual([url, 2, 1, null])
    }
  })

  it('tells a credential with only audit:read who made a change, in the lookup and in the event', async () => {
    await createRoom('looked-up')
    const { confirmation } = await transfer('looked-up', { newOwner: 'ben', reason: 'T-1' })
    const attribution = { requestedBy: agent, reason: 'T-1' }

    expect((await audit(`owner?roomId=looked-up&at=${confirmation.occurredAt}`)).body.owners).toMatchObject([{ to: 'ben', ...attribution }])
    expect((await audit(`events/${confirmation.eventId}`)).body).toMatchObject(attribution)
    expect((await audit('owner?roomId=unheard-of')).body.owners).toEqual([])
  })

  it('calls an erased reason erased, and does not show an erased value as a change', async () => {
    const steps = createRoomSteps(world)
    await createRoom('shared')
    await transfer('shared', { newOwner: 'ben' })
    await transfer('shared', { newOwner: 'leaving-host', reason: 'T-2' })
    await steps.destroy('shared').set('Prefer', 'wait=30').expect(200)
    await world.api('post', '/v1/erasures').send({ account: 'leaving-host', reason: 'T-3' }).expect(202)
    const listMarks = ({ items }) => items.filter(({ requestedBy }) => requestedBy?.id === agent.id).map((item) => item.reasonErased)

    const report = (await audit('report?roomId=shared')).text
    expect(report.match(/(?<=Reason: )[\w ]+/g)).toEqual(['none given', 'none given', 'erased', 'none given'])
    expect(report).toContain('<dt>Name</dt><dd><bdi>erased</bdi>')
    expect(listMarks(await steps.getOwners('shared'))).toEqual([undefined, true])
    expect(listMarks((await audit('owner-changes?roomId=shared')).body)).toEqual([true, undefined])
    expect(listMarks((await world.api('get', '/v1/operations?roomId=shared')).body)).toEqual([true, undefined])
    for (const path of ['owner-changes?roomId=shared', `activity?person=${agent.name}`]) {
      expect((await audit(`${path}&format=csv`)).text.match(/\[erased\]/g)).toHaveLength(1)
    }
    const evidence = join(world.directory, 'evidence.zip')
    const headers = { Authorization: `Bearer ${world.secret}` }
    await writeFile(evidence, await (await fetch(`${world.url}/v1/audit/evidence?roomId=shared`, { headers })).bytes())
    expect((await createAuditSteps(world).run(['verify', evidence])).stdout.match(/reason was erased/g)).toHaveLength(1)
    const destroy = (await steps.getHistory('shared')).find(({ type }) => type === 'RoomDestroyed')
    expect(destroy.erasedFields).toContain('roomName')
    expect(destroy.changes.filter(({ after }) => after === null)).toEqual([])
  })

  it('raises an anomaly for a change without a callback, but not for a command that changed nothing', async () => {
    const steps = createRoomSteps(world)
    const listAnomalies = async (roomId: string) => (await audit(`anomalies?roomId=${roomId}&routine=false`)).body.items
    await createRoom('unchanged')
    await createRoom('unreported')

    await transfer('unchanged', { newOwner: 'anna' })
    await steps.update('unchanged', { roomName: 'First' }).set('Prefer', 'wait=30').expect(200)
    await steps.setFaults({ drop: 1 })
    await transfer('unreported', { newOwner: 'ben' })
    await steps.setFaults()

    await eventually(
      () => listAnomalies('unreported'),
      (items) => items.some(({ kind }) => kind === 'confirmed-by-reconciliation'),
    )
    expect(await listAnomalies('unchanged')).toEqual([])
    expect((await world.api('get', '/v1/rooms?roomId=unchanged')).body.items[0].flags).toEqual([])
  })
})
