import { expect, it } from 'vitest'
import { numberOf, seed, sized } from '../../support/chaos/size.js'
import { runTornFileScenario } from '../../support/chaos/torn-file.js'

const { wholeServiceEvery, maxMs, ...size } = sized({
  sample: { places: 100, wholeServiceEvery: 20, maxMs: 300_000 },
  full: { places: 1_000, wholeServiceEvery: 10, maxMs: 900_000 },
})
const places = numberOf('TORN_FILE_PLACES', size.places)

it(
  `a ledger file that is truncated or altered at ${places} offsets is never opened with corrupt data (CHAOS_SEED=${seed})`,
  async () => {
    const { figures, violations, tellings } = await runTornFileScenario({ seed, places, wholeServiceEvery })
    console.log(`torn file, ${places} places, CHAOS_SEED=${seed}:`, figures, `\n${tellings.join('\n')}`)
    expect(violations).toEqual([])
    expect(figures.refused).toBeGreaterThan(20)
    expect(figures['by the whole service']).toBeGreaterThanOrEqual(Math.min(100, places / wholeServiceEvery))
  },
  maxMs,
)
