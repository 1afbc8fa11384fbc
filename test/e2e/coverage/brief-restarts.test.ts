import { expect, it, onTestFinished, vi } from 'vitest'
import { imitateReboot } from '../../support/faults/machine-uptime.js'
import { buildCreateCallback, sendCallbacks } from '../../support/steps/on-air-steps.js'
import { createWorld } from '../../support/service/world.js'

const byDefault = { PROXY_HOLDS_CALLBACKS: '' }
const pass20Seconds = () => vi.setSystemTime(Date.now() + 20_000)

it('counts a short restart as brief only if a proxy is declared before and after it, without a reboot, and keeps the kind of each gap', async () => {
  vi.useFakeTimers({ toFake: ['Date'] })
  onTestFinished(() => void vi.useRealTimers())
  const world = await createWorld({ RECONCILE_RATE: '0' })
  onTestFinished(() => world.close())
  await sendCallbacks(world, buildCreateCallback('show', 'anna', Date.now()))
  const restart = async (env, whileStopped = () => undefined) => {
    pass20Seconds()
    await world.restart(env, () => [pass20Seconds(), whileStopped()])
  }
  const read = async (path) => (await world.reader('get', path).expect(200)).body.items

  await restart({})
  expect(await read('/v1/broadcasts')).toMatchObject([{ overlapsGap: false }])
  await restart(byDefault)
  expect(await read('/v1/broadcasts')).toMatchObject([{ overlapsGap: true }])
  await restart(byDefault)
  await restart({})
  await restart({})
  await restart({}, imitateReboot)

  expect((await read('/v1/coverage')).map(({ briefRestart = false }) => briefRestart)).toEqual([true, false, false, false, true, false])
})
