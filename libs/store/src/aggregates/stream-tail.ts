import { ConcurrencyExhaustedError } from './aggregate-store.js'
import type { EventStore } from '../port/event-store.js'
import type { EventToAppend, RecordedEvent } from '../port/event.js'
import { isForeignEvent } from '../log/skip-foreign-events.js'
import { waitForRevision } from '../log/wait-for-revision.js'

/** Returns true if no duplicate needs to be looked for among the events before this one. */
export type SearchLimit = (event: RecordedEvent) => boolean

/** Returns an event as it should be written now. It must keep the event's ID. */
export type EventRefresher = (event: EventToAppend) => Promise<EventToAppend>

const eventsPerRead = 500
const maxAttempts = 20
/** Above this number of IDs, a tail is read again if that makes it shorter. Each ID takes about 100 bytes. */
export const preferredTailLength = 10_000

/** The IDs of a stream's newest events. It grows backward only as far as a search for duplicates needs. Serialize the calls. */
export class StreamTail {
  readonly #store: EventStore
  readonly #stream: string
  readonly #ids = new Set<string>()
  /** The revision that the next append expects, or undefined if the stream has not been read. */
  #revision: number | undefined
  /** The oldest event that was read, or undefined if the stream has nothing older. */
  #oldest: RecordedEvent | undefined
  /** A recent event: the last of the stream when it was first read, or else the first that was appended. */
  #anchor: RecordedEvent | undefined

  constructor(store: EventStore, stream: string) {
    this.#store = store
    this.#stream = stream
  }

  get length(): number {
    return this.#ids.size
  }

  /** Appends the events that the stream does not have. When two writers race, the slower one reads the other's events and retries. */
  async appendMissing(events: readonly EventToAppend[], isLimit: SearchLimit, refresh?: EventRefresher): Promise<void> {
    if (this.length > preferredTailLength && this.#anchor && isLimit(this.#anchor)) {
      this.#revision = undefined
    }
    for (let attempt = 1; attempt <= maxAttempts; attempt += 1) {
      const revision = (this.#revision ??= await this.#readLastEvent())
      await this.#readOlderEvents(isLimit)
      const missing = events.filter(({ id }) => !this.#ids.has(id))
      if (missing.length === 0) {
        return
      }
      const current = refresh ? await Promise.all(missing.map(refresh)) : missing
      const result = await this.#store.append(this.#stream, current, revision < 0 ? 'noStream' : revision)
      if (result.ok) {
        missing.forEach(({ id }) => this.#ids.add(id))
        this.#revision = result.revision
        this.#anchor ??= { ...missing.at(-1)!, stream: this.#stream, revision: result.revision, position: result.position }
        return
      }
      // A stream shrinks when an older backup is restored.
      this.#revision = result.actual < revision ? undefined : await this.#readNewerEvents(revision, result.actual)
    }
    throw new ConcurrencyExhaustedError(`Could not append to ${this.#stream}: all ${maxAttempts} attempts conflicted with other writers.`)
  }

  /** Starts over with only the stream's last event, and returns its revision. */
  async #readLastEvent(): Promise<number> {
    const [last] = await Array.fromAsync(this.#store.raw.readStream(this.#stream, { direction: 'backwards', limit: 1 }))
    this.#ids.clear()
    this.#anchor = last
    this.#oldest = last
    if (last) {
      this.#add(last)
    }
    return last?.revision ?? -1
  }

  async #readOlderEvents(isLimit: SearchLimit): Promise<void> {
    while (this.#oldest && this.#oldest.revision > 0 && !isLimit(this.#oldest)) {
      const range = { direction: 'backwards', from: this.#oldest.revision - 1, limit: eventsPerRead } as const
      const events = await Array.fromAsync(this.#store.raw.readStream(this.#stream, range))
      events.forEach((event) => this.#add(event))
      this.#oldest = events.at(-1)
    }
  }

  /** Reads the events that caused a conflict, and returns the stream's revision. */
  async #readNewerEvents(knownRevision: number, reportedRevision: number): Promise<number> {
    let revision = knownRevision
    for await (const event of this.#store.raw.readStream(this.#stream, { from: knownRevision + 1 })) {
      this.#add(event)
      revision = event.revision
    }
    // If the server hides the events, the next append must still expect their revision.
    const isHidden = revision < reportedRevision && (await waitForRevision(this.#store.raw, this.#stream, reportedRevision)) === 'hidden'
    return isHidden ? reportedRevision : revision
  }

  #add(event: RecordedEvent): void {
    if (!isForeignEvent(event)) {
      this.#ids.add(event.id)
    }
  }
}
