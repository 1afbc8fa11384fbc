import { setTimeout as delay } from 'node:timers/promises'
import { Backoff } from '#async'
import { StoreUnavailableError, type RawEventLog } from '../port/event-store.js'

const timeoutMs = 5_000
/** A restriction that hides every event so far may not apply to an event that is being committed, so wait this long for that event. */
const restrictedStreamGraceMs = 200

/**
 * Waits until reads of a stream reach the revision that a conflict reported. EventStoreDB checks an append against events that it is still
 * committing, so a read that ends early does not show that events are missing.
 *
 * @returns `hidden` if a restriction on the server, such as a truncation, hides all events of the stream.
 * @throws StoreUnavailableError if the revision does not appear, and no restriction explains it
 */
export const waitForRevision = async (log: RawEventLog, stream: string, revision: number): Promise<'readable' | 'hidden'> => {
  const startedAt = performance.now()
  const backoff = new Backoff({ initialMs: 2, maxMs: 100 })
  for (;;) {
    const elapsedMs = performance.now() - startedAt
    const [event] = await Array.fromAsync(log.readStream(stream, { from: revision, limit: 1 }))
    if (event) {
      return 'readable'
    }
    const inspection = elapsedMs >= restrictedStreamGraceMs ? await log.inspectStream(stream) : undefined
    if (inspection?.restriction !== undefined && inspection.firstRevision < 0) {
      return 'hidden'
    }
    if (elapsedMs > timeoutMs) {
      throw new StoreUnavailableError(`The store reported revision ${revision} of ${stream}, but did not return it within ${timeoutMs} ms`)
    }
    await delay(backoff.next())
  }
}
