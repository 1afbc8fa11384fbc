import { afterAll, beforeAll, expect, it } from 'vitest'
import { createWorld, type World } from '../../support/service/world.js'

let world: World
beforeAll(async () => void (world = await createWorld()))
afterAll(() => world.close())

it.each([
  ['patch', '/v1/rooms/hall', { roomName: '长'.repeat(34) }, { roomName: [{ code: 'maxBytes', limit: 100 }] }],
  ['patch', '/v1/rooms/hall', { maxMemberCount: 0 }, { maxMemberCount: [{ code: 'min', limit: 1 }] }],
  ['patch', '/v1/rooms/hall', { category: [1, 2, 3, 4] }, { category: [{ code: 'arrayMaxSize', limit: 3 }] }],
  ['put', '/v1/rooms/hall/owner', {}, { newOwner: [{ code: 'required' }] }],
  ['post', '/v1/legal-holds', { roomId: 'hall', reason: '  ' }, { reason: [{ code: 'isNotBlank' }] }],
  ['post', '/v1/erasures', { account: 'erased:1', reason: 'Again' }, { account: [{ code: 'isPlaceholder' }] }],
] as const)('names the rule that %s %s breaks with %j', async (method, path, body, violations) => {
  expect((await world.api(method, path).send(body).expect(400)).body.violations).toEqual(violations)
})
