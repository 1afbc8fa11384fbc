import { describe, expect, it } from 'vitest'
import { StallDetector } from '../src/health/stall-detector.js'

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
  it('reports a read model that ignores new events without failing', async () => {
    expect(
      await findStall(
        () => 5,
        () => 9,
      ),
    ).toBe(60)
  })

  it('does not report a read model while the log is idle', async () => {
    expect(
      await findStall(
        () => 5,
        () => 5,
      ),
    ).toBeUndefined()
  })

  it('does not report a read model that is far behind but advancing', async () => {
    expect(
      await findStall(
        (second) => Math.floor(second / 20),
        () => 1_000,
      ),
    ).toBeUndefined()
  })

  it('gives a read model time for the first event after a long pause', async () => {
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
  ])('decides that %i failures in a row are a stall: %s', async (failures, isStalled) => {
    expect(await new StallDetector().isStalled({ position: 5n, failures }, async () => 5n)).toBe(isStalled)
  })
})
