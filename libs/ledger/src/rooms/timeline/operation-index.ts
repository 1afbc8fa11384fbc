import {
  getOperationId,
  isRequest,
  isVendorRejection,
  toStatedReason,
  type OperationParameters,
  type Requester,
  type RoomEvent,
  type StatedReason,
} from '#room'

export interface RequestAttribution extends StatedReason {
  readonly requestedBy?: Requester
}

export interface IndexedOperation {
  readonly operationId: string
  readonly attribution: RequestAttribution
  /** By our clock or the vendor's, whichever is earlier, because `knownAt` and `at` both filter by it. */
  readonly requestedAt: string
  /** The revisions of the request, its outcomes, and the facts attributed to it, in ascending order. */
  readonly revisions: number[]
  /** The time, in Unix milliseconds, after which the operation no longer changes. A query for a later time sees its current state. */
  settledAtMs: number
  /** The revision of the vendor's own rejection. A late callback can still confirm an operation that a check has rejected. */
  vendorRejectionRevision?: number
  /** True if a callback is certainly the operation's own. */
  hasCertainCallback?: true
  readonly parameters: OperationParameters
  /** The operation that was requested before this one. */
  readonly previous: IndexedOperation | undefined
}

/**
 * Some `RoomCreated` timestamps have no milliseconds, so the room may have been created up to a second later than the timestamp says. For
 * example, a creation dated 10:00:00 may follow a destruction at 10:00:00.700.
 */
const maxCreateDelayMs = 1_000

/** Locates the events of each operation in a room's stream, so that a query does not have to search for them. */
export class OperationIndex {
  readonly #operations = new Map<string, IndexedOperation>()
  /** The latest `occurredAt` or `recordedAt` of all events added so far. */
  #latestTime = ''
  #lastOperation: IndexedOperation | undefined

  get size(): number {
    return this.#operations.size
  }

  /** Adds an event to the index. Events must be added in the order in which they were recorded. */
  add(event: RoomEvent): void {
    const { occurredAt, recordedAt } = event.metadata
    this.#latestTime = [this.#latestTime, occurredAt, recordedAt].reduce((latest, time) => (time > latest ? time : latest))
    if (isRequest(event) && !this.#operations.has(event.data.operationId)) {
      const { operationId, requestedBy, reason, parameters } = event.data
      const attribution = { requestedBy, ...toStatedReason(reason) }
      this.#lastOperation = {
        operationId,
        attribution,
        requestedAt: occurredAt < recordedAt ? occurredAt : recordedAt,
        revisions: [],
        settledAtMs: 0,
        parameters: parameters ?? {},
        previous: this.#lastOperation,
      }
      this.#operations.set(operationId, this.#lastOperation)
    }
    const operation = this.#operations.get(getOperationId(event) ?? '')
    if (operation) {
      operation.revisions.push(event.revision)
      if (isVendorRejection(event)) {
        operation.vendorRejectionRevision ??= event.revision
      }
      if (event.metadata.source === 'callback' && event.metadata.attribution !== 'ambiguous') {
        operation.hasCertainCallback = true
      }
      operation.settledAtMs = Date.parse(this.#latestTime) + maxCreateDelayMs
    }
  }

  get(operationId: string): IndexedOperation | undefined {
    return this.#operations.get(operationId)
  }

  /** Returns an operation's requester and reason, or an empty object if the change was not requested through this service. */
  getAttribution(operationId: string | undefined): RequestAttribution {
    return this.#operations.get(operationId ?? '')?.attribution ?? {}
  }

  /** Returns the matching operations in request order. */
  filter(matches: (operation: IndexedOperation) => boolean): readonly IndexedOperation[] {
    return this.#operations.values().filter(matches).toArray()
  }
}
