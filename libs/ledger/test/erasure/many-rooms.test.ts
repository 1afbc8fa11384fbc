import { expect, it } from 'vitest'
import type { EventStore } from '#store'
import { openErasureFixture } from '../../../../test/support/fixtures/erasure-fixture.js'
import { beforeAppendTo, createInstance, request } from '../../../../test/support/fixtures/rewrite-fixture.js'
import { createStepCounter } from './step-counter.js'

const roomCount = 100

it('reads only a few rooms in each turn of the event loop, in an erasure and in its resumption', async () => {
  const fixture = await openErasureFixture()
  const { account } = fixture
  await Promise.all(Array.from({ length: roomCount }, (_, index) => fixture.recordLife(`${account}-${index}`, account)))
  await fixture.append('auditAccess', 'AuditAccessed', { route: '/v1/accounts/{account}', path: `/v1/accounts/${account}` })
  const { countStep, stepsPerTurn } = createStepCounter()
  const readStream: EventStore['raw']['readStream'] = (...args) => (countStep(), fixture.store.raw.readStream(...args))
  const store = { ...fixture.store, raw: { ...fixture.store.raw, readStream } }
  // The resumption finds every room rewritten and recorded, so no write makes it wait.
  const crashingStore = beforeAppendTo(store, 'erasures', () => Promise.reject(new Error('Crashed')))

  await expect(createInstance(fixture, crashingStore).erasures.erase({ account, ...request })).rejects.toThrow('Crashed')
  const { erasures } = createInstance(fixture, store)
  await erasures.resume()
  await erasures.waitForCompaction()

  expect(await erasures.list()).toMatchObject([{ status: 'done', rooms: roomCount }])
  expect(Math.max(...stepsPerTurn)).toBeLessThan(roomCount / 2)
})
