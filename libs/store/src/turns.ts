export interface Turns {
  /** Runs `work` after everything that was asked for before under the same key; other keys do not wait for it. */
  inTurn<T>(key: string, work: () => Promise<T>): Promise<T>
  /** How many keys have work that waits or runs. An idle key takes no memory. */
  readonly busy: number
}

/** Serialises work per key. A failure is its caller's alone: the next in line runs all the same. */
export const createTurns = (): Turns => {
  const last = new Map<string, Promise<unknown>>()
  return {
    inTurn: (key, work) => {
      const before = last.get(key)
      const mine = before ? before.then(work, work) : work()
      last.set(key, mine)
      const leave = () => {
        if (last.get(key) === mine) last.delete(key)
      }
      mine.then(leave, leave)
      return mine
    },
    get busy() {
      return last.size
    },
  }
}

/**
 * Serialises work per key, as `createTurns` does; what is asked for while the work before is under way is done together, in the next
 * turn. So many writers to one stream share its appends.
 * @param work is given the items in the order in which they came, and answers each. Where it fails, it fails for all of them.
 */
export const createGathering = <Item, Result>(work: (key: string, items: readonly Item[]) => Promise<readonly Result[]>) => {
  const turns = createTurns()
  const waiting = new Map<string, { readonly items: Item[]; done?: Promise<readonly Result[]> }>()
  return async (key: string, item: Item): Promise<Result> => {
    const next = waiting.get(key) ?? { items: [] }
    const index = next.items.push(item) - 1
    if (index === 0) {
      waiting.set(key, next)
      next.done = turns.inTurn(key, () => {
        waiting.delete(key)
        return work(key, next.items)
      })
    }
    return (await next.done!)[index]!
  }
}

/** As many appends as share a commit. */
const maxAtOnce = 500

/** Does the work for each, so many at a time. @throws the first error, once none is under way any more */
export const severalAtOnce = async <T>(all: readonly T[], work: (one: T) => Promise<unknown>, atOnce = maxAtOnce): Promise<void> => {
  const left = all.values()
  const lane = async (): Promise<void> => {
    for (const one of left) await work(one)
  }
  const lanes = await Promise.allSettled(Array.from({ length: Math.min(atOnce, all.length) }, lane))
  const failed = lanes.find((one) => one.status === 'rejected')
  if (failed) throw failed.reason
}
