import type { components as eventComponents } from './generated/event-data.js'
import type { components } from './generated/schema.js'

type EventDataByType = eventComponents['schemas']['EventDataByType']
type Attributes = Omit<components['schemas']['CloudEvent'], 'type' | 'data'>

/** The short name of an event type, such as `OwnerChanged`. */
export type EventType = keyof EventDataByType

/** A CloudEvent of the feed. Checking its `type`, such as `room-ledger.OwnerChanged`, narrows its `data`. */
export type FeedEvent<Type extends EventType = EventType> = {
  [Name in Type]: Attributes & { type: `room-ledger.${Name}`; data: EventDataByType[Name] }
}[Type]
