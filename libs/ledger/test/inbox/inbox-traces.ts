import type { Inbox } from '#ledger/inbox'
import { readFilesIn } from '../../../../test/support/checks/file-search.js'

/** Adds entries of very different sizes, which makes SQLite rearrange its pages when it deletes some of them. */
export const addUnevenEntries = async (inbox: Inbox, count: number, seed: number): Promise<void> => {
  const bodies = Array.from({ length: count }, (_, index) => `host-${index}.`.repeat(1 + ((index * index * seed) % 173)))
  const receivedAt = '2026-01-01T00:00:00.000Z'
  await Promise.all(bodies.map((body) => inbox.add({ sdkAppId: 1, callback: { command: 'Live.Any', body, receivedAt } })))
}

/** Returns the lowest N for which a file in the directory contains `host-N.`. */
export const findOldestTrace = (dataDir: string): number => {
  const text = [...readFilesIn(dataDir).values()].join()
  return text.matchAll(/host-(\d+)\./g).reduce((oldest, [, index]) => Math.min(oldest, Number(index)), Infinity)
}
