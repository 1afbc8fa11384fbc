import { expect, it } from 'vitest'
import { runOnKurrentEngine } from './kurrent-engine.js'

/** Creates a fake of Kurrent's package, whose engine handles each event with `feed`. */
const createFakePackage = (feed: string, setupCode = ''): string =>
  `data:text/javascript,${encodeURIComponent(`
    export const createProjection = (source) => ({
      test: () => {
        ${setupCode}
        return { feed: (event) => (${feed}), getState: () => ({ n: 1 }), dispose: () => undefined }
      },
    })`)}`
const event = { id: '0b0c6c1e-5b0e-4c52-9d7c-0f3c0f6f0001', type: 'Happened', data: {}, metadata: {} }
const input = { source: 'text', streams: [{ name: 'room-1', events: [event] }] }

it('the Kurrent engine runner reports why the engine is unavailable when its package is missing', async () => {
  expect(await runOnKurrentEngine(input, 'no-such-package')).toEqual({ why: expect.stringContaining('no-such-package') as string })
})

it('the Kurrent engine runner treats an engine that fails to load as unavailable, even without an error message', async () => {
  const unloadablePackage = createFakePackage('{}', "throw new Error('GLIBC_2.38 not found')")
  expect(await runOnKurrentEngine(input, unloadablePackage)).toEqual({ why: 'GLIBC_2.38 not found' })
  expect(await runOnKurrentEngine(input, createFakePackage('{}', "throw new Error('')"))).toEqual({
    why: 'no output, exit code 3',
  })
})

it('the Kurrent engine runner throws when the engine rejects the projection source', async () => {
  const rejectingPackage = createFakePackage('{}', "if (source === 'text') throw new Error('Unexpected token')")
  await expect(runOnKurrentEngine(input, rejectingPackage)).rejects.toThrow('Unexpected token')
})

it('the Kurrent engine runner throws when the engine fails on an event or exits without output', async () => {
  await expect(runOnKurrentEngine(input, createFakePackage("(() => { throw new Error('bang') })()"))).rejects.toThrow('bang')
  await expect(runOnKurrentEngine(input, createFakePackage('process.exit(7)'))).rejects.toThrow('exited with code 7: no output')
})

it('the Kurrent engine runner reports events that the engine skipped', async () => {
  const createSkippingPackage = (reason: string) => createFakePackage(`{ status: 'skipped', reason: '${reason}' }`)
  await expect(runOnKurrentEngine(input, createSkippingPackage('wrong-stream'))).rejects.toThrow(
    '0@room-1 (Happened) was skipped: wrong-stream',
  )
  expect(await runOnKurrentEngine(input, createSkippingPackage('unhandled'))).toMatchObject({ unhandled: ['Happened'] })
})

it("the Kurrent engine runner returns the engine's output for the processed events", async () => {
  const workingPackage = createFakePackage(
    "{ status: 'processed', emitted: [{ streamId: 'out', eventType: 'Said', data: { of: event.streamId } }] }",
  )
  expect(await runOnKurrentEngine(input, workingPackage)).toEqual({
    emitted: { out: [{ type: 'Said', data: { of: 'room-1' } }] },
    states: { 'room-1': { n: 1 } },
    unhandled: [],
  })
})
