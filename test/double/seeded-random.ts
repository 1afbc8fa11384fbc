/** Returns pseudorandom numbers from 0 (inclusive) to 1 (exclusive). The same seed produces the same sequence. */
export type SeededRandom = () => number

/** Creates a seeded generator (mulberry32), which is repeatable and random enough for injecting faults. */
export const createSeededRandom = (seed: number): SeededRandom => {
  let state = seed >>> 0
  return () => {
    state = (state + 0x6d2b79f5) >>> 0
    let mixed = Math.imul(state ^ (state >>> 15), state | 1)
    mixed ^= mixed + Math.imul(mixed ^ (mixed >>> 7), mixed | 61)
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 2 ** 32
  }
}
