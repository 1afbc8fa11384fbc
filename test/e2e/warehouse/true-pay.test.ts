import { isDeepStrictEqual } from 'node:util'
import { parse } from 'csv-parse/sync'
import * as fc from 'fast-check'
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest'
import { VendorClock } from '#live-engine'
import { GracePeriod } from '../../../libs/ledger/src/reconciliation/grace-period.js'
import { imitateReboot } from '../../support/faults/machine-uptime.js'
import { sendCallbacks } from '../../support/steps/on-air-steps.js'
import { Evening, eveningSteps, startEveningVendor } from '../../support/fixtures/pay-evening.js'
import { startPostgres } from '../../support/servers/postgres.js'
import { testSeed } from '../../support/runner/random-cases.js'
import { withRequiredPrograms } from '../../support/runner/required-programs.js'
import { openWarehouse, readPayStatement } from '../../support/checks/warehouse.js'
import { createWorld, eventually } from '../../support/service/world.js'

const day = '2026-11-10'
const stepSeconds = 600
const minimums = [0, 1800]
const warningColumns = ['uncertain', 'withOnAirWarnings', 'withGaps', 'withoutOnAir', 'withoutStatistics']
const pass = (seconds) => vi.setSystemTime(Date.now() + seconds * 1000)

/**
 * Freezes one clock for the service and the vendor, until the test ends. The service gets no samples of the vendor's time: its estimate runs
 * on the monotonic clock, so after each `pass`, it would be behind until the next response, and would misdate a loss.
 */
const freezeSharedClock = () => {
  vi.useFakeTimers({ toFake: ['Date'], now: Date.parse(`${day}T12:00:00Z`) })
  const spies = ['noteResponse', 'noteCallback'].map((method) => vi.spyOn(VendorClock.prototype, method).mockReturnValue(undefined))
  onTestFinished(() => {
    spies.forEach((spy) => spy.mockRestore())
    vi.useRealTimers()
  })
}

/**
 * A whole show, or a co-host's whole turn, leaves no trace if it falls into the reboot. Only the statement's coverage gap tells. The pay
 * guide lists these losses, and two that this evening's later steps reveal: a last recovery, and a last report of going offline.
 */
const tracelessLosses = [
  { person: 'anna', steps: ['anna opens the first show', 'anna ends the first show'] },
  { person: 'ben', steps: ['ben joins as a co-host', 'anna ends the first show'] },
  { person: 'carla', steps: ['carla joins as a co-host', 'carla ends the second show'] },
  // The vendor does not list a private room, so no check sees its seats if its create was lost too.
  { person: 'ben', steps: ['anna opens the first show', 'ben joins as a co-host'], needsPrivateRoom: true },
  { person: 'anna', steps: ['anna opens the second show', 'anna transfers the room'], needsPrivateRoom: true },
]
const leavesNoTrace = ({ person, lostSteps, isPublic }) =>
  tracelessLosses.some(
    (loss) => loss.person === person && !(loss.needsPrivateRoom && isPublic) && loss.steps.every((step) => lostSteps.includes(step)),
  )

