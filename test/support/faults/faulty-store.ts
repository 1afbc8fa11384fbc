import { StoreUnavailableError, type EventStore } from '#store'
import { roomMovesStream } from '../../../libs/ledger/src/common/history-marks.js'

export interface WriteFault {
  /** The write that fails, counted from 1. */
  readonly write: number
  /** Whether the error comes before or after the write takes effect. */
  readonly when: 'before' | 'after'
  /** Whether all later writes fail too, until `repair` is called. */
  readonly isPersistent?: boolean
}

/** Wraps a store so that one of its appends, rewrites, and compactions fails. */
export const withWriteFault = (store: EventStore, { write, when, isPersistent = false }: WriteFault) => {
  let writeCount = 0
  let isBroken = isPersistent
  const wrap =
    <Args extends unknown[], Result>(perform: (...args: Args) => Promise<Result>) =>
    async (...args: Args): Promise<Result> => {
      writeCount += 1
      if (writeCount !== write && !(isBroken && writeCount > write)) {
        return perform(...args)
      }
      if (when === 'after') {
        await perform(...args)
      }
      throw new StoreUnavailableError('injected fault')
    }
  const faultyStore: EventStore = {
    ...store,
    // Only the first job of a ledger writes this mark, so counting it would make the numbers depend on earlier jobs.
    append: (stream, ...args) => (stream === roomMovesStream ? store.append : wrap(store.append))(stream, ...args),
    rewrite: wrap(store.rewrite),
    compact: store.keepsOriginals ? store.compact : wrap(store.compact),
  }
  return { faultyStore, hasFailed: (): boolean => writeCount >= write, repair: (): void => void (isBroken = false) }
}
