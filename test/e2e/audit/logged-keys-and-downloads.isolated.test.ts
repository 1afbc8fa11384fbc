import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { buildKeyEntry } from '../../support/service/keys-file.js'
import { buildCreateCallback, buildDestroyCallback, sendCallbacks } from '../../support/steps/on-air-steps.js'
import { createWorld, eventually, type World } from '../../support/service/world.js'

let world: World
beforeAll(async () => {
  world = await createWorld()
})
afterAll(() => world.close())

const listEntries = async (query: string) =>
  (await world.api('get', `/v1/audit/access-log?${query}`).expect(200)).body.items.map(({ call, filter }) => [call, filter]).toReversed()
const erase = (account: string, mentions: string) =>
  world.api('post', '/v1/erasures').send({ account, mentions, reason: 'T-1' }).expect(202)

it('logs CSV downloads of broadcasts and their summaries, but not the JSON that pages read', async () => {
  const start = Date.now() - 60_000
  await sendCallbacks(
    world,
    buildCreateCallback('a', 'ida', start),
    buildCreateCallback('b', 'ann', start),
    buildDestroyCallback('b', start + 1),
  )
  for (const query of ['?', '/summary?', '?format=csv&roomId=a&roomId=b', '/summary?format=csv&by=owner-day&owner=ida&owner=ann']) {
    await world.reader('get', `/v1/broadcasts${query}`).expect(200)
  }
  await erase('ann', 'keep')
  await world.reader('get', '/v1/broadcasts/summary?format=csv&by=owner&owner=ann&owner=ann').expect(200)

  expect(await listEntries('by=reader')).toEqual([
    ['GET /v1/broadcasts', { format: 'csv', roomId: 'a', 'roomId[1]': 'b' }],
    ['GET /v1/broadcasts/summary', { format: 'csv', by: 'owner-day', owner: 'ida', 'owner[1]': 'erased:1' }],
    ['GET /v1/broadcasts/summary', { format: 'csv', by: 'owner', owner: '[unknown]', 'owner[1]': '[unknown]' }],
  ])
  expect(await listEntries('by=reader&roomId=b')).toHaveLength(1)
})

it('logs each key that was found, added, changed, or removed, also while the service was stopped', async () => {
  const file = join(world.directory, 'keys.json')
  const [all, reader] = JSON.parse(readFileSync(file, 'utf8'))
  const name = 'maya@example.org'
  writeFileSync(file, JSON.stringify([all, reader, buildKeyEntry('the first secret', ['admin'], name)]))
  await eventually(
    () => listEntries('by=room-ledger'),
    ({ length }) => length === 3,
  )
  await world.restart({}, () => writeFileSync(file, JSON.stringify([buildKeyEntry('the second secret', ['admin'], name), all])))
  await erase(name, 'replace')
  await world.restart()

  expect(await listEntries('by=room-ledger')).toEqual([
    ['FOUND /v1/keys', { name: 'all', scopes: all.scopes.join(), mayActFor: 'true' }],
    ['FOUND /v1/keys', { name: 'reader', scopes: 'rooms:read', mayActFor: 'false' }],
    ['ADDED /v1/keys', { name, scopes: 'admin', mayActFor: 'false' }],
    ['REMOVED /v1/keys', { name: 'reader', scopes: 'rooms:read', mayActFor: 'false' }],
    ['CHANGED /v1/keys', { name, scopes: 'admin', mayActFor: 'false', rotated: 'true' }],
  ])
})
