import type { StreamIdentifier, UUID } from '@eventstore/db-client/generated/shared_pb.js'
import type { AppendReq, BatchAppendReq } from '@eventstore/db-client/generated/streams_pb.js'
import type { ExpectedStreamState } from '../log/check-append.js'
import type { ProposedEvent } from '../log/record.js'
import { failures } from './failures.js'

/** The maximum size of the event data in one append, in bytes. */
export const maxAppendSize = 1_048_576

export const parseStreamName = (identifier: StreamIdentifier | undefined): string => {
  const name = Buffer.from(identifier?.getStreamName_asU8() ?? []).toString('utf8')
  if (name === '') {
    throw failures.unknown('Exception was thrown by handler.')
  }
  return name
}

export const parseUuid = (uuid: UUID | undefined): string => {
  const structured = uuid?.getStructured()
  if (!structured) {
    return (uuid?.getString() ?? '').toLowerCase()
  }
  const toHex = (value: string) => BigInt.asUintN(64, BigInt(value)).toString(16).padStart(16, '0')
  const digits = toHex(structured.getMostSignificantBits()) + toHex(structured.getLeastSignificantBits())
  return digits.replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-')
}

interface ExpectedStateOptions {
  hasNoStream(): boolean
  hasStreamExists(): boolean
  hasAny(): boolean
}

export const parseExpectedState = (options: ExpectedStateOptions, revision: string | undefined): ExpectedStreamState => {
  if (revision !== undefined) {
    return Number(revision)
  }
  if (options.hasNoStream()) {
    return 'noStream'
  }
  return options.hasStreamExists() ? 'streamExists' : 'any'
}

/** Returns the number that represents an expected revision in the server's error messages. */
export const formatExpectedVersion = (expected: ExpectedStreamState): string => {
  if (typeof expected === 'number') {
    return String(expected)
  }
  return { noStream: '-1', any: '-2', streamExists: '-4' }[expected]
}

type Message = AppendReq.ProposedMessage | BatchAppendReq.ProposedMessage

export const parseProposedEvent = (message: Message): ProposedEvent => {
  const systemMetadata = message.getMetadataMap()
  const type = systemMetadata.get('type')
  const contentType = systemMetadata.get('content-type')
  if (type === undefined || contentType === undefined) {
    throw failures.invalid("Required Metadata Property 'type' is missing")
  }
  return {
    id: parseUuid(message.getId()),
    type,
    isJson: contentType === 'application/json',
    data: message.getData_asU8(),
    metadata: message.getCustomMetadata_asU8(),
  }
}

/**
 * Returns the size that counts toward the append limit, which is the data only. The server was meant to count the type and
 * metadata too, but an operator precedence bug leaves them out (22.10, `Event.SizeOnDisk`).
 */
export const measureAppendSize = (events: readonly ProposedEvent[]): number => events.reduce((sum, { data }) => sum + data.length, 0)
