import { getOperationId, isRequest, type Requester, type RoomEvent } from '#room'

export interface RequestAttribution {
  readonly requestedBy?: Requester
  readonly reason?: string
}

export interface IndexedOperation {
  readonly operationId: string
  readonly attribution: RequestAttribution
  readonly requestedAt: string
  /** The revisions of the request, its outcomes, and the facts attributed to it, in ascending order. */
  readonly revisions: number[]
  /** In Unix milliseconds. From this time on, a point-in-time query sees the operation as it is now. */
  settledAtMs: number
}

/** A create with one-second precision may take effect up to a second after its own time. */
const maxCreateDelayMs = 1_000

/** Locates the events of each operation in a room's stream, so that a query does not have to search for them. */
export class OperationIndex {
  readonly #operations = new Map<string, IndexedOperation>()
  /** The latest event time or recording time of any event so far. */
  #latestTime = ''

  get size(): number {
    return this.#operations.size
  }

  /** Add events in recording order. */
  add(event: RoomEvent): void {
    const { occurredAt, recordedAt } = event.metadata
    this.#latestTime = [this.#latestTime, occurredAt, recordedAt].reduce((latest, time) => (time > latest ? time : latest))
    if (isRequest(event)) {
      const { operationId, requestedBy, reason = null } = event.data
      const attribution = { requestedBy, ...(reason !== null && { reason }) }
      this.#operations.set(operationId, { operationId, attribution, requestedAt: recordedAt, revisions: [], settledAtMs: 0 })
    }
    const operation = this.#operations.get(getOperationId(event) ?? '')
    if (operation) {
      operation.revisions.push(event.revision)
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
