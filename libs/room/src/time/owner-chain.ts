/** Orders owner changes that the vendor dated in the same millisecond. */

interface OwnerChangeEntry {
  readonly summary: { readonly from?: string | undefined; readonly to?: string | undefined }
}

/**
 * The maximum number of simultaneous owner changes for which all permutations are tried. In practice, the vendor never reaches this limit.
 */
const maxExhaustiveChainLength = 8

interface Chain {
  /** Indexes into the list of simultaneous owner changes. */
  readonly order: readonly number[]
  readonly gaps: number
}

/**
 * Orders simultaneous owner changes into a chain with as few gaps as possible. For example, "Anna to Ben" followed by "Ben to Carla" has no
 * gap. If several orderings have the same number of gaps, the one whose gaps come latest is chosen. Remaining ties keep the input order.
 * @param owner The owner before the changes, if known.
 * @param finalOwners The possible owners after the last change, according to later events. The list is empty if they are unknown.
 */
export const orderAsChain = <Change extends OwnerChangeEntry>(
  tied: readonly Change[],
  owner: string | undefined,
  finalOwners: readonly (string | undefined)[],
): Change[] => {
  if (tied.length > maxExhaustiveChainLength) {
    return orderAsChainGreedily(tied, owner)
  }
  const cache = new Map<string, Chain>()
  const findBestChain = (remaining: readonly number[], previousOwner: string | undefined): Chain => {
    if (remaining.length === 0) {
      const endsInGap = finalOwners.length > 0 && finalOwners.every((from) => isGap(previousOwner, from))
      return { order: [], gaps: endsInGap ? 1 : 0 }
    }
    const key = JSON.stringify([remaining, previousOwner])
    const cached = cache.get(key)
    if (cached) {
      return cached
    }
    const candidates = remaining.map((next) => {
      const { from, to } = tied[next]!.summary
      const leadingGap = isGap(previousOwner, from) ? 1 : 0
      const others = remaining.filter((index) => index !== next)
      const rest = findBestChain(others, to)
      return { order: [next, ...rest.order], leadingGap, gaps: leadingGap + rest.gaps }
    })
    const [best] = candidates.toSorted((a, b) => a.gaps - b.gaps || a.leadingGap - b.leadingGap)
    cache.set(key, best!)
    return best!
  }
  return findBestChain([...tied.keys()], owner).order.map((index) => tied[index]!)
}

/** Orders simultaneous owner changes by always taking the first change that starts from the current owner, without looking ahead. */
const orderAsChainGreedily = <Change extends OwnerChangeEntry>(tied: readonly Change[], owner: string | undefined): Change[] => {
  const remaining = [...tied]
  const ordered: Change[] = []
  while (remaining.length > 0) {
    const previousOwner = ordered.length === 0 ? owner : ordered.at(-1)!.summary.to
    const next = remaining.findIndex(({ summary }) => !isGap(previousOwner, summary.from))
    ordered.push(...remaining.splice(Math.max(0, next), 1))
  }
  return ordered
}

/** True if a change reports a previous owner other than the known owner. If either is unknown, there is no gap. */
const isGap = (owner: string | undefined, from: string | undefined): boolean => owner !== undefined && from !== undefined && owner !== from
