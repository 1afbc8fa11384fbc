import type { RecordedEvent } from '#store'
import type { ReceivedFeedEvent } from '../harness/feed-readers.js'

/** Checks that a reader received exactly the ledger's events, once each and in order, with no repeated cursor. Returns the violations. */
export const findFeedDifferences = (reader: string, received: readonly ReceivedFeedEvent[], ledger: readonly RecordedEvent[]): string[] => {
  const violations: string[] = []
  if (received.length !== ledger.length) {
    violations.push(`${reader}: received ${received.length} of ${ledger.length} events`)
  }
  const mismatchIndex = ledger.findIndex((event, index) => describeReceived(received[index]) !== describeRecorded(event))
  if (mismatchIndex >= 0) {
    violations.push(
      `${reader}: event ${mismatchIndex} was ${describeReceived(received[mismatchIndex])}, but the ledger has ${describeRecorded(ledger[mismatchIndex]!)}`,
    )
  }
  const cursors = new Set(received.map(({ cursor }) => cursor))
  if (cursors.size !== received.length) {
    violations.push(`${reader}: ${received.length - cursors.size} cursors were repeated`)
  }
  return violations
}

const describeReceived = (event: ReceivedFeedEvent | undefined): string =>
  event ? `${event.type} ${event.eventId} of ${event.roomId} at ${event.revision}` : 'nothing'

const describeRecorded = ({ type, id, stream, revision }: RecordedEvent): string =>
  `${type} ${id} of ${stream.slice('room-'.length)} at ${revision}`
