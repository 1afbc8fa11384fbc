// The table allows an event ID once per stream, but a ledger that is migrated from EventStoreDB may contain an event twice. The audit log
// covers both copies, so the second one is stored too, with its revision appended to the `id` column. Such a file has format 3.

const toSuffix = (revision: number): string => ` #${revision}`

export const toRepeatedId = (id: string, revision: number): string => id + toSuffix(revision)

/** Returns the event ID in a row's `id` column. */
export const parseStoredId = (storedId: string, revision: number): string =>
  storedId.includes('#') && storedId.endsWith(toSuffix(revision)) ? storedId.slice(0, -toSuffix(revision).length) : storedId
