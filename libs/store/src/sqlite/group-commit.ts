import { StoreUnavailable, type AppendResult } from '#store'
import { asPortError } from './errors.js'
import type { PreparedAppend } from './write-log.js'

interface Waiting extends PromiseWithResolvers<AppendResult> {
  readonly append: PreparedAppend
  /** Of data and metadata, as JSON. */
  readonly characters: number
}

export interface GroupCommit {
  append(append: PreparedAppend): Promise<AppendResult>
  /** Commits what waits, now. */
  flush(): void
}

/** One commit stops the process for about as long as these take to write; what waits beyond comes in the next round of the event loop. */
const commitLimit = { events: 500, characters: 4 * 1024 * 1024 }
/** Limits of the queue for the disk; beyond them an append is refused at once. One alone is always taken. */
const queueLimit = { appends: 10_000, characters: 32 * 1024 * 1024 }

/**
 * Writes all appends that were asked for in one round of the event loop in one transaction, with one fsync. Each has its own
 * outcome, and none is answered before the commit is on disk.
 *
 * @param write writes them all, or throws and has written nothing
 */
export const createGroupCommit = (write: (appends: readonly PreparedAppend[]) => readonly AppendResult[]): GroupCommit => {
  let queue: Waiting[] = []
  let characters = 0

  const settle = (group: readonly Waiting[]): void => {
    try {
      for (const [index, result] of write(group.map(({ append }) => append)).entries()) group[index]!.resolve(result)
    } catch (error) {
      const known = asPortError(error)
      // Trouble with the disk is everyone's. Otherwise one of them is at fault, and the others must not pay for it.
      if (known instanceof StoreUnavailable || group.length === 1) for (const { reject } of group) reject(known)
      else for (const one of group) settle([one])
    }
  }

  const commitNext = (): void => {
    const group = firstGroup(queue)
    queue = queue.slice(group.length)
    characters -= sum(group, (waiting) => waiting.characters)
    if (queue.length > 0) setImmediate(commitNext)
    if (group.length > 0) settle(group)
  }

  return {
    append: async (append) => {
      const waiting = {
        append,
        characters: sum(append.rows, ({ data, metadata }) => data.length + metadata.length),
        ...Promise.withResolvers<AppendResult>(),
      }
      if (queue.length >= queueLimit.appends || (queue.length > 0 && characters + waiting.characters > queueLimit.characters))
        throw new StoreUnavailable('SQLite store: more waits to be written than the disk takes')
      if (queue.length === 0) setImmediate(commitNext)
      characters += waiting.characters
      queue.push(waiting)
      return waiting.promise
    },
    flush: () => {
      while (queue.length > 0) commitNext()
    },
  }
}

/** As many as one commit takes; the one that exceeds its limits is still among them. */
const firstGroup = (queue: readonly Waiting[]): readonly Waiting[] => {
  let events = 0
  let characters = 0
  const end = queue.findIndex((waiting) => {
    const isFull = events > commitLimit.events || characters > commitLimit.characters
    events += waiting.append.rows.length
    characters += waiting.characters
    return isFull
  })
  return end < 0 ? queue : queue.slice(0, end)
}

const sum = <Item>(items: readonly Item[], valueOf: (item: Item) => number): number =>
  items.reduce((total, item) => total + valueOf(item), 0)