withRequiredPrograms(['psql', 'initdb', 'postgres'], 'the true pay', () => {
  let postgres
  beforeAll(async () => void (postgres = await startPostgres()))
  afterAll(() => postgres.close())

  const startLedger = async (engine, evenings, RECONCILE_RATE = '100') => {
    freezeSharedClock()
    const vendor = await startEveningVendor(evenings)
    onTestFinished(vendor.close)
    vendor.setPaused(true)
    const settings = { LIVE_BASE_URL: vendor.url, LIVE_RECORD_ON_AIR: 'true', CONFIRMATION_TIMEOUT_MS: '100', RECONCILE_RATE }
    // The statement covers the whole ledger, so it needs its own part of a shared server.
    const prefix = engine === 'sqlite' ? {} : { EVENT_STORE_PREFIX: `pay${crypto.randomUUID().slice(0, 8)}` }
    const world = await createWorld({ ...settings, ...prefix }, {}, engine)
    onTestFinished(() => world.close())
    const addFinding = vi.spyOn(GracePeriod.prototype, 'add')
    onTestFinished(() => addFinding.mockRestore())

    /** Waits until the scan has adopted every public room, checked every room, and handled its findings. */
    const waitForScan = async () => {
      pass(30)
      vendor.setPaused(false)
      const activeRooms = await eventually(
        async () => (await world.reader('get', '/v1/rooms?status=active&limit=500').expect(200)).body.items.map(({ roomId }) => roomId),
        (roomIds) => evenings.every(({ roomId, room, isPublic }) => (roomIds.includes(roomId) ? room : !(room && isPublic))),
      )
      // The scan skips the seats of a room that it has only just adopted. The test's clock is frozen, so it must be moved on.
      pass(30)
      vendor.checkedRooms.length = 0
      // The vendor sees only the start of a check. The scan reads a room again only after its previous check has finished.
      await eventually(() => activeRooms.every((roomId) => vendor.checkedRooms.filter((checked) => checked === roomId).length >= 2))
      const findings = addFinding.mock.calls.map(([roomId, key], index) => ({ roomId, key, queue: addFinding.mock.contexts[index] }))
      for (const { roomId, key, queue } of findings) {
        await eventually(() => !queue.has(roomId, key))
      }
      addFinding.mockClear()
      vendor.setPaused(true)
    }
    return { world, waitForScan }
  }

  /** Returns each person's row beside the truth, with and without a minimum length. The API, the CSV file, and the warehouse must agree. */
  const readPay = async (world, evenings, marks = warningColumns) => {
    await using warehouse = await openWarehouse(postgres)
    await warehouse.sync(world)
    const results = []
    for (const minSeconds of minimums) {
      const path = `/v1/broadcasts/summary?by=owner-day&from=${day}&to=2026-11-11&zone=UTC${minSeconds ? `&minSeconds=${minSeconds}` : ''}`
      const { items } = (await world.reader('get', path).expect(200)).body
      const csv = parse((await world.reader('get', `${path}&format=csv&ids=plain`).expect(200)).text, { columns: true, cast: true })
      expect(items.map((item) => ({ ...item, account: item.account ?? '' }))).toMatchObject(csv)
      expect(await warehouse.readHostDays('UTC', day, day, minSeconds)).toEqual(await readPayStatement(world, 'UTC', day, day, minSeconds))

      for (const evening of evenings) {
        for (const [person, truth] of Object.entries(evening.getTruePay(minSeconds))) {
          const row = items.find(({ account }) => account === evening.getAccount(person))
          const { seconds = 0, onAirSeconds = 0, giftCoins = 0 } = row ?? {}
          const paid = { seconds, onAirSeconds, giftCoins }
          const verdict = { isRight: isDeepStrictEqual(paid, truth), isMarked: marks.some((column) => row?.[column] > 0) }
          results.push({ person, lostSteps: evening.lostSteps, isPublic: evening.isPublic, minSeconds, truth, paid, ...verdict })
        }
      }
    }
    return results
  }

  describe.each(['sqlite', 'eventstoredb'])('a pay row on %s', (engine) => {
    it('is right or marked after any one callback is lost, and is not marked if none is', async () => {
      // A hasty host opens the second show before the scan has noticed the end of the first.
      const cases = [undefined, ...eveningSteps].flatMap((lostStep, index) => [
        { lostStep, evening: new Evening(`public${index}`) },
        { lostStep, evening: new Evening(`hasty${index}`, false), isHasty: true },
      ])
      const evenings = cases.map(({ evening }) => evening)
      const { world, waitForScan } = await startLedger(engine, evenings)
      const play = async ({ evening, lostStep }) =>
        evening.nextStep === lostStep ? evening.playWithoutCallback() : sendCallbacks(world, evening.play())

      for (const step of eveningSteps) {
        pass(stepSeconds)
        await Promise.all(cases.filter(({ evening }) => evening.nextStep === step).map(play))
        if (step === 'anna ends the first show') {
          pass(20)
          await Promise.all(cases.filter(({ isHasty }) => isHasty).map(play))
        }
        await waitForScan()
      }

      // Together, the evenings' losses look like an outage. One loss alone causes no gap, so a gap must not count as its mark.
      const gaps = (await world.reader('get', '/v1/coverage').expect(200)).body.items
      expect(gaps.filter(({ cause }) => cause !== 'not-arriving')).toEqual([])
      const marks = warningColumns.filter((column) => column !== 'withGaps')
      const pay = await readPay(world, evenings, marks)
      expect(pay.filter(({ isRight, isMarked }) => !isRight && !isMarked)).toEqual([])
      expect(pay.filter(({ lostSteps, isRight, isMarked }) => lostSteps.length === 0 && (!isRight || isMarked))).toEqual([])
      // The scan finds a seat, so the host loses only the time until the next check.
      const afterLostSeat = pay.filter(({ lostSteps: [step] }) => /takes her seat|returns/.test(step))
      expect(afterLostSeat.filter(({ truth, paid }) => truth.onAirSeconds - paid.onAirSeconds > stepSeconds / 2)).toEqual([])
    })

    it('is right or marked after a short reboot loses a run of callbacks', async () => {
      const anyRun = fc.record({ first: fc.nat(eveningSteps.length - 1), length: fc.integer({ min: 1, max: 6 }), isPublic: fc.boolean() })
      const lostHeartbeatReports = { first: 3, length: 2, isPublic: true }
      const runs = await fc.sample(anyRun, { seed: testSeed, numRuns: 24, plugins: [fc.unbiased()], examples: [lostHeartbeatReports] })
      const evenings = runs.map(({ isPublic }, index) => new Evening(`room${index}`, isPublic))
      const { world, waitForScan } = await startLedger(engine, evenings)
      const select = (isDue) => evenings.filter((evening, index) => evening.nextStep && isDue(runs[index]))
      const play = (selected) => Promise.all(selected.map((evening) => sendCallbacks(world, evening.play())))

      // The evenings start at different times, so that one reboot interrupts each at its own step.
      for (let stepsLeft = eveningSteps.length; stepsLeft > 0; stepsLeft -= 1) {
        await play(select(({ first }) => first >= stepsLeft))
        pass(stepSeconds)
      }
      await waitForScan()
      pass(stepSeconds)
      await world.restart({}, () => {
        for (let lost = 0; lost < 6; lost += 1) {
          pass(7)
          select(({ length }) => length > lost).forEach((evening) => evening.playWithoutCallback())
        }
        pass(7)
        imitateReboot()
      })
      while (evenings.some(({ nextStep }) => nextStep)) {
        await waitForScan()
        pass(stepSeconds)
        await play(select(() => true))
      }

      const pay = await readPay(world, evenings)
      expect(pay.filter((row) => !row.isRight && !row.isMarked && !leavesNoTrace(row))).toEqual([])
      expect((await world.reader('get', '/v1/coverage').expect(200)).body.items).toMatchObject([{ cause: 'not-running' }])
      const { headers } = await world.reader('get', `/v1/broadcasts/summary?by=owner-day&from=${day}&zone=UTC`).expect(200)
      expect(headers).toMatchObject({ 'ledger-coverage-gaps': '1', 'ledger-brief-restarts': '0' })
    })

    it('is right and not marked in any order of arrival', async () => {
      const evenings = Array.from({ length: 20 }, (_, index) => new Evening(`room${index}`))
      const { world } = await startLedger(engine, evenings, '0')
      while (evenings[0].nextStep) {
        evenings.forEach((evening) => evening.play())
        pass(stepSeconds)
      }

      for (const [index, { callbacks }] of evenings.entries()) {
        const [shuffled] = await fc.sample(fc.shuffledSubarray(callbacks, { minLength: callbacks.length }), {
          seed: testSeed + index,
          numRuns: 1,
        })
        await sendCallbacks(world, ...shuffled)
      }

      expect((await readPay(world, evenings)).filter(({ isRight, isMarked }) => !isRight || isMarked)).toEqual([])
    })
  })
})
