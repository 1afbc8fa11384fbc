import type { components as eventComponents } from './generated/event-data.js'
import type { components } from './generated/schema.js'

type EventDataByType = eventComponents['schemas']['EventDataByType']
type Attributes = Omit<components['schemas']['CloudEvent'], 'type' | 'data'>

/** The short name of an event type, such as `OwnerChanged`. */
export type EventType = keyof EventDataByType

/** An event from the feed, in CloudEvents format. Check its `type`, such as `room-ledger.OwnerChanged`, to narrow the type of `data`. */
export type FeedEvent<Type extends EventType = EventType> = {
  [Name in Type]: Attributes & { type: `room-ledger.${Name}`; data: EventDataByType[Name] }
}[Type]
