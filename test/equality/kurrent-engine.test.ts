import { expect, it } from 'vitest'
import { runOnKurrentEngine } from './kurrent-engine.js'

/** Creates a fake of Kurrent's package, whose engine handles each event with `feed`. */
const standIn = (feed: string, refuse = ''): string =>
  `data:text/javascript,${encodeURIComponent(`
    export const createProjection = (source) => ({
      test: () => {
        ${refuse}
        return { feed: (event) => (${feed}), getState: () => ({ n: 1 }), dispose: () => undefined }
      },
    })`)}`
const event = { id: '0b0c6c1e-5b0e-4c52-9d7c-0f3c0f6f0001', type: 'Happened', data: {}, metadata: {} }
const question = { source: 'text', streams: [{ name: 'room-1', events: [event] }] }

it('the Kurrent engine runner reports why the engine is unavailable when its package is missing', async () => {
  expect(await runOnKurrentEngine(question, 'no-such-package')).toEqual({ why: expect.stringContaining('no-such-package') as string })
})

it('the Kurrent engine runner treats an engine that fails to load as unavailable, even without an error message', async () => {
  const unloadable = standIn('{}', "throw new Error('GLIBC_2.38 not found')")
  expect(await runOnKurrentEngine(question, unloadable)).toEqual({ why: 'GLIBC_2.38 not found' })
  expect(await runOnKurrentEngine(question, standIn('{}', "throw new Error('')"))).toEqual({
    why: 'it said nothing, and ended with 3',
  })
})

it('the Kurrent engine runner throws when the engine rejects the projection source', async () => {
  const refusing = standIn('{}', "if (source === 'text') throw new Error('Unexpected token')")
  await expect(runOnKurrentEngine(question, refusing)).rejects.toThrow('Unexpected token')
})

it('the Kurrent engine runner throws when the engine fails on an event or exits without output', async () => {
  await expect(runOnKurrentEngine(question, standIn("(() => { throw new Error('bang') })()"))).rejects.toThrow('bang')
  await expect(runOnKurrentEngine(question, standIn('process.exit(7)'))).rejects.toThrow('ended with 7: it said nothing')
})

it('the Kurrent engine runner reports events that the engine skipped', async () => {
  const skipping = (reason: string) => standIn(`{ status: 'skipped', reason: '${reason}' }`)
  await expect(runOnKurrentEngine(question, skipping('wrong-stream'))).rejects.toThrow('0@room-1 (Happened) was skipped: wrong-stream')
  expect(await runOnKurrentEngine(question, skipping('unhandled'))).toMatchObject({ unhandled: ['Happened'] })
})

it("the Kurrent engine runner returns the engine's output for the processed events", async () => {
  const processing = standIn("{ status: 'processed', emitted: [{ streamId: 'out', eventType: 'Said', data: { of: event.streamId } }] }")
  expect(await runOnKurrentEngine(question, processing)).toEqual({
    emitted: { out: [{ type: 'Said', data: { of: 'room-1' } }] },
    states: { 'room-1': { n: 1 } },
    unhandled: [],
  })
})
