import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it, vi } from 'vitest'
import { createMemoryStore } from '../../../store/test/support/memory-store.js'
import { CoverageLog } from '../../src/coverage/coverage-log.js'
import { simulate } from './simulate-instances.js'

it('keeps the start of a gap across restarts if a crash left DATA_DIR behind the last heartbeat', async () => {
  const { start, pass } = simulate()
  const crashed = await start()
  const file = join(crashed.dataDir, 'instance.json')
  const contentBeforeHeartbeat = readFileSync(file)
  await pass(50)
  crashed.crash()
  writeFileSync(file, contentBeforeHeartbeat)
  await pass(10)
  const restarted = await start()
  expect(await restarted.listGaps()).toEqual([['not-running', 48, 60]])

  await pass(50)
  await restarted.stop()

  expect(await (await start()).listGaps()).toEqual([['not-running', 48, 60]])
})

describe('a crash that follows a small correction of the clock', () => {
  const crashAfterCorrection = async ({ start, pass, clock }: ReturnType<typeof simulate>) => {
    const crashed = await start()
    await pass(100)
    clock.error = -40
    await pass(10)
    await crashed.tracker.save()
    crashed.crash()
    await pass(20)
  }

  it('leaves a gap at once, and after another restart', async () => {
    const simulation = simulate()
    await crashAfterCorrection(simulation)

    const restarted = await simulation.start()
    expect(await restarted.listGaps()).toEqual([['not-running', 68, 90]])

    await simulation.pass(50)
    await restarted.stop()
    expect(await (await simulation.start()).listGaps()).toEqual([['not-running', 68, 90]])
  })

  it('is not taken for a restore if the first report fails halfway', async () => {
    const store = createMemoryStore()
    const simulation = simulate(store)
    await crashAfterCorrection(simulation)
    const { append } = store
    vi.spyOn(store, 'append').mockImplementationOnce(append).mockRejectedValueOnce(new Error('The disk is full'))

    const restarted = await simulation.start()
    await simulation.pass(50)

    expect(await restarted.listGaps()).toEqual([['not-running', 68, 90]])
  })
})

it("knows that a snapshot lacks a run's later reports, even if a start elsewhere has closed that run", async () => {
  const snapshot = createMemoryStore()
  const { start, pass } = simulate(snapshot)
  const original = await start()
  await pass(100)
  const laterReport = { id: original.coverage.runs[0]!.id, until: original.coverage.runs[0]!.until + 60_000 }
  const { lastReport } = original.tracker.takeSnapshot()
  original.crash()
  await pass(100)
  await (await start()).stop()

  const log = new CoverageLog(snapshot, Date.now)
  await log.refresh()

  expect([log.hasReport(lastReport!), log.hasReport(laterReport)]).toEqual([true, false])
})
