import * as fc from 'fast-check'
import { expect, it, vi } from 'vitest'
import { callbackCommands, listEssentialCommands } from '#live-engine'
import { scaleCaseCount, testSeed } from '../../../../test/support/runner/random-cases.js'
import { commands, correctConfig, mirrorConfig, pass, simulate } from '../coverage/arrival-simulator.js'

const essentialCommands = listEssentialCommands({})
const stepSeconds = 5
/** The vendor keeps calling the previous URL for this long. */
const vendorDelaySeconds = 120
const anyMoment = fc.integer({ min: 0, max: 150 }).map((step) => step * stepSeconds)

const anyVendor = fc.record({
  disabledCommands: fc.subarray(commands.filter((command) => !essentialCommands.includes(command))),
  commandList: fc.constantFrom('as documented', 'as documented', 'other spelling', 'unreadable'),
  token: fc.constantFrom('as documented', 'masked', 'unreadable'),
  mirror: fc.constantFrom('none', 'until the switch-over', 'permanent'),
  switchOverAt: anyMoment,
  canProbeArrive: fc.boolean(),
  restartAt: fc.option(anyMoment, { freq: 2 }),
  secondsPerCallback: fc.constantFrom(3_600, 600, 120, 60, 15, 1, 0.1),
  wrongUrl: fc.constantFrom(mirrorConfig.url, 'https://elsewhere.test/callbacks/live', undefined),
  randomNumbers: fc.iterator(fc.noBias(fc.integer({ min: 0, max: 999_999 })), { minLength: Infinity }),
})

const buildConfig = ({ disabledCommands, commandList, token, mirror }) => ({
  url: mirror === 'none' ? correctConfig.url : mirrorConfig.url,
  commands: commands
    .filter((command) => commandList !== 'unreadable' && !disabledCommands.includes(command))
    .map((command) => (commandList === 'other spelling' && command === callbackCommands.destroyed ? 'Live.AfterRoomEnded' : command)),
  token: { 'as documented': correctConfig.token, masked: 'to***' }[token],
  unreadable: [...(commandList === 'unreadable' ? ['commands'] : []), ...(token === 'unreadable' ? ['token'] : [])],
})

it.for(await fc.sample(anyVendor, { seed: testSeed, numRuns: scaleCaseCount(500), plugins: [fc.unbiased()] }))(
  'leaves no gap for the quirks of vendor %#, and then finds a wrong URL within 90 s',
  async (vendor) => {
    const { mirror, switchOverAt, canProbeArrive, restartAt, secondsPerCallback, disabledCommands, randomNumbers } = vendor
    const { start, outside } = simulate({ config: buildConfig(vendor) })
    outside.isProxyUp = canProbeArrive
    const sentCommands = commands.filter((command) => !disabledCommands.includes(command))
    const random = (): number => randomNumbers.next().value / 1_000_000
    let instance = await start()
    const listOutages = () => instance.listGaps().filter(([cause]) => cause === 'not-arriving')
    let seconds = 0
    const runFor = async (duration: number, { hasTraffic = true } = {}) => {
      for (const end = seconds + duration; seconds < end; seconds += stepSeconds) {
        // Traffic is random, and callbacks within one step are equivalent beyond the first few.
        const count = hasTraffic ? Math.min(10, Math.floor(stepSeconds / secondsPerCallback + random())) : 0
        vi.setSystemTime(Date.now() + (stepSeconds - 1) * 1000)
        for (let index = 0; index < count; index += 1) {
          instance.receive(sentCommands[Math.floor(random() * sentCommands.length)])
        }
        await pass(1)
      }
    }
    const receiveEssentialCommands = async () => {
      await runFor(stepSeconds)
      // A callback in the same millisecond as a probe would be neither before nor after it.
      await pass(0.001)
      essentialCommands.forEach((command) => instance.receive(command))
      await runFor(3 * stepSeconds)
    }

    // Each quirk may look like an outage until the first callback that it could affect.
    await runFor(60)
    await receiveEssentialCommands()
    for (let elapsed = 0; elapsed < 900; elapsed += stepSeconds) {
      if (mirror === 'until the switch-over' && elapsed === switchOverAt) {
        outside.config = { ...outside.config, url: correctConfig.url }
      }
      if (elapsed === restartAt) {
        await instance.stop()
        instance = await start()
      }
      await runFor(stepSeconds)
    }
    await receiveEssentialCommands()
    expect(listOutages()).toEqual([])

    const changedAt = seconds
    const isUnchanged = vendor.wrongUrl === outside.config.url
    outside.config = { ...outside.config, url: isUnchanged ? 'https://backend.test/other-hook' : vendor.wrongUrl }
    await runFor(90)
    expect(instance.arrival.verdict.outage?.problem).toMatch(/^(other-address|off)$/)
    await runFor(vendorDelaySeconds - 90)
    await runFor(300, { hasTraffic: false })
    expect(listOutages()).toEqual([['not-arriving', expect.toSatisfy((from) => from <= changedAt + 90), Infinity]])
  },
)
