import { expect, it } from 'vitest'
import { flood } from '../../support/chaos/flood.js'
import { isFull, numberOf } from '../../support/chaos/size.js'

if (isFull) {
  const minutes = numberOf('FLOOD_MINUTES', 5)
  it(
    `given twice the callbacks that the service bears, for ${minutes} minutes, then each is accepted or refused, memory stays, and the ledger has what was accepted`,
    async () => {
      const { violations, figures, p99, slope } = await flood({ seconds: minutes * 60, measureSeconds: 10, times: 2 })
      console.log(`flood, ${minutes} minutes:`, figures)
      expect(violations).toEqual([])
      expect(figures.refused).toBeGreaterThan(0)
      expect(p99).toBeLessThan(10_000)
      expect(slope).toBeLessThan(20)
    },
    minutes * 60_000 + 300_000,
  )
} else {
  it('given more callbacks than the service bears, then each is accepted or refused, and the ledger has exactly what was accepted', async () => {
    const { violations, figures, p99, memory } = await flood({ seconds: 5, measureSeconds: 1, times: 3 })
    console.log('flood:', figures)
    expect(violations).toEqual([])
    expect(p99).toBeLessThan(20_000)
    expect(Math.max(...memory.map(({ mb }) => mb))).toBeLessThan(800)
  })
}
