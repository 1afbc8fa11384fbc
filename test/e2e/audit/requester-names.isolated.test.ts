import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { startIssuer } from '../../../libs/platform/test/support/issuer.js'
import { createAuditSteps } from '../../support/steps/audit-steps.js'
import { findFilesContaining } from '../../support/checks/file-search.js'
import { allScopes } from '../../support/service/keys-file.js'
import { createRoomSteps } from '../../support/steps/room-steps.js'
import { createWorld, eventually, type World } from '../../support/service/world.js'

describe('the name of a person who signed in with OIDC', () => {
  let world: World
  let issuer: Awaited<ReturnType<typeof startIssuer>>
  beforeAll(async () => {
    issuer = await startIssuer()
    world = await createWorld({ OIDC_ISSUER: issuer.url, OIDC_AUDIENCE: 'room-ledger' })
  })
  afterAll(async () => {
    await world.close()
    await issuer.close()
  })

  /** Creates a room and transfers it as the person. Returns a function that sends more requests as that person. */
  const transferAs = async (roomId: string, sub: string, name: string) => {
    const token = await issuer.token({ sub, name, permissions: allScopes.join(' '), exp: Date.now() / 1000 + 3_600 })
    const send: World['api'] = (method, path) => world.anonymous[method](path).set('Authorization', `Bearer ${token}`)
    await createRoomSteps(world).prepare('change-owner', roomId)
    await send('put', `/v1/rooms/${roomId}/owner`).send({ newOwner: 'ben', reason: 'T-1' }).set('Prefer', 'wait=10').expect(200)
    return send
  }
  const download = (path: string) => fetch(world.url + path, { headers: { Authorization: `Bearer ${world.secret}` } })
  const read = async (path: string) => (await download(path)).text()
  const verifyEvidence = async (roomId: string) => {
    const file = join(world.directory, 'evidence.zip')
    await writeFile(file, await (await download(`/v1/audit/evidence?roomId=${roomId}&content=owner-changes`)).bytes())
    const { stdout } = await createAuditSteps(world).run(['verify', file])
    await writeFile(file, '')
    return stdout
  }

  it.each([
    ['ID', 'f3a1c9e2-0001', 'maya@example.org', 'f3a1c9e2-0001'],
    ['name', 'f3a1c9e2-0002', 'noah@example.org', 'noah@example.org'],
    ['short name', 'f3a1c9e2-0003', '李雷', '李雷'],
  ])('appears beside the ID until the %s is erased', async (_, id, name, account) => {
    const roomId = `show${id.at(-1)}`
    const send = await transferAs(roomId, id, name)
    await send('put', `/v1/consumers/${roomId}`).send({ from: 'start' }).expect(201)
    await send('post', '/v1/erasures').send({ account: 'someone-else', reason: 'T-2' }).expect(202)
    const paths = [
      ...['owners', 'history', 'operations'].map((view) => `/v1/rooms/${roomId}/${view}`),
      ...['owner-changes', 'audit/report', 'events'].map((view) => `/v1/${view}?roomId=${roomId}`),
      ...['activity?person', 'access-log?by', 'operations?requestedBy'].map((search) => `/v1/audit/${search}=${encodeURIComponent(name)}`),
      `/v1/search?q=${encodeURIComponent(name.slice(0, -1))}`,
      `/v1/audit/export?subject=${encodeURIComponent(id)}`,
      '/v1/audit/export',
      '/v1/consumers',
      '/v1/erasures',
    ]
    const listPathsWithName = async () =>
      (await Array.fromAsync(paths, async (path) => ((await read(path)).includes(name) ? [path] : []))).flat()
    expect(await listPathsWithName()).toEqual(paths)
    expect(await verifyEvidence(roomId)).toContain(`${name} (${id})`)

    const { body: erasure } = await send('post', '/v1/erasures').send({ account, reason: 'T-3' }).expect(202)

    expect(erasure.rooms).toBe(1)
    expect(JSON.stringify(erasure)).not.toContain(name)
    expect(await listPathsWithName()).toEqual([])
    const { requestedBy, reason, to } = (await createRoomSteps(world).getOwners(roomId)).items.at(-1)
    expect([requestedBy, reason, to]).toEqual([{ kind: 'oidc', id }, 'T-1', 'ben'])
    expect(await verifyEvidence(roomId)).toMatch(new RegExp(`Verified[^]*Credential ${id}`))
    await eventually(
      async () => (await world.api('get', `/v1/erasures/${erasure.erasureId}`)).body,
      ({ status }) => status === 'done',
    )
    expect(findFilesContaining(world.directory, name)).toEqual([])
  })

  it('stays if a similar name is erased, and under a legal hold on the ID', async () => {
    await transferAs('kept', 'f3a1c9e2-0004', 'jo.ida@example.org')
    await world.api('post', '/v1/erasures').send({ account: 'ida@example.org', reason: 'T-4' }).expect(202)
    await world.api('post', '/v1/legal-holds').send({ account: 'f3a1c9e2-0004', reason: 'T-5' }).expect(201)
    await world.api('post', '/v1/erasures').send({ account: 'jo.ida@example.org', reason: 'T-6' }).expect(409)
    expect(await read('/v1/rooms/kept/owners')).toContain('jo.ida@example.org')
  })

  it('stays text if it contains a formula or markup', async () => {
    const send = await transferAs('marked', 'f3a1c9e2-0005', '=1+1<img src=x>')
    const report = await send('get', '/v1/audit/report?roomId=marked').expect(200)
    expect([report.text.includes('<img'), report.text.includes('&lt;img')]).toEqual([false, true])
    for (const list of ['owner-changes?', 'operations?', 'access-log?', 'export?', 'activity?person=f3a1c9e2-0005&']) {
      expect(await read(`/v1/audit/${list}format=csv`)).toMatch(/,"?'=1\+1<img src=x>/)
    }
  })
})
