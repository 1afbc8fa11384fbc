import type { EventLog, RecordedEvent } from '#store'
import { listEventFields } from '../stored-events/event-fields.js'
import { readLastVisibleEvent } from '../stored-events/stream-pages.js'
import { derivedIdPattern } from './rules/candidate-events.js'

interface IndexedStream {
  readonly revisionsByAccount: Map<string, number[]>
  /** The keys of the event IDs that the stream refers to. `idRevisions` has the revision of each reference at the same index. */
  readonly idKeys: number[]
  readonly idRevisions: number[]
  lastRevision: number
}

/** A small integer instead of the ID keeps millions of references in a few megabytes. A collision costs only one needless read. */
const toIdKey = (id: string): number => Number.parseInt(id.slice(0, 7), 16)

/** Remembers which saves of delivery progress refer to which accounts and events, so that an erasure need not read the others. */
export class ProgressIndex {
  readonly #streams = new Map<string, IndexedStream>()

  get streams(): Iterable<string> {
    return this.#streams.keys()
  }

  /** Pass the events of the progress streams in log order. @param accounts The listed accounts that the event may name. */
  add(event: RecordedEvent, accounts: readonly string[]): void {
    const { stream, revision } = event
    const indexed: IndexedStream = this.#streams.get(stream) ?? {
      revisionsByAccount: new Map(),
      idKeys: [],
      idRevisions: [],
      lastRevision: -1,
    }
    this.#streams.set(stream, indexed)
    indexed.lastRevision = revision
    for (const account of accounts) {
      const revisions = indexed.revisionsByAccount.get(account) ?? []
      revisions.push(revision)
      indexed.revisionsByAccount.set(account, revisions)
    }
    for (const { value } of event.foreign === undefined ? listEventFields(event) : []) {
      if (derivedIdPattern.test(value)) {
        indexed.idKeys.push(toIdKey(value))
        indexed.idRevisions.push(revision)
      }
    }
  }

  /**
   * Lists the revisions that an erasure can change, in ascending order. They include all that were saved after the index was updated.
   * @param replacedIds The event IDs that the erasure has replaced.
   * @returns undefined if the whole stream must be read
   * @throws StoreUnavailableError
   */
  async selectRevisions(
    log: EventLog,
    stream: string,
    account: string,
    replacedIds: Iterable<string>,
  ): Promise<readonly number[] | undefined> {
    const indexed = this.#streams.get(stream)
    const lastEvent = indexed && (await readLastVisibleEvent(log, stream))
    if (!indexed || !lastEvent) {
      return undefined
    }
    const keys = new Set(Array.from(replacedIds, toIdKey))
    const revisions = new Set([
      ...(indexed.revisionsByAccount.get(account) ?? []),
      ...indexed.idRevisions.filter((_, index) => keys.has(indexed.idKeys[index]!)),
    ])
    for (let revision = indexed.lastRevision + 1; revision <= lastEvent.revision; revision += 1) {
      revisions.add(revision)
    }
    return [...revisions].toSorted((a, b) => a - b)
  }
}
