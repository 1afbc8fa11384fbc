import { expect, it } from 'vitest'
import { runFloodScenario } from '../scenarios/flood.js'
import { isFullSize, numberFromEnv } from '../harness/size.js'

if (isFullSize) {
  const minutes = numberFromEnv('FLOOD_MINUTES', 5)
  it(
    `the service keeps its memory use stable and stores exactly the accepted callbacks at twice the maximum load for ${minutes} minutes`,
    async () => {
      const { violations, figures, p99, slope } = await runFloodScenario({ seconds: minutes * 60, measureSeconds: 10, rateMultiplier: 2 })
      console.log(`flood, ${minutes} minutes:`, figures)
      expect(violations).toEqual([])
      expect(figures.rejected).toBeGreaterThan(0)
      expect(p99).toBeLessThan(10_000)
      expect(slope).toBeLessThan(20)
    },
    minutes * 60_000 + 300_000,
  )
} else {
  it('an overloaded service accepts or rejects every callback, and stores exactly the accepted ones', async () => {
    const { violations, figures, p99, memory } = await runFloodScenario({ seconds: 5, measureSeconds: 1, rateMultiplier: 3 })
    console.log('flood:', figures)
    expect(violations).toEqual([])
    expect(p99).toBeLessThan(20_000)
    expect(Math.max(...memory.map(({ mb }) => mb))).toBeLessThan(800)
  })
}
