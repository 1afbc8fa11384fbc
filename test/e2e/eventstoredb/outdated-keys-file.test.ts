import { randomBytes } from 'node:crypto'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { buildKeyEntry } from '../../support/service/keys-file.js'
import { createWorld } from '../../support/service/world.js'

it("keeps a key's consumers if another instance starts with a keys file that lacks the key", async () => {
  const settings = { EVENT_STORE_PREFIX: randomBytes(6).toString('hex'), RECONCILE_RATE: '0' }
  const first = await createWorld(settings, {}, 'eventstoredb')
  onTestFinished(() => first.close())
  const file = join(first.directory, 'newer-keys.json')
  await writeFile(file, JSON.stringify([buildKeyEntry('analytics', ['events:read'])]))
  await first.restart({ API_KEYS_FILE: file })
  const call = (method: 'get' | 'put') => first.anonymous[method]('/v1/consumers/daily').set('Authorization', 'Bearer analytics')
  await call('put').send({ from: 'start' }).expect(201)

  const second = await createWorld({ ...settings, EVENT_STORE_URL: first.store.url })
  await second.close()

  expect((await call('get')).status).toBe(200)
})
