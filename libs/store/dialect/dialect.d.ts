/**
 * Declares the globals of EventStoreDB's projection language (V1) that the ledger's projections use. The main TypeScript project excludes
 * this file, because these names exist only inside a projection.
 */

interface ProjectionEvent {
  readonly streamId: string
  readonly eventId: string
  readonly eventType: string
  readonly sequenceNumber: number
  readonly bodyRaw: string
  readonly metadataRaw: string
}

/** An entry that a projection emits. */
interface Entry {
  [name: string]: unknown
}

/** The ledger's projections are stateless. Their handlers return nothing, because a return value would replace the state. */
type ProjectionHandler = (state: object, event: ProjectionEvent) => void

/** Both projections must handle every type of fact. The server silently skips an event that has no handler. */
type FactHandlers = Record<import('../../room/src/events/events.js').Fact['type'], ProjectionHandler>

declare function fromCategory(name: string): { when(handlers: FactHandlers): void }
declare function emit(stream: string, type: string, body: object): void

/** The combined fields of all room event types. The event's type determines which fields are present. */
interface RoomEventData {
  readonly roomId: string
  readonly owner?: string
  readonly from?: string
  readonly to?: string
  readonly exists?: boolean
  readonly cause?: string | null
  readonly info?: RoomFields
  readonly lastInfo?: RoomFields
  readonly entries?: { readonly [key: string]: string }
  readonly keys?: readonly string[]
  readonly change?: 'add' | 'delete'
  readonly admins?: readonly string[]
  readonly operationId?: string
  readonly requestedBy?: object
  readonly reason?: string
}
interface RoomFields {
  readonly [field: string]: RoomValue
}
type RoomValue = string | number | boolean | null | readonly number[] | readonly string[]

interface RoomEventMetadata {
  readonly [name: string]: unknown
  readonly occurredAt: string
  readonly occurredAfter?: string
  readonly recordedAt: string
  readonly source: string
  readonly timeSource: string
  readonly actor: object
  readonly operationId?: string
  readonly attribution?: string
}
