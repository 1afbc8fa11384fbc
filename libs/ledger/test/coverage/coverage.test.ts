import { statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import * as fc from 'fast-check'
import { describe, expect, it, vi } from 'vitest'
import type { EventStore } from '#store'
import { openSqliteEventStore } from '#store/sqlite'
import { createMemoryStore } from '../../../store/test/support/memory-store.js'
import { CoverageLog } from '../../src/coverage/coverage-log.js'
import { confirmInboxesOffline, hasSilentInstance } from '../../src/coverage/index.js'
import { markRestored } from '../../src/common/history-marks.js'
import { withRawView } from '../../../../test/support/fixtures/raw-view.js'
import { createDirectory, simulate } from './simulate-instances.js'

const day = 86_400
const createSharedStore = (): EventStore => ({ ...createMemoryStore(), isShared: true })

describe('the gaps', () => {
  it('include no restore if two instances take each other for gone at the moment at which both report again', async () => {
    const { start, pass, clock } = simulate(createSharedStore())
    const [a, b] = [await start('a'), await start('b')]
    await pass(10)
    clock.error = 2 * day
    await Promise.all([a.coverage.sync(), b.coverage.sync()])
    await pass(10)

    expect(await a.listGaps()).toEqual([])
  })

  it('contain every crash and every moment without an instance, and begin at most a minute early', async () => {
    const step = fc.record({ name: fc.constantFrom('a', 'b'), crashes: fc.boolean(), seconds: fc.integer({ min: 1, max: 200 }) })
    const property = fc.property(fc.array(step, { minLength: 2, maxLength: 12 }), async (steps) => {
      const { start, pass } = simulate(createSharedStore())
      const instances = new Map<string, Awaited<ReturnType<typeof start>>>()
      const isDown: boolean[] = []
      const isUnsure: boolean[] = []
      const crashTimes: number[] = []
      const crashTimesOfAbsent = new Map<string, number>()
      for (const { name, crashes, seconds } of steps) {
        const instance = instances.get(name)
        if (instance) {
          await (crashes ? instance.crash() : instance.stop())
          instances.delete(name)
          if (crashes) {
            crashTimes.push(isDown.length)
            crashTimesOfAbsent.set(name, isDown.length)
          }
        } else {
          crashTimesOfAbsent.delete(name)
          instances.set(name, await start(name))
        }
        isDown.push(...Array(seconds).fill(instances.size === 0))
        const unsureSeconds = instances.size === 0 ? seconds : Math.max(...crashTimesOfAbsent.values()) + 70 - isUnsure.length
        isUnsure.push(...Array.from({ length: seconds }, (_, second) => second < unsureSeconds))
        await pass(seconds)
      }
      const [reader] = [instances.get('a') ?? (await start('a')), instances.get('b') ?? (await start('b'))]
      await pass(1)

      const gaps = await reader.listGaps()
      const isInGap = (second: number) => gaps.some(([, from, to]) => from <= second && second < to)
      expect(crashTimes.filter((second) => !isInGap(second))).toEqual([])
      expect(isDown.findIndex((wasDown, second) => wasDown && !isInGap(second))).toBe(-1)
      expect(isDown.findIndex((_, second) => isInGap(second) && !isUnsure.slice(second, second + 60).includes(true))).toBe(-1)
    })
    await fc.assert(property, { seed: 18, numRuns: 40 })
  })

  it.each(['stop', 'crash'])('leave out a %s together with the built-in sandbox', async (end) => {
    const { start, pass } = simulate()
    const first = await start('a', true)
    await pass(100)
    await first[end]()
    await pass(1_800)
    expect(await (await start('a', true)).listGaps()).toEqual([])
  })

  it('include the time for which the process was paused', async () => {
    const { start, pass, clock } = simulate()
    const instance = await start()
    await pass(100)
    clock.seconds += 89
    await pass(1)
    expect(await instance.listGaps()).toEqual([['not-running', 98, 190]])
  })

  it.each([-700 * day, 700 * day])('are not hidden by a clock that was off by %i s at startup', async (error) => {
    const { start, pass, clock } = simulate()
    const first = await start()
    await pass(100)
    await first.stop()
    await pass(100)
    clock.error = error
    const second = await start()
    await pass(10)
    clock.error = 0
    await pass(10)
    expect(await second.listGaps()).toEqual([['not-running', 100, 200]])
  })

  it('are derived from the store alone if the instance file is damaged', async () => {
    const { start, pass } = simulate()
    const first = await start()
    await pass(120)
    first.crash()
    writeFileSync(join(first.dataDir, 'instance.json'), '{"runs":7}')
    await pass(10)
    expect(await (await start()).listGaps()).toEqual([['not-running', 98, 130]])
  })
})

describe('a restore whose backup has the last report', () => {
  it.each(['a', 'new'])('is a gap once, if the service starts with the data directory "%s"', async (name) => {
    const store = createMemoryStore()
    const { start, pass, timestamp } = simulate(store)
    const first = await start()
    await pass(120)
    first.crash()
    await markRestored(store, timestamp)
    await pass(10)
    const second = await start(name)
    await pass(100)
    await second.stop()

    expect(await (await start(name)).listGaps()).toEqual([
      ['restored', 40, 120],
      ['not-running', 120, 130],
    ])
  })

  it('is a gap if the server was restored under a running instance', async () => {
    const logReplacements = { count: 0, check: async () => undefined }
    const { start, pass } = simulate({ ...createSharedStore(), logReplacements })
    const instance = await start()
    await pass(120)
    logReplacements.count += 1
    await pass(100)
    expect(await instance.listGaps()).toEqual([['restored', 40, 130]])
  })
})

describe('a silent instance', () => {
  it('leaves a gap from its oldest waiting callback, which ends after 24 hours and disappears when it returns', async () => {
    const { start, pass, clock } = simulate(createSharedStore())
    const [a, b] = [await start('a'), await start('b')]
    await pass(100)
    b.addBacklog()
    await pass(20)
    await b.stop()
    expect(await a.listGaps()).toEqual([['instance-silent', 100, Infinity]])
    expect(await a.coverage.listSilentInstances()).toHaveLength(1)

    clock.error = day
    await pass(10)
    expect(await a.listGaps()).toEqual([['instance-silent', 100, 120 + day]])
    expect(await a.coverage.listSilentInstances()).toEqual([])

    await start('b')
    expect(await a.listGaps()).toEqual([])
  })

  it.each([
    [20, 120],
    [600, 170],
  ])('leaves a gap for the callbacks that its crash lost, if it returns after %i s', async (seconds, end) => {
    const { start, pass } = simulate(createSharedStore())
    const [a, b] = [await start('a'), await start('b')]
    await pass(100)
    b.crash()
    await pass(seconds)

    const returned = await start('b')
    await pass(10)

    expect(await a.listGaps()).toEqual([['instance-silent', 98, end]])
    expect(await returned.listGaps()).toEqual(await a.listGaps())
    expect(a.coverage.silentInstances).toEqual([])
  })

  it.each([35, 50, 110])('is told from one whose clock is %i s behind', async (clockLag) => {
    const { start, pass } = simulate(createSharedStore())
    const [a, b] = [await start('a'), await start('b', false, clockLag)]
    for (let second = 0; second < 150; second += 1) {
      await pass(1)
      expect([await a.listGaps(), a.coverage.silentInstances]).toEqual([[], []])
    }

    b.crash()
    await pass(70)
    expect(await a.listGaps()).toEqual([['instance-silent', 150 - clockLag, Infinity]])
  })

  it('is reported to a command, unless the command uses its data directory', async () => {
    const store = createSharedStore()
    const instance = await simulate(store).start()
    instance.addBacklog()
    await instance.stop()
    const inspect = (dataDir: string) => Promise.all([hasSilentInstance(store, dataDir), confirmInboxesOffline(store, dataDir)])

    expect(await inspect(createDirectory())).toEqual([true, [expect.objectContaining({ id: expect.any(String) })]])
    expect(await inspect(instance.dataDir)).toEqual([false, []])
  })

  it('is noticed within seconds by the instance that replaces it', async () => {
    const { start, pass } = simulate(createSharedStore())
    const a = await start('a')
    await pass(55)
    a.crash()
    await pass(5)
    const b = await start('b')
    await pass(5)
    expect(await b.listGaps()).toEqual([
      ['not-running', 48, 60],
      ['instance-silent', 50, Infinity],
    ])
  })
})

describe('the cost', () => {
  it('is under 1 MB for an idle day, and the next startup reads only the last heartbeat', async () => {
    const path = join(createDirectory(), 'ledger.db')
    const store = withRawView(await openSqliteEventStore(path))
    let eventsRead = 0
    const { start, pass } = simulate(
      withRawView({
        ...store,
        async *readStream(...args) {
          for await (const event of store.readStream(...args)) {
            eventsRead += 1
            yield event
          }
        },
      }),
    )
    const instance = await start()
    await pass(day)
    instance.crash()

    eventsRead = 0
    expect(await (await start()).listGaps()).toEqual([['not-running', day - 2, day]])

    expect(eventsRead).toBeLessThan(10)
    await store.close()
    expect(statSync(path).size).toBeLessThan(1_000_000)
  })

  it('of a query includes no read and no derivation after a thousand restarts', async () => {
    const store = createMemoryStore()
    const { start, pass } = simulate(store)
    // Most restarts are only written to the store, because performing them all takes many seconds.
    const log = new CoverageLog(store, Date.now)
    for (let startedAt = 0; startedAt < 980_000; startedAt += 1_000) {
      await log.recordRun({ id: `${startedAt}`, instance: 'old', host: 'old', startedAt, until: startedAt + 1, cleanStop: true, seen: -1 })
    }
    for (let restart = 0; restart < 20; restart += 1) {
      const instance = await start()
      await pass(5)
      await instance.stop()
      await pass(5)
    }
    const { coverage, dataDir } = await start()
    const allGaps = coverage.findGaps({ from: -Infinity, to: Infinity })
    const readStream = vi.spyOn(store, 'readStream')

    await pass(10)
    await coverage.read()

    expect(allGaps).toHaveLength(1_000)
    expect(coverage.findGaps(allGaps[500]!)[0]).toBe(allGaps[500])
    expect(readStream).not.toHaveBeenCalled()
    expect(statSync(join(dataDir, 'instance.json')).size).toBeLessThan(1_000)
  })
})
