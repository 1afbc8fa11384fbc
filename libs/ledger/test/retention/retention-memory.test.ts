import { setImmediate as yieldToEventLoop } from 'node:timers/promises'
import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { expect, it } from 'vitest'
import type { RecordedEvent } from '#store'
import { expectErasuresRecorded, openErasureFixture } from '../../../../test/support/fixtures/erasure-fixture.js'
import { appendDrafts, runRetention, type EventDraft } from '../../../../test/support/fixtures/rewrite-fixture.js'

const eventCount = 20

it('does not keep expired callbacks in memory while it collects a batch', async () => {
  setFlagsFromString('--expose-gc')
  const collectGarbage = runInNewContext('gc') as () => void
  const fixture = await openErasureFixture()
  const stream = `callbackKept-Gift${fixture.uniqueSuffix}`
  await appendDrafts(
    fixture.store,
    stream,
    Array.from({ length: eventCount }, (): EventDraft => ['CallbackKept', { command: 'Gift' }, 0]),
  )
  let retainedCount: number | undefined
  async function* readOldEvents({ types }: { readonly types: readonly string[] }): AsyncGenerator<RecordedEvent> {
    const references: WeakRef<RecordedEvent>[] = []
    for await (const event of types.includes('CallbackKept') ? fixture.store.readStream(stream) : []) {
      const copy = { ...event }
      references.push(new WeakRef(copy))
      yield copy
    }
    // A weak reference keeps its target until the current task ends.
    await yieldToEventLoop()
    collectGarbage()
    retainedCount = references.filter((reference) => reference.deref()).length
  }

  await runRetention(fixture, [], { readOldEvents })

  // Suspended generators can still refer to their last events.
  expect(retainedCount).toBeLessThan(eventCount / 2)
  expectErasuresRecorded(await fixture.events(), eventCount)
})
