import { expect, it } from 'vitest'
import { openErasureFixture } from '../../../../../test/support/fixtures/erasure-fixture.js'
import { runRetention } from '../../../../../test/support/fixtures/rewrite-fixture.js'
import { resolveCallbackCursor, toCallbackCursor } from '../../../src/deliveries/forwarding/callback-source.js'

it('finds the callback of a cursor after its room has moved, even if the room ID is used again', async () => {
  const fixture = await openErasureFixture()
  await fixture.recordLife('hall', 'ann')
  const last = (await fixture.events()).at(-1)!
  const resolve = () =>
    resolveCallbackCursor({ store: fixture.store, prefixes: ['room-'], since: async () => ({ position: -1n }) }, toCallbackCursor(last))
  await runRetention(fixture, ['hall'])
  expect(await resolve()).toBe(last.position)
  await fixture.recordLife('hall', 'ben')
  expect(await resolve()).toBe(last.position)
})
