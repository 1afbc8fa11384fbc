import { LRUCache } from 'lru-cache'
import { yieldIfBusy } from '#async'
import { onAirStreamPrefix, roomStreamPrefix } from '#room'
import type { EventLog, RecordedEvent } from '#store'
import { ErasedCallbacks, type ErasedEvents } from '../admission/erased-event-finder.js'
import type { RewriteJournal } from '../rewrite/rewrite-journal.js'
import { getCallbackEvidence } from '../stored-events/stored-callback.js'

interface Scan {
  readonly erased: ErasedCallbacks
  position: bigint
}

/** A presence event never has a body. */
const wasErasedOnImport = (event: RecordedEvent): boolean =>
  event.metadata['erasure'] === undefined &&
  (event.type === 'PresenceChanged' ? JSON.stringify(event.data).includes('erased:') : getCallbackEvidence(event)?.body === '')

/**
 * Finds the events that imports have recorded with an account erased. Their IDs derive from an alias, so an append does not recognize the
 * same line in a later import. The log is read once per import, from the first such import on. Serialize the calls.
 */
export class ImportedErasures {
  private readonly scans = new LRUCache<'scan', Scan>({ max: 1, ttl: 10 * 60_000, ttlAutopurge: true, updateAgeOnGet: true })

  constructor(
    private readonly log: EventLog,
    private readonly journal: Pick<RewriteJournal, 'listAliases' | 'reserveAlias'>,
  ) {
    log.invalidation.subscribe(() => this.scans.clear())
  }

  /**
   * Returns undefined if no import has erased an account.
   * @throws StoreUnavailableError
   */
  async load(): Promise<ErasedEvents | undefined> {
    const scan = await this.resumeScan()
    if (scan) {
      for await (const event of this.log.readAll({ after: scan.position, prefixes: [roomStreamPrefix, onAirStreamPrefix] })) {
        if (wasErasedOnImport(event)) {
          scan.erased.add(event, [String(event.metadata['claimedAt'] ?? event.metadata['occurredAt'])])
        }
        scan.position = event.position
        await yieldIfBusy()
      }
    }
    return scan && { erased: scan.erased, recordedIds: new Set() }
  }

  /**
   * Call this before such events are written, because an import that only learned its aliases leaves no entry in the journal.
   * @throws StoreUnavailableError
   */
  async markStart(): Promise<void> {
    if (!(await this.resumeScan())) {
      await this.journal.reserveAlias()
    }
  }

  private async resumeScan(): Promise<Scan | undefined> {
    const cached = this.scans.get('scan')
    const position = cached ? undefined : (await this.journal.listAliases()).find(({ isImport }) => isImport)?.position
    const scan = position === undefined ? cached : { erased: new ErasedCallbacks(), position }
    this.scans.set('scan', scan)
    return scan
  }
}
