import { readFileSync } from 'node:fs'
import { findPackageJSON } from 'node:module'
import { UnreadableLedgerError, type EventLog, type EventStore } from '../port/event-store.js'
import { createNonRoomEvent } from '../port/non-room-event.js'

/** Records the oldest release that can read the ledger. The stream is empty as long as every release can. */
export const minimumReleaseStream = 'minimumRelease'

export type MinimumRelease = {
  /** A version, such as `0.3.0`. */
  readonly release: string
  /** The feature that older releases would misread, such as `legal holds`. */
  readonly feature: string
}

const { version: thisRelease } = JSON.parse(readFileSync(findPackageJSON(import.meta.url)!, 'utf8')) as { readonly version: string }

const compareReleases = (a: string, b: string): number => a.localeCompare(b, 'en', { numeric: true })

const readMinimumRelease = async (log: EventLog): Promise<MinimumRelease | undefined> => {
  const marks = await Array.fromAsync(log.readStream(minimumReleaseStream), ({ data }) => data as MinimumRelease)
  return marks.toSorted((a, b) => compareReleases(a.release, b.release)).at(-1)
}

/**
 * Locks out the releases before `release`. Call this before writing anything that they would misread. The mark is never lowered.
 *
 * @throws StoreUnavailableError
 */
export const raiseMinimumRelease = async (store: EventStore, { release, feature }: MinimumRelease): Promise<void> => {
  const current = await readMinimumRelease(store)
  if (current && compareReleases(current.release, release) >= 0) {
    return
  }
  // The highest mark counts, so concurrent appends need no expected revision.
  await store.append(
    minimumReleaseStream,
    [createNonRoomEvent('MinimumReleaseRaised', { release, feature }, new Date().toISOString())],
    'any',
  )
}

/** @throws UnreadableLedgerError if the ledger requires a newer release */
export const assertReleaseCanRead = async (log: EventLog): Promise<void> => {
  const minimum = await readMinimumRelease(log)
  if (minimum && compareReleases(thisRelease, minimum.release) < 0) {
    throw new UnreadableLedgerError(
      `The ledger uses ${minimum.feature}, which release ${thisRelease} would misread. Upgrade Room Ledger to ${minimum.release} or later`,
    )
  }
}

/**
 * Guards a store that a newer instance may write to. The write check fails once the mark is above this release, and so does every rewrite,
 * because a rewrite cannot be undone.
 */
export const withMinimumReleaseChecks = (store: EventStore): EventStore => ({
  ...store,
  assertWritable: async () => {
    await store.assertWritable()
    await assertReleaseCanRead(store)
  },
  rewrite: async (events) => {
    await assertReleaseCanRead(store)
    return store.rewrite(events)
  },
})
