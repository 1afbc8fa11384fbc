import { expect, it } from 'vitest'
import { runSiegeScenario } from '../scenarios/siege.js'
import { isFullSize, numberFromEnv, sized } from '../harness/size.js'

const seconds = isFullSize ? numberFromEnv('SIEGE_MINUTES', 5) * 60 : 10
const { maxMb, extraTimeoutMs, ...size } = sized({
  sample: { connections: 200, events: 5_000, maxMb: 900, extraTimeoutMs: 170_000 },
  full: { connections: 2_000, events: 20_000, maxMb: 1_200, extraTimeoutMs: 900_000 },
})

it(
  `the service loses no callback and keeps its memory bounded under ${size.connections} abusive connections for ${seconds} seconds`,
  async () => {
    const { violations, figures, peakMb } = await runSiegeScenario({ seconds, ...size })
    console.log(`siege, ${seconds} seconds:`, JSON.stringify(figures))
    expect(violations).toEqual([])
    expect(peakMb).toBeLessThan(maxMb)
  },
  seconds * 1_000 + extraTimeoutMs,
)
