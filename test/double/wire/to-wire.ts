import type { ReadResp } from '@eventstore/db-client/generated/streams_pb.js'
import type { StreamIdentifier, UUID } from '@eventstore/db-client/generated/shared_pb.js'
import type { LogRecord } from '../log/record.js'
import { isTombstone, tombstoneRevision } from '../log/record.js'
import type { ResolvedRecord } from '../log/read-log.js'
import { getOriginalRecord } from '../log/read-log.js'
import { shared, streams } from './generated.js'

const { ReadEvent, SubscriptionConfirmation, Checkpoint, StreamNotFound } = streams.ReadResp

export const toUuid = (id: string): UUID => {
  const uuid = new shared.UUID()
  uuid.setString(id)
  return uuid
}

export const toIdentifier = (name: string): StreamIdentifier => {
  const identifier = new shared.StreamIdentifier()
  identifier.setStreamName(Buffer.from(name, 'utf8'))
  return identifier
}

interface MessageWithPosition {
  setCommitPosition(value: string): void
  setPreparePosition(value: string): void
}

/** Sets a message's commit and prepare positions. The double uses the same number for both. */
export const withPosition = <T extends MessageWithPosition>(position: bigint, message: T): T => {
  message.setCommitPosition(String(position))
  message.setPreparePosition(String(position))
  return message
}

/** The server measures time in ticks of 100 nanoseconds. */
const ticksPerMillisecond = 10_000n

const toRecordedEvent = (record: LogRecord): InstanceType<typeof ReadEvent.RecordedEvent> => {
  const event = withPosition(record.position, new ReadEvent.RecordedEvent())
  event.setId(toUuid(record.id))
  event.setStreamIdentifier(toIdentifier(record.stream))
  event.setStreamRevision(isTombstone(record) ? String(tombstoneRevision) : String(record.revision))
  const systemMetadata = event.getMetadataMap()
  systemMetadata.set('type', record.type)
  systemMetadata.set('created', String(BigInt(record.created) * ticksPerMillisecond))
  systemMetadata.set('content-type', record.isJson ? 'application/json' : 'application/octet-stream')
  event.setData(record.data)
  event.setCustomMetadata(record.metadata)
  return event
}

export const toReadEvent = (resolved: ResolvedRecord): ReadResp => {
  const event = new ReadEvent()
  if (resolved.event) {
    event.setEvent(toRecordedEvent(resolved.event))
  }
  if (resolved.link) {
    event.setLink(toRecordedEvent(resolved.link))
  }
  event.setCommitPosition(String(getOriginalRecord(resolved).position))
  const response = new streams.ReadResp()
  response.setEvent(event)
  return response
}

export const toConfirmation = (id: string): ReadResp => {
  const confirmation = new SubscriptionConfirmation()
  confirmation.setSubscriptionId(id)
  const response = new streams.ReadResp()
  response.setConfirmation(confirmation)
  return response
}

export const toCaughtUp = (): ReadResp => new streams.ReadResp().setCaughtUp(new streams.ReadResp.CaughtUp())

export const toCheckpoint = (position: bigint): ReadResp => {
  const response = new streams.ReadResp()
  response.setCheckpoint(withPosition(position, new Checkpoint()))
  return response
}

export const toStreamNotFound = (name: string): ReadResp => {
  const notFound = new StreamNotFound()
  notFound.setStreamIdentifier(toIdentifier(name))
  const response = new streams.ReadResp()
  response.setStreamNotFound(notFound)
  return response
}
