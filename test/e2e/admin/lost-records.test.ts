import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { loadSettings } from '#platform/settings'
import { openLocalLedger } from '../../../apps/cli/src/common/stores.js'
import { emptyFirstSeatEvent } from '../../support/faults/lost-record.js'
import { buildTestSettings } from '../../support/service/test-settings.js'
import { buildSeatsCallback, sendCallbacks } from '../../support/steps/on-air-steps.js'
import { engineUnderTest } from '../../support/service/test-store.js'
import { createPrefix, startRestorableWorld } from '../../support/steps/restore-steps.js'

const loseRecord = async (env: Record<string, string>, isRetention: boolean): Promise<void> => {
  const { store, now } = await openLocalLedger(loadSettings(env), '')
  await emptyFirstSeatEvent(store, now, 'hall', isRetention)
  await store.close()
  rmSync(join(env.DATA_DIR, 'derived'), { recursive: true })
}

it.each([
  ['repairs a ledger in which retention has lost the record of an emptied event', true],
  ['vouches for no event that was emptied outside retention', false],
])('%s', async (_, isRetention) => {
  const settings = { LIVE_RECORD_ON_AIR: 'true', ...(engineUnderTest !== 'sqlite' && { EVENT_STORE_PREFIX: createPrefix() }) }
  const { world, run, verify, download } = await startRestorableWorld(undefined, settings)
  await sendCallbacks(world, ...[2_000, 1_000].map((ago) => buildSeatsCallback('hall', { 0: `host${ago}` }, Date.now() - ago)))
  const hasFinding = async () => (await run(['doctor'])).stdout.includes('lost the record of 1 emptied event')

  await world.restart({}, async () => {
    await loseRecord({ ...buildTestSettings(world.directory), ...world.store.env, ...settings }, isRetention)
    expect(await hasFinding()).toBe(isRetention)
  })

  expect((await verify()).code).toBe(isRetention ? 0 : 1)
  expect((await download('/v1/audit/export')).text.includes('room-ledger repair')).toBe(isRetention)
  expect(await hasFinding()).toBe(false)
})
