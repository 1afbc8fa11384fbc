import { expect, it } from 'vitest'
import { runAlteredExportScenario } from '../scenarios/altered-export.js'
import { isFullSize, numberFromEnv, seed, sized } from '../harness/size.js'

const size = sized({ sample: { events: 2_000, times: 24 }, full: { events: 200_000, times: 100 } })
const events = numberFromEnv('ALTERED_EXPORT_EVENTS', size.events)
const times = numberFromEnv('ALTERED_EXPORT_TIMES', size.times)

it(
  `the verifier detects and locates each of ${times} alterations to an export of ${events} events (CHAOS_SEED=${seed})`,
  async () => {
    const { violations, figures, peakMb } = await runAlteredExportScenario({ seed, events, times })
    console.log(`altered export, CHAOS_SEED=${seed}:`, figures)
    expect(violations).toEqual([])
    expect(peakMb).toBeGreaterThan(20)
    expect(peakMb).toBeLessThan(200)
  },
  isFullSize ? 3_600_000 : 600_000,
)
