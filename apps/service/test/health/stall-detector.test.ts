import { describe, expect, it } from 'vitest'
import { StallDetector } from '../../src/health/stall-detector.js'

/** Checks a read model once a second for two minutes, and returns the first second at which it counts as stalled. */
const findStall = async (positionAt: (second: number) => number, headAt: (second: number) => number): Promise<number | undefined> => {
  let second = 0
  const detector = new StallDetector(() => second * 1_000)
  for (; second < 120; second += 1) {
    if (await detector.isStalled({ position: BigInt(positionAt(second)), failures: 0 }, async () => BigInt(headAt(second)))) {
      return second
    }
  }
  return undefined
}

describe('StallDetector', () => {
  it('reports a stall if a read model has no errors but does not process new events', async () => {
    expect(
      await findStall(
        () => 5,
        () => 9,
      ),
    ).toBe(60)
  })

  it('does not report a stall while there are no new events', async () => {
    expect(
      await findStall(
        () => 5,
        () => 5,
      ),
    ).toBeUndefined()
  })

  it('does not report a stall if a read model is far behind but making progress', async () => {
    expect(
      await findStall(
        (second) => Math.floor(second / 20),
        () => 1_000,
      ),
    ).toBeUndefined()
  })

  it('does not immediately report a stall when an event arrives after a long idle period', async () => {
    expect(
      await findStall(
        (second) => (second < 100 ? 5 : 9),
        (second) => (second < 90 ? 5 : 9),
      ),
    ).toBeUndefined()
  })

  it.each([
    [2, false],
    [3, true],
  ])('reports a stall only after at least three consecutive failures (failures: %i, stalled: %s)', async (failures, isStalled) => {
    expect(await new StallDetector().isStalled({ position: 5n, failures }, async () => 5n)).toBe(isStalled)
  })
})
