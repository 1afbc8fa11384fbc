import { createHash } from 'node:crypto'

/** A repeatable sequence of pseudorandom numbers (mulberry32). */
export class SeededRandom {
  #state: number

  constructor(seed: string) {
    this.#state = createHash('sha256').update(seed).digest().readInt32LE(0)
  }

  /** Returns a number in [0, 1). */
  next(): number {
    const state = (this.#state + 0x6d2b79f5) | 0
    this.#state = state
    let mixed = Math.imul(state ^ (state >>> 15), 1 | state)
    mixed = (mixed + Math.imul(mixed ^ (mixed >>> 7), 61 | mixed)) ^ mixed
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 2 ** 32
  }

  /** Returns an integer in [min, max). */
  integer(min: number, max: number): number {
    return Math.floor(min + this.next() * (max - min))
  }

  /** Returns true with the given probability. */
  chance(probability: number): boolean {
    return this.next() < probability
  }

  pick<Item>(items: readonly Item[]): Item {
    return items[this.integer(0, items.length)]!
  }

  /** Returns an integer in [0, count). As in Zipf's law, the nth integer is about n times rarer than the first. */
  rank(count: number): number {
    return Math.floor((count + 1) ** this.next()) - 1
  }
}
